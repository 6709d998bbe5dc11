package io.canvass.raft.runtime;

import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Validates the file paths of a snapshot. A path that passes {@link #require} cannot escape the snapshot directory. */
public final class SnapshotPaths {
    public static final int MAX_FILES = 16_384;
    public static final int MAX_PATH_BYTES = 512;
    static final int MAX_DEPTH = 8;

    private static final char FIRST_PRINTABLE = ' ';

    private SnapshotPaths() {}

    /**
     * @param paths relative paths with {@code /} as the separator
     * @throws IllegalArgumentException if there are more than {@link #MAX_FILES} paths, or one is duplicated, nested
     *     under another, longer than {@link #MAX_PATH_BYTES} in UTF-8, or not a plain relative path
     */
    public static void require(List<String> paths) {
        if (paths.size() > MAX_FILES) {
            throw new IllegalArgumentException(
                    "The snapshot has " + paths.size() + " files; at most " + MAX_FILES + " are allowed");
        }
        Set<String> seen = new HashSet<>();
        for (String path : paths) {
            requireBelow(path);
            if (!seen.add(path)) {
                throw new IllegalArgumentException("Snapshot file " + path + " is listed twice");
            }
        }
        for (String path : paths) {
            requireNoFileAbove(path, seen);
        }
    }

    private static void requireBelow(String path) {
        String[] names = path.split("/", -1);
        boolean bad =
                names.length > MAX_DEPTH || path.getBytes(StandardCharsets.UTF_8).length > MAX_PATH_BYTES;
        for (String name : names) {
            bad |= name.isEmpty() || name.equals(".") || name.equals("..") || !isPlain(name);
        }
        if (bad) {
            throw new IllegalArgumentException("Invalid path for a snapshot file: '" + path + "'");
        }
    }

    private static boolean isPlain(String name) {
        return name.chars().allMatch(c -> c >= FIRST_PRINTABLE && c != '\\' && c != '\uFFFD' && c != 0x7f);
    }

    private static void requireNoFileAbove(String path, Set<String> files) {
        for (int slash = path.indexOf('/'); slash >= 0; slash = path.indexOf('/', slash + 1)) {
            if (files.contains(path.substring(0, slash))) {
                throw new IllegalArgumentException("Snapshot file " + path + " has another file as its parent directory");
            }
        }
    }
}
