package io.canvass.kv.store;

import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.locks.StampedLock;
import java.util.function.Function;
import java.util.function.Predicate;

import io.canvass.kv.store.model.StoreException;

/**
 * Holds the current database, and keeps it from being replaced or closed while it is in use. Code that is using the database
 * must not wait for other code that needs it, because that could deadlock. Thread-safe.
 */
final class ActiveDatabase {
    /** Read-locked to use the database, and write-locked to replace or close it. */
    private final StampedLock lock = new StampedLock();

    private Path directory;
    private volatile Database database;
    private boolean closed;

    ActiveDatabase(Path directory, Database database) {
        this.directory = directory;
        this.database = database;
    }

    /** @throws StoreException if the store is closed */
    <T> T use(Function<Database, T> work) {
        long stamp = lock.readLock();
        try {
            if (closed) {
                throw new StoreException("The state store is closed.");
            }
            return work.apply(database);
        } finally {
            lock.unlockRead(stamp);
        }
    }

    /** Never waits: returns empty if the database is closed or being replaced. */
    <T> Optional<T> tryUse(Function<Database, Optional<T>> work) {
        long stamp = lock.tryReadLock();
        if (stamp == 0) {
            return Optional.empty();
        }
        try {
            return closed ? Optional.empty() : work.apply(database);
        } finally {
            lock.unlockRead(stamp);
        }
    }

    /** @return the result of {@code work}, or false if the store is closed */
    boolean useIfOpen(Predicate<Database> work) {
        long stamp = lock.readLock();
        try {
            return !closed && work.test(database);
        } finally {
            lock.unlockRead(stamp);
        }
    }

    /** Only the thread that replaces the database may call this. */
    Path directory() {
        return directory;
    }

    /**
     * Waits for current users, closes the database and switches to the new one.
     *
     * @param taken runs before any other thread can use the new database
     */
    void replace(Path newDirectory, Database by, Runnable taken) {
        long stamp = lockToClose();
        try {
            database.close();
            database = by;
            directory = newDirectory;
            taken.run();
        } finally {
            lock.unlockWrite(stamp);
        }
    }

    /** Waits for current users and closes the database. A second call does nothing. */
    void close(Runnable behindIt) {
        long stamp = lockToClose();
        try {
            if (!closed) {
                closed = true;
                database.close();
                behindIt.run();
            }
        } finally {
            lock.unlockWrite(stamp);
        }
    }

    private long lockToClose() {
        database.upkeep().stop();
        return lock.writeLock();
    }
}
