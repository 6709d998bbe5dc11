package io.canvass.kv.tools.keys.folder;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.Normalizer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.ToolException;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Keeps the files that Git ignores out of a push, because they often hold secrets. They are refused, and not skipped,
 * because {@code --prune} would then delete the key of a generated file. In a checkout, a file passes only if Git lists
 * it, so no failure of Git lets one through. A submodule, or any other checkout in the folder, has its own rules.
 */
final class IgnoredFiles {
    private final Path root;
    /** The names that pass, for the root and for each checkout in it. */
    private final Map<Path, Predicate<String>> accepted = new HashMap<>();

    private IgnoredFiles(Path root) {
        this.root = root;
    }

    /** @throws ToolException if Git ignores one of these files of the folder, or if it cannot be asked */
    static void requireNone(Path folder, List<String> names) {
        Problems problems = new Problems();
        try {
            IgnoredFiles ignored = new IgnoredFiles(folder.toRealPath());
            for (String name : names) {
                if (ignored.contains(name)) {
                    problems.add(name, "Git ignores it");
                }
            }
        } catch (IOException e) {
            throw new ToolException(ExitStatus.REFUSED, "Git did not report which files of the checkout it ignores: "
                    + Problems.describe(e) + "\nNothing was pushed. Install Git, or fix its error. To push the ignored"
                    + " files too, add --ignored '*'.");
        }
        problems.requireNone("Nothing was pushed. Move these files out of the folder, or name them in --ignored.");
    }

    /** Checks each link on the way, and the file that has the content. */
    private boolean contains(String name) throws IOException {
        Path real = root;
        for (String part : name.split("/", -1)) {
            Path entry = FileNames.resolve(real, part);
            if (Files.isSymbolicLink(entry) && isIgnored(entry)) {
                return true;
            }
            real = entry.toRealPath();
        }
        return isIgnored(real);
    }

    private boolean isIgnored(Path entry) throws IOException {
        if (entry.equals(root)) {
            return false;
        }
        Path folder = ancestry(entry).skip(1).filter(above -> above.equals(root) || isCheckout(above))
                .findFirst().orElseThrow();
        Predicate<String> names = accepted.get(folder);
        if (names == null) {
            names = ask(folder);
            accepted.put(folder, names);
        }
        return !names.test(normalized(name(folder, entry))) || isIgnored(folder);
    }

    private Predicate<String> ask(Path folder) throws IOException {
        if (ancestry(folder).noneMatch(IgnoredFiles::isCheckout)) {
            return _ -> true;
        }
        NavigableSet<String> listed = new TreeSet<>(
                GitIndex.notIgnored(root, name(root, folder)).map(IgnoredFiles::normalized).toList());
        // The user has named this folder. A file such as .gitkeep is no sign that Git picks among its files.
        if (folder.equals(root) && listed.stream().allMatch(name -> FileNames.isHidden(name, List.of()))
                && GitIndex.ignoresAnyName(root)) {
            return _ -> true;
        }
        // Git lists an inner checkout with or without a slash. A zero sorts right after a slash.
        return name -> listed.contains(name) || !listed.subSet(name + "/", name + "0").isEmpty();
    }

    private static boolean isCheckout(Path folder) {
        Path git = folder.resolve(".git");
        return Files.isDirectory(git) ? !Files.notExists(git.resolve("HEAD")) : Files.exists(git);
    }

    private static Stream<Path> ancestry(Path path) {
        return Stream.iterate(path, Objects::nonNull, Path::getParent);
    }

    private static String name(Path folder, Path entry) {
        return new String(FileNames.bytes(folder, entry), UTF_8);
    }

    /** On macOS, Git lists a name in this form, whichever form the file has. */
    private static String normalized(String name) {
        return Normalizer.normalize(name, Normalizer.Form.NFC);
    }
}
