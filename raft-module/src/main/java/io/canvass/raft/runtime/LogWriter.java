package io.canvass.raft.runtime;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

import io.canvass.raft.core.Effect;
import io.canvass.raft.core.LogBase;
import io.canvass.raft.storage.RaftStore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that writes to the Raft store. It writes everything queued as one synced batch and reports the last token
 * (group commit). No timer is needed: a slower disk produces larger batches.
 */
final class LogWriter implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(LogWriter.class);

    private static final long NONE = Long.MIN_VALUE;

    private final RaftStore store;
    private final Inbox inbox;
    private final RaftListener listener;
    private final Host host;
    private final LongSupplier listened;
    private final Wakeup wakeup;
    private final Object lock = new Object();
    private List<Effect.Persist> waiting = new ArrayList<>();
    /** A snapshot installation marker to write after the queued writes, and its callback. */
    private @Nullable Note note;
    private boolean closed;
    private volatile long oldestUnfinishedNanos = NONE;

    private record Note(LogBase base, Runnable then) {}

    /** @param listened times the stalls, so that the disk is not blamed for a pause of the process */
    LogWriter(RaftStore store, Inbox inbox, RaftListener listener, Host host, LongSupplier listened) {
        this.listened = listened;
        this.host = host;
        this.wakeup = new Wakeup(host);
        this.store = store;
        this.inbox = inbox;
        this.listener = listener;
    }

    /** Queues writes in order. The leader's limits on uncommitted and in-flight bytes keep the queue bounded. */
    void submit(List<Effect.Persist> writes) {
        synchronized (lock) {
            if (oldestUnfinishedNanos == NONE) {
                oldestUnfinishedNanos = listened.getAsLong();
            }
            waiting.addAll(writes);
        }
        wakeup.signal();
    }

    /** Durably records, after all queued writes, that a snapshot is about to replace the state. */
    void submitNote(LogBase base, Runnable then) {
        synchronized (lock) {
            note = new Note(base, then);
        }
        wakeup.signal();
    }

    /** The number of queued writes, excluding the batch being written. */
    int waiting() {
        synchronized (lock) {
            return waiting.size();
        }
    }

    /** How long the oldest write has been waiting for the disk; 0 if none is. */
    long stalledNanos() {
        long since = oldestUnfinishedNanos;
        return since == NONE ? 0 : Math.max(0, listened.getAsLong() - since);
    }

    void close() {
        synchronized (lock) {
            closed = true;
        }
        wakeup.signal();
    }

    @Override
    public void run() {
        try {
            while (true) {
                List<Effect.Persist> batch = take();
                if (batch.isEmpty()) {
                    Note asked = takeNote();
                    if (asked == null) {
                        return;
                    }
                    store.installing(asked.base());
                    asked.then().run();
                    continue;
                }
                long submitted = oldestUnfinishedNanos;
                long begun = host.nanoTime();
                store.write(batch);
                long done = host.nanoTime();
                inbox.offer(new Event.Durable(batch.getLast().token()));
                finished();
                listener.synced(done - begun, batch.size());
                listener.appended(done - submitted);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | Error e) {
            // Never retry: the disk's contents are now unknown, and a second sync could falsely succeed.
            LOG.error("Writing the log failed, stopping the replica", e);
            inbox.offer(new Event.StoreFailed("Writing the log failed", e));
        }
    }

    private List<Effect.Persist> take() throws InterruptedException {
        wakeup.await(this::hasWork);
        synchronized (lock) {
            List<Effect.Persist> batch = waiting;
            waiting = new ArrayList<>();
            return batch;
        }
    }

    private boolean hasWork() {
        synchronized (lock) {
            return !waiting.isEmpty() || note != null || closed;
        }
    }

    private @Nullable Note takeNote() {
        synchronized (lock) {
            Note asked = note;
            note = null;
            return asked;
        }
    }

    private void finished() {
        synchronized (lock) {
            oldestUnfinishedNanos = waiting.isEmpty() ? NONE : listened.getAsLong();
        }
    }
}
