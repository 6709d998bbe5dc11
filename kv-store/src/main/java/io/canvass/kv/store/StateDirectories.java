package io.canvass.kv.store;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.canvass.kv.store.model.DamagedStateException;
import io.canvass.kv.store.model.StoreException;
import io.canvass.raft.storage.Directories;
import org.rocksdb.RocksDBException;

/**
 * Manages the store's directory. It contains RocksDB databases named {@code state-1}, {@code state-2} and so on, and
 * the file {@code ACTIVE}, which names the current one. A snapshot is staged as a new database and activated by
 * atomically replacing that file, so a crash leaves either the old or the new state. Any other database is a leftover.
 */
final class StateDirectories {
    private static final String ACTIVE = "ACTIVE";
    private static final String ACTIVE_TEMPORARY = "ACTIVE.tmp";
    private static final String PREFIX = "state-";
    private static final String FIRST = PREFIX + "1";
    private static final Pattern NAME = Pattern.compile(PREFIX + "[1-9][0-9]{0,17}");
    /** SST files are the only immutable RocksDB files, so only they may be hard-linked. */
    static final String TABLE_SUFFIX = ".sst";

    private final Path root;
    private final Trace trace;

    StateDirectories(Path root, Trace trace) {
        this.root = root;
        this.trace = trace;
    }

    Path root() {
        return root;
    }

    /** The directory of a new store's first database. */
    Path first() {
        return root.resolve(FIRST);
    }

    /** Durably creates the root directory. */
    void createRoot() {
        try {
            Files.createDirectories(root);
            Path parent = root.toAbsolutePath().getParent();
            if (parent != null) {
                Directories.sync(parent);
            }
        } catch (IOException e) {
            throw new StoreException("The directory " + root + " for the state store cannot be created: " + e, e);
        }
    }

    /** The current database; empty until the first one is activated. */
    Optional<Path> active() {
        String name;
        try {
            name = Files.readString(root.resolve(ACTIVE), StandardCharsets.US_ASCII);
        } catch (NoSuchFileException e) {
            requireNothingButFirst();
            return Optional.empty();
        } catch (IOException e) {
            throw new StoreException("The file " + root.resolve(ACTIVE) + " cannot be read: " + e, e);
        }
        Path active = root.resolve(name);
        if (!NAME.matcher(name).matches() || Files.notExists(active) || Files.isRegularFile(active)) {
            throw new DamagedStateException("The file " + root.resolve(ACTIVE)
                    + " does not name an existing state store. Nothing was changed." + StoreException.REMEDY);
        }
        return Optional.of(active);
    }

    /**
     * Only the first database can exist without an {@code ACTIVE} file after a crash. If a later database exists, the
     * {@code ACTIVE} file must have been deleted.
     */
    private void requireNothingButFirst() {
        for (Path state : states()) {
            if (!state.equals(first())) {
                throw new StoreException("The file " + root.resolve(ACTIVE) + " is missing, so the state directory "
                        + state.getFileName() + " may be incomplete. Nothing was changed. Restore the file, or remove"
                        + " this node's data and let it join again.");
            }
        }
    }

    /**
     * Copies the files of {@code source} into a new directory beside {@code active}, durably. SST files are hard-linked where
     * possible.
     */
    Path stage(Path source, Path active) {
        long number = Long.parseLong(active.getFileName().toString().substring(PREFIX.length()));
        Path target = root.resolve(PREFIX + (number + 1));
        remove(target);
        try {
            Files.createDirectory(target);
            copyAll(source, target);
            Directories.sync(target);
            Directories.sync(root);
        } catch (IOException e) {
            StoreException failed = new StoreException(
                    "The copy of the state in " + source + " could not be moved to " + target
                            + "; the state is unchanged: " + e, e);
            try {
                remove(target);
            } catch (StoreException leftOver) {
                failed.addSuppressed(leftOver);
            }
            throw failed;
        }
        trace.reached(Trace.Step.COPIED);
        return target;
    }

