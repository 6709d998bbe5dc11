package io.canvass.kv.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import java.util.function.LongConsumer;

import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.StoreException;
import io.canvass.kv.store.model.StoreLimits;
import io.canvass.kv.store.model.StoreState;
import io.canvass.proto.kv.v1.MigrationState;
import io.canvass.raft.storage.Directories;
import io.canvass.raft.storage.RocksLibrary;
import org.rocksdb.ReadOptions;

/**
 * Inspects, verifies and adopts checkpoints and the stores of stopped nodes. No method leaves a database open.
 * Thread-safe, provided that each directory is used by one thread.
 */
public final class StateCopies {
    private static final int READAHEAD_BYTES = 2 << 20;

    private StateCopies() {}

    /**
     * Reads a copy's state row without modifying the copy.
     *
     * @throws StoreException if the copy is incomplete or its format is unsupported
     */
    public static StoreState state(Path copy) {
        try (RocksDbOptions rocksOptions = new RocksDbOptions(StoreLimits.DEFAULT);
                Database database = Database.openReadOnly(copy, rocksOptions)) {
            return database.state(database.latest());
        }
    }

    /**
     * Verifies a copy's keys and history. Rows must decode, every key must have a value, no revision may exceed the
     * store's, and the key count must match.
     *
     * @return the copy's state
     * @throws StoreException if a check fails
     */
    public static StoreState check(Path copy) {
        return check(copy, _ -> {});
    }

    /** Like {@link #check(Path)}, and passes the number of keys so far to {@code checked} after each row. */
    public static StoreState check(Path copy, LongConsumer checked) {
        try (RocksDbOptions rocksOptions = new RocksDbOptions(StoreLimits.DEFAULT);
                Database database = Database.openReadOnly(copy, rocksOptions);
                ReadOptions once = new ReadOptions().setFillCache(false).setReadaheadSize(READAHEAD_BYTES)) {
            StoreState state = database.state(database.latest());
            MigrationState migration = MigrationReads.state(database, once);
            long newest = state.migrating()
                    ? Math.max(state.revision(), Math.max(migration.getRevision(), migration.getOpenRevision()))
                    : state.revision();
            requireKeys(database, state, newest, checked);
            requireChanges(database, once, newest, () -> checked.accept(state.keyCount()));
            return state;
        }
    }

    private static void requireKeys(Database database, StoreState state, long newest, LongConsumer checked) {
        long keys = 0;
        try (CopyScan versions = new CopyScan(database)) {
            while (versions.next()) {
                requireRevision(versions.revision(), newest);
                keys += versions.isCurrent() ? 1 : 0;
                checked.accept(keys);
            }
        }
        if (keys != state.keyCount()) {
            throw StoreException.damaged("it has " + keys + " keys, but its key count is " + state.keyCount());
        }
    }

    private static void requireChanges(Database database, ReadOptions once, long newest, Runnable advanced) {
        try (Cursor changes = database.cursor(database.changes(), once, KeySpan.ALL)) {
            for (changes.first(); changes.isValid(); changes.next()) {
                requireRevision(KeyLayout.number(changes.key()), newest);
                advanced.run();
            }
        }
    }

    private static void requireRevision(long revision, long newest) {
        if (revision < 1 || revision > newest) {
            throw StoreException.damaged(
                    "it contains revision " + revision + ", but its current revision is " + newest);
        }
    }

    /**
     * Drops what a power cut tore from a stopped node's store, if there is a store. Call this before opening it. Opening alone
     * could take damage for a torn end, and would then delete the only copy of compacted entries.
     *
     * @param logBase the index up to which the log is compacted
     * @throws StoreException if the store would no longer reach that index; nothing is changed
     */
    public static void dropTornEnd(Path stateDirectory, long logBase) {
        if (Files.isDirectory(stateDirectory)) {
            try (RocksDbOptions rocksOptions = new RocksDbOptions(StoreLimits.DEFAULT)) {
                new StateDirectories(stateDirectory, StateDirectories.Trace.NONE).active()
                        .ifPresent(active -> Database.dropTornEnd(active, rocksOptions, logBase));
            }
        }
    }

    /**
     * Changes nothing, so a node can check this before it opens its log.
     *
     * @throws StoreException if there is a store in a format that this release does not know
     */
    public static void requireKnownFormat(Path stateDirectory) {
        if (!Files.isDirectory(stateDirectory)) {
            return;
        }
        RocksLibrary.load();
        Optional<Path> active;
        Optional<Long> format;
        try {
            active = new StateDirectories(stateDirectory, StateDirectories.Trace.NONE).active();
            format = active.flatMap(Database::storedFormat);
        } catch (StoreException _) {
            // Healing may replace an unreadable store. Otherwise opening it reports the problem.
            return;
        }
        format.ifPresent(found -> Database.requireKnown(active.orElseThrow(), found));
    }

    /**
     * Reads the state row of a stopped node's store.
     *
     * @param stateDirectory the directory passed to {@link KvStore#open(Path)}
     * @throws StoreException if the store is missing, unreadable or in use
     */
    public static StoreState look(Path stateDirectory) {
        StateDirectories directories = new StateDirectories(stateDirectory, StateDirectories.Trace.NONE);
        Optional<Path> found = Files.isDirectory(stateDirectory) ? directories.active() : Optional.empty();
        Path active =
                found.orElseThrow(() -> new StoreException("There is no state store in " + stateDirectory + "."));
        try (RocksDbOptions rocksOptions = new RocksDbOptions(StoreLimits.DEFAULT);
                Database database = Database.open(active, rocksOptions)) {
            return database.state(database.latest());
        }
    }

    /**
     * Durably moves a copy into place as a node's first state.
     *
     * @param stateDirectory a path that does not exist yet, on the copy's file system
     * @throws StoreException if the path exists or the move fails
     */
    public static void adopt(Path copy, Path stateDirectory) {
        if (Files.exists(stateDirectory)) {
            throw new StoreException("The directory " + stateDirectory + " exists already. Nothing was changed.");
        }
        StateDirectories directories = new StateDirectories(stateDirectory, StateDirectories.Trace.NONE);
        directories.createRoot();
        try {
            Files.move(copy, directories.first(), StandardCopyOption.ATOMIC_MOVE);
            Directories.sync(stateDirectory);
        } catch (IOException e) {
            throw new StoreException("The copy of the state in " + copy + " could not be moved to " + stateDirectory
                    + ": " + e, e);
        }
        directories.activate(directories.first());
    }
}
