package io.canvass.kv.tools.keys.folder;

import java.net.URI;
import java.net.URLDecoder;
import java.nio.file.Path;
import java.text.Normalizer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.canvass.kv.tools.cli.ClusterClient;
import io.canvass.kv.tools.cli.Printable;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * A name is a key without its prefix, and also the path of a file in its folder. Names are UTF-8 in every locale. They
 * are converted through URIs, which keep a path's bytes, because CI jobs and containers often have no locale.
 */
final class FileNames {
    private static final int MAX_PART_BYTES = 255;
    /** The longest key that a node accepts in a URL. */
    private static final int MAX_KEY_BYTES = 1024;

    private FileNames() {}

    /** Why the name cannot be both a key and a file inside a folder. */
    static Optional<String> problem(String prefix, String name) {
        if ((prefix + name).getBytes(UTF_8).length > MAX_KEY_BYTES) {
            return Optional.of("the key is longer than " + MAX_KEY_BYTES + " bytes");
        }
        if (name.chars().anyMatch(c -> c == '\\' || Character.isISOControl(c))) {
            return Optional.of("the name has a control character or a backslash");
        }
        for (String part : name.split("/", -1)) {
            if (part.isEmpty() || part.equals(".") || part.equals("..")) {
                return Optional.of("a part of the name is empty, '.' or '..'");
            }
            if (part.getBytes(UTF_8).length > MAX_PART_BYTES) {
                return Optional.of("a part of the name is longer than " + MAX_PART_BYTES + " bytes");
            }
        }
        return Optional.empty();
    }

    /** @param included the names of {@code --hidden}. They cannot include {@code .git} or {@code .kvctl} */
    static boolean isHidden(String name, List<String> included) {
        return Stream.of(name.split("/", -1)).anyMatch(
                part -> part.startsWith(".") && (!included.contains(part) || part.matches("(?i)\\.(git|kvctl)")));
    }

    /** The folders above the name, outermost first. */
    static List<String> parents(String name) {
        return IntStream.range(0, name.length()).filter(at -> name.charAt(at) == '/')
                .mapToObj(slash -> name.substring(0, slash)).toList();
    }

    /** @param name must have no {@link #problem} */
    static Path resolve(Path folder, String name) {
        Path absolute = Path.of(URI.create("file:///" + ClusterClient.segment(name).replace("%2F", "/")));
        return folder.resolve(absolute.subpath(0, absolute.getNameCount()));
    }

    /** The name of a file below the folder. Empty if it is not UTF-8. */
    static Optional<String> of(Path folder, Path file) {
        return Printable.utf8(bytes(folder, file));
    }

    /** On macOS, Git has a name in this form, whichever form the file has. */
    static String normalized(String name) {
        return Normalizer.normalize(name, Normalizer.Form.NFC);
    }

    static String normalized(Path folder, Path file) {
        return normalized(new String(bytes(folder, file), UTF_8));
    }

    /** The path and the folders above it, innermost first. */
    static Stream<Path> ancestry(Path path) {
        return Stream.iterate(path, Objects::nonNull, Path::getParent);
    }

    static byte[] bytes(Path folder, Path file) {
        String escaped = folder.toUri().relativize(file.toUri()).getRawPath().replaceFirst("/$", "");
        return URLDecoder.decode(escaped.replace("+", "%2B"), ISO_8859_1).getBytes(ISO_8859_1);
    }
}