    /**
     * Durably creates a checkpoint of the database.
     *
     * @param target an empty directory, or a new path whose parent exists
     * @throws StoreException if the target is unsuitable or copying fails; no copy is left behind
     */
    static void copyTo(Path target, Database source) {
        try {
            if (Files.exists(target)) {
                if (!list(target).isEmpty()) {
                    throw new StoreException("The directory " + target
                            + " for a copy of the state store is not empty. No copy was made.");
                }
                // RocksDB creates the directory itself, by renaming a temporary directory once the checkpoint is complete.
                Files.delete(target);
            }
            source.checkpoint(target);
            Path parent = target.toAbsolutePath().getParent();
            if (parent != null) {
                Directories.sync(parent);
            }
        } catch (IOException | RocksDBException e) {
            throw new StoreException("The state store could not be copied to " + target + ": " + e.getMessage(), e);
        }
    }

    private void copyAll(Path source, Path target) throws IOException {
        for (Path file : list(source)) {
            if (Files.isRegularFile(file) && !file.endsWith("LOCK")) {
                copy(file, target.resolve(file.getFileName()));
                trace.reached(Trace.Step.FILE_COPIED);
            }
        }
    }

    private static void copy(Path file, Path target) throws IOException {
        if (file.toString().endsWith(TABLE_SUFFIX)) {
            try {
                Files.createLink(target, file);
            } catch (IOException | UnsupportedOperationException e) {
                // The target is on another file system, or hard links are not supported.
                Files.copy(file, target, StandardCopyOption.REPLACE_EXISTING);
            }
        } else {
            Files.copy(file, target);
        }
        try (FileChannel channel = FileChannel.open(target, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /** Durably makes {@code state} the current database. If this throws, either database may be the current one. */
    void activate(Path state) {
        Path temporary = root.resolve(ACTIVE_TEMPORARY);
        try {
            try (FileChannel channel = FileChannel.open(
                    temporary,
                    StandardOpenOption.CREATE,
                    StandardOpenOption.TRUNCATE_EXISTING,
                    StandardOpenOption.WRITE)) {
                var name = StandardCharsets.US_ASCII.encode(state.getFileName().toString());
                while (name.hasRemaining()) {
                    channel.write(name);
                }
                channel.force(true);
            }
            trace.reached(Trace.Step.POINTER_WRITTEN);
            Files.move(temporary, root.resolve(ACTIVE), StandardCopyOption.ATOMIC_MOVE);
            Directories.sync(root);
        } catch (IOException e) {
            throw new StoreException("The file " + root.resolve(ACTIVE) + " could not be updated to name " + state.getFileName()
                    + ". Stop the node, check the disk, and start it again: " + e, e);
        }
        trace.reached(Trace.Step.POINTED);
    }

    /** Deletes the leftovers of crashes and installations. The caller must hold the active database's lock. */
    void removeAllBut(Path active) {
        try {
            Files.deleteIfExists(root.resolve(ACTIVE_TEMPORARY));
            for (Path state : states()) {
                if (!state.equals(active)) {
                    removeTree(state);
                }
            }
        } catch (IOException e) {
            throw new StoreException("The files left by an earlier snapshot installation in " + root + " could not be removed: "
                    + e, e);
        }
    }

    /** Deletes an inactive database. */
    void remove(Path state) {
        try {
            removeTree(state);
        } catch (IOException e) {
            throw new StoreException("The directory " + state + " could not be removed: " + e, e);
        }
    }

    private List<Path> states() {
        try {
            return list(root).stream()
                    .filter(path -> NAME.matcher(path.getFileName().toString()).matches())
                    .toList();
        } catch (IOException e) {
            throw new StoreException("The directory " + root + " of the state store cannot be read: " + e, e);
        }
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> paths = Files.list(directory)) {
            return paths.sorted().toList();
        }
    }

    private void removeTree(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return;
        }
        List<Path> paths;
        try (Stream<Path> walk = Files.walk(directory)) {
            paths = walk.sorted(Comparator.reverseOrder()).toList();
        }
        for (Path path : paths) {
            Files.deleteIfExists(path);
            trace.reached(Trace.Step.FILE_REMOVED);
        }
    }

    /** A test hook that is called at each step of an installation, to check what a crash there would leave behind. */
    @FunctionalInterface
    interface Trace {
        Trace NONE = step -> {};

        void reached(Step step);

        enum Step {
            FILE_COPIED,
            COPIED,
            OPENED,
            POINTER_WRITTEN,
            POINTED,
            SWITCHED,
            FILE_REMOVED
        }
    }
}
