package io.canvass.raft.storage;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The directory that holds the lock file and the database, {@code db}. It is locked while this object is open.
 *
 * <p>Formatting builds the database elsewhere and renames it to {@code db} atomically. A {@code db} without an identity
 * is therefore always corrupt, and never the result of a crash during formatting.
 */
final class DataDirectory implements AutoCloseable {
    static final String DATABASE = "db";
    static final String UNFINISHED = "db.formatting";

    /** Names allowed in an unformatted directory. The root of a dedicated volume contains {@code lost+found}. */
    private static final Set<String> NOT_FOREIGN = Set.of(DirectoryLock.FILE, UNFINISHED, "lost+found");

    private static final String FREE_PATH = "Give this node an empty directory, or one that does not exist yet.";

    private final Path path;
    private final DirectoryLock lock;

    private DataDirectory(Path path, DirectoryLock lock) {
        this.path = path;
        this.lock = lock;
    }

    /**
     * Creates the directory if it is missing and locks it.
     *
     * @throws StorageException if that is not possible
     */
    static DataDirectory claim(Path path) {
        Path absolute = path.toAbsolutePath().normalize();
        if (Files.notExists(absolute, LinkOption.NOFOLLOW_LINKS)) {
            create(absolute);
        }
        if (!Files.isDirectory(absolute)) {
            throw DirectoryErrors.of(absolute, Files.exists(absolute) ? "a file" : "a path that cannot be inspected",
                    "a directory", FREE_PATH);
        }
        if (!Files.isWritable(absolute)) {
            throw DirectoryErrors.of(absolute, "a directory that this process may not write to", "a writable one",
                    "Change its owner to the user that runs this process (" + System.getProperty("user.name", "unknown")
                            + "), and check that the file system is not mounted read-only.");
        }
        return new DataDirectory(absolute, DirectoryLock.acquire(absolute));
    }

    private static void create(Path absolute) {
        Path parent = absolute.getParent();
        if (parent == null || !Files.isDirectory(parent)) {
            throw DirectoryErrors.of(absolute, "no such directory, and its parent " + parent + " is not a directory either",
                    "a directory, or a parent to create it in",
                    "Create " + parent + ", or check that the volume is mounted and the path is spelled right.");
        }
        try {
            Files.createDirectory(absolute);
            Directories.sync(parent);
        } catch (IOException e) {
            throw DirectoryErrors.of(absolute, "no such directory, and it could not be created (" + e + ")",
                    "a directory, or a parent that this process may write to",
                    "Make " + parent + " writable for the user that runs this process ("
                            + System.getProperty("user.name", "unknown") + ").", e);
        }
    }

    /** @throws StorageException if permissions hide the directory's content, which would make it look empty or missing */
    static void requireVisible(Path path) {
        try {
            Files.readAttributes(path.resolve(DATABASE), BasicFileAttributes.class);
        } catch (AccessDeniedException e) {
            throw DirectoryErrors.inaccessible(path, e);
        } catch (IOException _) {
            // The caller handles a missing database.
        }
    }

    Path path() {
        return path;
    }

    Path database() {
        return path.resolve(DATABASE);
    }

    /**
     * Whether the directory contains a database.
     *
     * @throws StorageException if it has no database but contains unrelated files
     */
    boolean isFormatted() {
        if (Files.isDirectory(database())) {
            return true;
        }
        List<String> foreign;
        try (Stream<Path> files = Files.list(path)) {
            foreign = files.map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> !NOT_FOREIGN.contains(name))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw DirectoryErrors.of(path, "an error when listing it (" + e + ")", "a readable directory",
                    "Check permissions.", e);
        }
        if (!foreign.isEmpty()) {
            throw DirectoryErrors.of(path, "files that Canvass has not written: " + someOf(foreign),
                    "an empty directory or a Raft store", FREE_PATH + " Nothing here was changed.");
        }
        return false;
    }

    private static String someOf(List<String> names) {
        int shown = 5;
        return names.size() <= shown
                ? String.join(", ", names)
                : String.join(", ", names.subList(0, shown)) + " and " + (names.size() - shown) + " more";
    }

    /** Returns the path in which to build a database, after deleting any earlier attempt. */
    Path newUnfinished() {
        Path unfinished = path.resolve(UNFINISHED);
        try {
            if (Files.exists(unfinished)) {
                deleteTree(unfinished);
            }
            return unfinished;
        } catch (IOException e) {
            throw DirectoryErrors.of(path, "a half-formatted database that could not be deleted (" + e + ")",
                    "an empty directory", "Delete " + unfinished + " by hand; it was never in use.", e);
        }
    }

    /** Copies the database for a trial. {@link #newUnfinished} deletes the copy. */
    Path copyDatabase() {
        Path copy = newUnfinished();
        try (Stream<Path> files = Files.list(database())) {
            Files.createDirectory(copy);
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(file.getFileName()));
            }
            return copy;
        } catch (IOException e) {
            throw DirectoryErrors.inaccessible(path, e);
        }
    }

    /** Atomically and durably renames the new database into place. */
    void publishUnfinished() {
        try {
            Files.move(path.resolve(UNFINISHED), database(), StandardCopyOption.ATOMIC_MOVE);
            Directories.sync(path);
        } catch (IOException e) {
            throw DirectoryErrors.of(path, "an error when renaming " + UNFINISHED + " (" + e + ")", "a formatted directory",
                    "Check the disk, then start this node again.", e);
        }
    }

    private static void deleteTree(Path root) throws IOException {
        List<Path> deepestLast;
        try (Stream<Path> tree = Files.walk(root)) {
            deepestLast = tree.toList();
        }
        for (Path path : deepestLast.reversed()) {
            Files.delete(path);
        }
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
