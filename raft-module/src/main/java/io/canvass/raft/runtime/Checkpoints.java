package io.canvass.raft.runtime;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

import io.canvass.raft.core.LogBase;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the checkpoints (copies of the state) from which snapshots are sent. Concurrent transfers share the newest
 * checkpoint. It is kept until it is retired or the log is compacted past it, so that an interrupted transfer can
 * resume. Thread-safe.
 */
final class Checkpoints implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Checkpoints.class);

    private final Path directory;
    private final Maker maker;
    private final Lister lister;
    /** Held while a checkpoint is created, so that other senders wait and share it. */
    private final Lock making = new ReentrantLock();

    // Guarded by this.
    private @Nullable Held newest;
    private long made;
    private boolean closed;

    /** Creates checkpoints. Runs on a sender's thread and may block. */
    interface Maker {
        /**
         * Writes a copy of the state into this empty directory.
         *
         * @return the log position and configuration of the copy
         */
        LogBase make(Path empty) throws IOException, InterruptedException;
    }

    /** Lists the files of a new checkpoint. */
    interface Lister {
        SnapshotManifest list(Path checkpoint, BooleanSupplier stopped) throws IOException;
    }

    /** An immutable copy of the state and the list of its files. */
    record Checkpoint(Path directory, LogBase base, SnapshotManifest manifest) {}

    private static final class Held {
        final Checkpoint checkpoint;
        int shares;

        Held(Checkpoint checkpoint) {
            this.checkpoint = checkpoint;
        }
    }

    /** A reference that keeps a checkpoint on disk until it is closed. */
    final class Share implements AutoCloseable {
        private final Held held;
        private boolean returned;

        private Share(Held held) {
            this.held = held;
        }

        Checkpoint checkpoint() {
            return held.checkpoint;
        }

        @Override
        public void close() {
            boolean unused;
            synchronized (Checkpoints.this) {
                if (returned) {
                    return;
                }
                returned = true;
                held.shares--;
                unused = held.shares == 0 && held != newest;
            }
            if (unused) {
                remove(held);
            }
        }
    }

    /**
     * @param directory a dedicated directory, which is emptied. It should be on the state's file system, so that
     *     checkpoints can use hard links
     * @throws IOException if the directory cannot be emptied or created
     */
    Checkpoints(Path directory, Maker maker) throws IOException {
        this(directory, maker, SnapshotFiles::manifest);
    }

    Checkpoints(Path directory, Maker maker, Lister lister) throws IOException {
        this.lister = lister;
        this.directory = directory;
        this.maker = maker;
        SnapshotFiles.prepareEmpty(directory);
    }

    /**
     * Returns the newest checkpoint, or creates one if there is none or it is too old.
     *
     * @param leastIndex the log base; an older checkpoint would leave a gap between its last index and the log's first
     *     entry
     * @param stopped polled periodically; returning true cancels the work
     * @throws IOException if the checkpoint cannot be created
     * @throws java.util.concurrent.CancellationException if the work was cancelled
     */
    Share take(long leastIndex, BooleanSupplier stopped) throws IOException, InterruptedException {
        making.lock();
        try {
            Share shared = share(leastIndex);
            return shared == null ? publish(make(stopped)) : shared;
        } finally {
            making.unlock();
        }
    }

    private synchronized @Nullable Share share(long leastIndex) {
        Held held = newest;
        if (held == null || held.checkpoint.base().position().index() < leastIndex) {
            return null;
        }
        held.shares++;
        return new Share(held);
    }

    private Checkpoint make(BooleanSupplier stopped) throws IOException, InterruptedException {
        retire();
        Path target = directory.resolve("checkpoint-" + nextNumber());
        Files.createDirectory(target);
        boolean done = false;
        try {
            LogBase base = maker.make(target);
            Checkpoint checkpoint = new Checkpoint(target, base, lister.list(target, stopped));
            done = true;
            return checkpoint;
        } finally {
            if (!done) {
                SnapshotFiles.delete(target);
            }
        }
    }

    private synchronized long nextNumber() throws IOException {
        if (closed) {
            throw new IOException("Cannot create a checkpoint: the replica is stopping");
        }
        return ++made;
    }

    private Share publish(Checkpoint checkpoint) {
        Held held = new Held(checkpoint);
        held.shares = 1;
        synchronized (this) {
            if (!closed) {
                newest = held;
            }
        }
        return new Share(held);
    }

    /**
     * Deletes the newest checkpoint as soon as it is unused. A checkpoint pins files that the state no longer needs.
     */
    void retire() {
        Held retired;
        synchronized (this) {
            retired = newest;
            newest = null;
            if (retired == null || retired.shares > 0) {
                return;
            }
        }
        remove(retired);
    }

    private static void remove(Held held) {
        try {
            SnapshotFiles.delete(held.checkpoint.directory());
        } catch (IOException e) {
            LOG.warn(
                    "{} could not be removed and takes up space until the next start",
                    held.checkpoint.directory(),
                    e);
        }
    }

    /** Like {@link #retire}, and also prevents new checkpoints. */
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        retire();
    }
}
