package io.canvass.spring.internal;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

import org.springframework.util.Assert;

/** The keys that {@code kvctl push --prune} would make of some folders, and which of them were read. Thread-safe. */
final class TrialFolders {
    /** These are the limits of a push. */
    private static final int MAX_ENTRIES = 100_000;
    private static final int MAX_BYTES = 64 << 20;
    private static final int MAX_NAMES = 20;

    /** By prefix. */
    private final Map<String, Path> folders = new TreeMap<>();
    /** By key. */
    private final Map<String, Path> files = new TreeMap<>();
    private final Map<String, byte[]> read = new ConcurrentSkipListMap<>();
    private final Set<String> outside = new ConcurrentSkipListSet<>();
    private int entries;
    private long bytes;

    /** @param pairs such as {@code config=app/config/,shared=all/} */
    TrialFolders(String pairs) {
        for (String pair : pairs.split(",", -1)) {
            String[] parts = pair.strip().split("=", 2);
            Assert.isTrue(parts.length == 2 && !parts[0].isEmpty() && !parts[1].isEmpty(), TrialStart.SETTING + " is \""
                    + pairs + "\". Give the folder and the prefix of the push, as in config=app/config/");
            Path folder = Path.of(parts[0]);
            String prefix = parts[1].endsWith("/") ? parts[1] : parts[1] + "/";
            Assert.isTrue(Files.isDirectory(folder), folder.toAbsolutePath() + " is not a folder");
            Assert.isTrue(folders.keySet().stream().noneMatch(old -> old.startsWith(prefix) || prefix.startsWith(old)),
                    "The prefix " + prefix + " overlaps that of another folder");
            folders.put(prefix, folder);
            try {
                visit(folder.toRealPath(), folder, prefix);
            } catch (IOException e) {
                throw new UncheckedIOException("Cannot read " + folder + ": " + e, e);
            }
        }
    }

    private void visit(Path root, Path folder, String prefix) throws IOException {
        try (Stream<Path> listed = Files.list(folder)) {
            for (Path entry : listed.filter(found -> !found.toFile().getName().startsWith(".")).toList()) {
                // A link in a commit must not read the credentials of the CI job. A Kubernetes volume links to ..data.
                Path target = entry.toRealPath();
                String way = "/" + root.relativize(target).toString().replace(File.separatorChar, '/');
                Assert.isTrue(target.startsWith(root) && !way.matches("(?s).*/\\.(?!\\.|kvctl/).*"),
                        entry + " is a link that leads out of the folder, or to a hidden file");
                if (Files.isDirectory(entry)) {
                    visit(root, entry, prefix + entry.getFileName() + "/");
                } else {
                    Assert.isTrue(Files.isRegularFile(entry), entry + " is not a regular file");
                    files.put(prefix + entry.getFileName(), entry);
                    bytes += Files.size(entry);
                }
                Assert.isTrue(++entries <= MAX_ENTRIES && bytes <= MAX_BYTES, root + " is too large for a push");
            }
        }
    }

    /** Whether this is one of the folders, or lies in one. */
    boolean contain(Path path) {
        return folders.values().stream().anyMatch(folder -> real(path).startsWith(real(folder)));
    }

    boolean overlap(Path path) {
        return contain(path) || folders.values().stream().anyMatch(folder -> real(folder).startsWith(real(path)));
    }

    private static Path real(Path path) {
        try {
            return path.toRealPath();
        } catch (IOException e) {
            return path.toAbsolutePath();
        }
    }

    Map<String, byte[]> read(String start, Predicate<String> chosen) {
        if (folders.keySet().stream().noneMatch(start::startsWith)) {
            outside.add(start.contains("/") ? start.substring(0, start.lastIndexOf('/') + 1) : start);
        }
        Map<String, byte[]> found = new HashMap<>();
        files.forEach((key, file) -> {
            if (chosen.test(key)) {
                found.put(key, read.computeIfAbsent(key, absent -> content(file)));
            }
        });
        return found;
    }

    private static byte[] content(Path file) {
        try {
            return Files.readAllBytes(file);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read " + file, e);
        }
    }

    /** The content of the files that were read. */
    Collection<byte[]> contents() {
        return read.values();
    }

    /**
     * Removes the files' keys from a message. The verdict names them anyway, and a key may match a placeholder's value,
     * such as a profile.
     */
    String withoutKeys(String message) {
        return read.keySet().stream().reduce(message, (text, key) -> text.replace(key, ""));
    }

    /** A sentence for each folder of which no file was read. */
    List<String> unreadFolders() {
        return folders.entrySet().stream()
                .filter(folder -> read.keySet().stream().noneMatch(key -> key.startsWith(folder.getKey())))
                .map(folder -> "No import reads a file of " + folder.getValue() + " under the prefix " + folder.getKey()
                        + ". Check the prefix, the profiles and spring.config.import")
                .toList();
    }

    List<String> summary() {
        List<String> lines = new ArrayList<>();
        add(lines, "Read", read.keySet());
        add(lines, "Not read", files.keySet().stream().filter(key -> !read.containsKey(key)).toList());
        add(lines, "Taken as empty, because " + TrialStart.SETTING + " has no folder for it", outside);
        return lines;
    }

    private static void add(List<String> lines, String label, Collection<String> names) {
        if (!names.isEmpty()) {
            lines.add(label + ": " + String.join(", ", names.stream().limit(MAX_NAMES).toList())
                    + (names.size() > MAX_NAMES ? " and " + (names.size() - MAX_NAMES) + " more" : ""));
        }
    }
}
