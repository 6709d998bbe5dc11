package io.canvass.kv.tools.keys.folder;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import io.canvass.kv.node.support.files.PrivateFiles;
import io.canvass.raft.core.Bytes;
import org.springframework.util.FileSystemUtils;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;

/** Reads and writes the folders that belong to pull alone. */
final class FileTree {
    private FileTree() {}

    /** The mode and owner of some files and their folders, by name. The name of the outermost folder is a dot. */
    record Access(Map<String, Map<String, Object>> entries) {
        static Access of(Path root, Set<String> names) throws IOException {
            Map<String, Map<String, Object>> entries = new HashMap<>();
            for (String name : Stream.concat(Stream.of("."),
                    names.stream().flatMap(file -> FileNames.parents(file + "/").stream())).distinct().toList()) {
                Path entry = FileNames.resolve(root, name);
                if (Files.exists(entry)) {
                    entries.put(name, Files.readAttributes(entry, "unix:mode,uid,gid,isDirectory"));
                }
            }
            return new Access(entries);
        }

        /** A private file stays private, and a script stays executable. A new file follows the umask. */
        void grant(String name, Path entry) throws IOException {
            Map<String, Object> known = entries.getOrDefault(name, Map.of());
            Boolean folder = Files.isDirectory(entry);
            if (known.get("mode") instanceof Integer mode && folder.equals(known.get("isDirectory"))) {
                int granted = folder ? mode | 0700 : (mode & 0777) | 0400;
                try {
                    Files.setAttribute(entry, "unix:gid", known.get("gid"), NOFOLLOW_LINKS);
                } catch (FileSystemException _) {
                    // Only root and the members of a group can choose it.
                }
                if (!Files.getAttribute(entry, "unix:gid", NOFOLLOW_LINKS).equals(known.get("gid"))) {
                    // The new group gets no more rights than it had among the others.
                    granted &= ~0070 | (granted << 3);
                }
                Files.setAttribute(entry, "unix:mode", granted, NOFOLLOW_LINKS);
                try {
                    Files.setAttribute(entry, "unix:uid", known.get("uid"), NOFOLLOW_LINKS);
                } catch (FileSystemException _) {
                    // Only root can give a file away.
                }
            }
        }
    }

    /** The tree is private until all files have their permissions. */
    static void write(Path tree, Map<String, Bytes> files, Access access, UnaryOperator<String> rename)
            throws IOException {
        PrivateFiles.createDirectory(tree);
        for (Map.Entry<String, Bytes> file : files.entrySet()) {
            createParents(tree, file.getKey(), access);
            Path path = FileNames.resolve(tree, rename.apply(file.getKey()));
            access.grant(file.getKey(), Files.write(path, file.getValue().array(), CREATE_NEW));
        }
        access.grant(".", tree);
    }

    static void createParents(Path tree, String name, Access access) throws IOException {
        for (String parent : FileNames.parents(name)) {
            if (!Files.isDirectory(FileNames.resolve(tree, parent), NOFOLLOW_LINKS)) {
                access.grant(parent, Files.createDirectory(FileNames.resolve(tree, parent)));
            }
        }
    }

    static Map<String, Bytes> read(Path tree) throws IOException {
        Map<String, Bytes> files = new HashMap<>();
        try (Stream<Path> all = Files.walk(tree).skip(1)) {
            for (Path file : all.filter(entry -> Files.isRegularFile(entry, NOFOLLOW_LINKS)).toList()) {
                files.put(FileNames.of(tree, file).orElse(PulledFolder.STATE), Bytes.wrap(Files.readAllBytes(file)));
            }
        }
        return files;
    }

    /** Replaces the link in one step. It is relative, so it also works where the folder is mounted at another path. */
    static void link(Path state, Path link, Path target) throws IOException {
        Path text = link.resolveSibling("").relativize(target);
        Files.move(Files.createSymbolicLink(state.resolve("next"), text), link, ATOMIC_MOVE);
    }

    /** The matching entries, except the one that {@code current} leads to. */
    static List<Path> unused(Path state, Path folder, String pattern) throws IOException {
        Path current = Files.exists(state.resolve("current")) ? state.resolve("current").toRealPath() : state;
        return list(folder.toRealPath(), pattern).stream().filter(entry -> !entry.equals(current)).toList();
    }

    static List<Path> list(Path folder, String pattern) throws IOException {
        try (Stream<Path> entries = Files.list(folder)) {
            return entries.filter(entry -> String.valueOf(entry.getFileName()).matches(pattern)).toList();
        }
    }

    /** Renames each folder first, so that a slow reader misses all of it, and not some of its files. */
    static void remove(List<Path> entries) throws IOException {
        for (Path entry : entries) {
            Path scratch = entry.resolveSibling("scratch");
            FileSystemUtils.deleteRecursively(scratch);
            if (Files.isDirectory(entry, NOFOLLOW_LINKS)) {
                FileSystemUtils.deleteRecursively(Files.move(entry, scratch, ATOMIC_MOVE));
            }
            Files.deleteIfExists(entry);
        }
    }
}
