package io.canvass.kv.store;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

import io.canvass.kv.store.model.DamagedStateException;
import io.canvass.kv.store.model.StoreException;
import io.canvass.raft.runtime.SnapshotPaths;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The background work on one database's files. One thread merges small files and frees the space of deleted rows, and
 * another watches the free space meanwhile. Failed work is logged and tried again. It never stops the store, unless it
 * finds corruption: if the disk is faulty, the next write fails too. Thread-safe.
 */
final class FileUpkeep {
    private static final Logger LOG = LoggerFactory.getLogger(FileUpkeep.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    /** Failed work is repeated after this many times its duration, so a wait for a backup ends soon after it. */
    private static final int RETRY_FACTOR = 3;
    private static final Duration MAX_RETRY = Duration.ofSeconds(10);
    private static final String CLOSED = "The state store was closed or replaced.";

    private final Database database;
    private final CompactionBudget budget;
    private final Compactions compactions;
    private final Semaphore wakeups = new Semaphore(0);
    // Guarded by this.
    private final List<CompletableFuture<Void>> threads = new ArrayList<>();
    private Optional<CompletableFuture<Void>> requested = Optional.empty();
    // Only the thread that compacts writes these.
    private boolean recounted;
    private volatile boolean failing;
    private volatile long freedRevision;

    private interface Work {
        void run() throws RocksDBException;
    }

    FileUpkeep(Database database, CompactionBudget budget, Compactions compactions) {
        this.database = database;
        this.budget = budget;
        this.compactions = compactions;
    }

    /**
     * Starts the threads. If the database has nearly too many files for a snapshot, it merges them first.
     *
     * @param nanoTime measures the work, from which its pauses follow
     */
    void start(StoreStatus status, LongSupplier nanoTime) {
        budget.measure();
        spawn("state-space", this::watch);
        int files = compactions.fileCount();
        if (files > SnapshotPaths.MAX_FILES / 2) {
            LOG.info("The state has {} files. Merging the small ones", files);
            attempt(status, this::tidy).ifPresent(LOG::warn);
        }
        spawn("state-compactor", () -> compact(status, nanoTime));
    }

    private synchronized void spawn(String name, Runnable loop) {
        threads.add(CompletableFuture.runAsync(loop, Thread.ofPlatform().daemon().name(name)::start));
    }

    /** Looks for work at once, unless failed work waits for its retry. Does not block. */
    void wake() {
        if (!failing) {
            wakeups.release();
        }
    }

    /** Completes after a rewrite of all files that began after this call, or fails with a {@link StoreException}. */
    synchronized CompletableFuture<Void> rewriteAll() {
        if (compactions.isCancelled()) {
            return CompletableFuture.failedFuture(new StoreException(CLOSED));
        }
        requested = requested.or(() -> Optional.of(new CompletableFuture<>()));
        wakeups.release();
        return requested.orElseThrow().copy();
    }

    private synchronized Optional<CompletableFuture<Void>> takeRequest() {
        Optional<CompletableFuture<Void>> taken = requested;
        requested = Optional.empty();
        return taken;
    }

    private void watch() {
        while (!compactions.isCancelled()) {
            try {
                database.scale();
            } catch (RocksDBException e) {
                LOG.debug("Could not adapt the state store to the free disk space", e);
            }
            try {
                compactions.watch();
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    private void compact(StoreStatus status, LongSupplier nanoTime) {
        long retryNanos = 0;
        while (!compactions.isCancelled()) {
            try {
                boolean _ = wakeups.tryAcquire(failing ? retryNanos : INTERVAL.toNanos(), TimeUnit.NANOSECONDS);
            } catch (InterruptedException e) {
                return;
            }
            long start = nanoTime.getAsLong();
            wakeups.drainPermits();
            Optional<CompletableFuture<Void>> request = takeRequest();
            Optional<String> untidy = attempt(status, this::tidy);
            Optional<String> failure = attempt(
                    status, request.isPresent() ? database.historySpace()::freeAll : () -> freeSpace(nanoTime));
            request.ifPresent(done -> failure.ifPresentOrElse(
                    why -> done.completeExceptionally(new StoreException(why)), () -> done.complete(null)));
            if (status.isSound() && !compactions.isCancelled()) {
                report(failure.or(() -> untidy));
            }
            long tookNanos = nanoTime.getAsLong() - start;
            retryNanos = Math.clamp(RETRY_FACTOR * tookNanos, INTERVAL.toNanos(), MAX_RETRY.toNanos());
        }
    }

    private void tidy() throws RocksDBException {
        compactions.tidy(database.historySpace());
    }

    private void freeSpace(LongSupplier nanoTime) throws RocksDBException {
        if (!recounted) {
            database.historySpace().recount();
            recounted = true;
        }
        long reclaimed = database.reclaimed(database.latest());
        boolean pausing = database.historySpace().isPausing(nanoTime.getAsLong());
        try {
            database.historySpace().freeIfWorthwhile(nanoTime);
        } finally {
            // A rewrite that lacked space has done what it can. It needs less when more is deleted.
            if (!pausing && !budget.isCrowded()) {
                freedRevision = reclaimed;
            }
        }
    }

    /** See {@link KvStore#freedRevision}. */
    long freedRevision() {
        return freedRevision;
    }

    /** @return why the work was not done, in whole sentences */
    private Optional<String> attempt(StoreStatus status, Work work) {
        try {
            // After a failed write, the memtables must not be flushed.
            status.requireWritable();
            if (!compactions.isCancelled()) {
                work.run();
            }
            return compactions.isCancelled() ? Optional.of(CLOSED) : Optional.empty();
        } catch (RocksDBException | RuntimeException e) {
            Exception cause =
                    e instanceof RocksDBException rocks && Database.isDamage(rocks) ? Database.cannotRead(rocks) : e;
            if (cause instanceof DamagedStateException) {
                status.found(String.valueOf(cause.getMessage()));
            }
            return Optional.of(compactions.isCancelled() ? CLOSED : describe(cause));
        }
    }

    private String describe(Exception failure) {
        boolean stopped = failure instanceof RocksDBException e
                && e.getStatus() != null && e.getStatus().getCode() == Status.Code.Incomplete;
        return "The state's files could not be compacted: "
                + (stopped ? "That needs more free space" : failure.getMessage()) + ". The disk has "
                + budget.disk().freeBytes() + " usable bytes. If this persists, check its inodes (df -i), and grow"
                + " it or delete unrelated files.";
    }

    private void report(Optional<String> failure) {
        if (failure.isPresent() && !failing) {
            LOG.warn("{} The node tries again within {} s", failure.get(), MAX_RETRY.toSeconds());
        } else if (failure.isEmpty() && failing) {
            LOG.info("The state's files are compacted again");
        }
        failing = failure.isPresent();
    }

    /** Whether the database is about to be closed. */
    boolean isStopped() {
        return compactions.isCancelled();
    }

    /** Cancels the work and waits for the threads. A second call does nothing. */
    void stop() {
        List<CompletableFuture<Void>> running;
        synchronized (this) {
            compactions.cancel();
            running = List.copyOf(threads);
        }
        wakeups.release();
        running.forEach(thread -> thread.handle((_, _) -> true).join());
        takeRequest().ifPresent(done -> done.completeExceptionally(new StoreException(CLOSED)));
    }
}
