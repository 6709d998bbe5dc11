package io.canvass.raft.runtime;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.canvass.raft.core.Effect;
import io.canvass.raft.core.Entry;
import io.canvass.raft.core.Input;
import io.canvass.raft.core.RaftCore;
import io.canvass.raft.storage.RaftStore;
import org.jspecify.annotations.Nullable;

/**
 * The disk work that no write waits for: reading old entries for a lagging peer, and flushing the state so that the log can be
 * compacted. The core thread asks for it, and gets each result as an event.
 */
final class LogUpkeep {
    private final RaftStore store;
    private final Applier<?> applier;
    private final Inbox inbox;
    private final ExecutorService logReader;
    private final ExecutorService compactor;
    private final @Nullable Compaction compaction;
    private Compaction.Where allowed = new Compaction.Where(0, 0);
    private volatile ApplicationVitals application = ApplicationVitals.NONE;

    LogUpkeep(RaftCore core, RaftStore store, Applier<?> applier, Inbox inbox, RaftNodeConfig config, Host host) {
        this.store = store;
        this.applier = applier;
        this.inbox = inbox;
        String name = config.raft().self().nodeId();
        this.logReader = singleThread(task -> host.newThread("raft-log-reader-" + name, task));
        this.compactor = singleThread(task -> host.newThread("raft-compactor-" + name, task));
        this.compaction = config.log() == null ? null : new Compaction(config.log(), core.logBase(), core.status().end().index(), store.sizeBytes());
    }

    /** Avoids {@code Executors.newSingleThreadExecutor}, whose cleaner would keep an unclosed node from being collected. */
    private static ExecutorService singleThread(ThreadFactory threads) {
        return new ThreadPoolExecutor(1, 1, 0, TimeUnit.NANOSECONDS, new LinkedBlockingQueue<>(), threads);
    }

    void read(Effect.ReadLog read) {
        logReader.execute(() -> {
            try {
                List<Entry> entries = store.read(read.from(), read.to(), read.maxBytes());
                inbox.offer(new Event.EntriesRead(read.peer(), read.session(), entries));
            } catch (RuntimeException e) {
                Event.Failure failure = Event.Failure.of("Reading the log failed", e);
                // A new leader may have truncated these entries. The core decides whether this is an error.
                inbox.offer(
                        failure.damaged()
                                ? new Event.StoreFailed(failure)
                                : new Event.EntriesMissing(read.peer(), read.session(), failure.reason()));
            }
        });
    }

    void wrote(Effect.LogWrite write) {
        if (compaction != null) {
            compaction.wrote(write);
        }
    }

    void flushIfDue() {
        if (compaction != null && compaction.isDue()) {
            compactor.execute(() -> {
                try {
                    inbox.offer(new Event.Flushed(applier.flush()));
                } catch (RuntimeException | Error e) {
                    inbox.offer(new Event.ApplyFailed("Flushing the state to disk failed", e));
                }
            });
        }
    }

    void flushed(long index) {
        if (compaction != null) {
            allowed = compaction.flushed(index).orElse(allowed);
        }
    }

    /** The compaction that the last flush allows. It stays due while a leader holds its entries for a peer. */
    Optional<Input> dueCompaction(long logBase, Supplier<Set<String>> awaited, long now) {
        if (compaction == null || allowed.upTo() <= logBase) {
            return Optional.empty();
        }
        Compaction.Where where = compaction.within(allowed, application.spareBytes());
        return Optional.of(new Input.Compact(now, where.upTo(), where.must(), awaited.get()));
    }

    /** May be called from any thread. */
    void use(ApplicationVitals other) {
        application = other;
    }

    /** Waits this long for each thread, and returns whether both have ended. */
    boolean stop(long timeoutMillis) {
        logReader.shutdown();
        compactor.shutdown();
        try {
            return logReader.awaitTermination(timeoutMillis, TimeUnit.MILLISECONDS) && compactor.awaitTermination(timeoutMillis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
