package io.canvass.kv.node.replication;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

import io.canvass.kv.node.support.logging.RequestScope;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.core.RoleName;
import io.canvass.raft.runtime.RaftListener;

/** Retries waiting requests as soon as this node learns of a leader, so that they do not sit out their backoff. Thread-safe. */
final class LeaderChanges implements RaftListener {
    static final long LONGEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Delays delays;
    /** In the order of arrival, which keeps the writes of a batch in order. Guarded by this. */
    private final Set<Retry> waiting = new LinkedHashSet<>();
    /** Written under the lock. */
    private volatile long count;
    private volatile Runnable observer = () -> {};

    /** Compared by identity. */
    private static final class Retry {
        final Runnable task;
        volatile Delays.Delayed timer = Delays.Delayed.NONE;

        Retry(Runnable task) {
            this.task = task;
        }
    }

    LeaderChanges(Delays delays) {
        this.delays = delays;
    }

    /** Sets the task that runs after each change of leader, including the loss of one. */
    void observe(Runnable task) {
        observer = task;
    }

    /** How often a leader has become known. Read it before an attempt, so that a change during the attempt is not missed. */
    long count() {
        return count;
    }

    /** Runs the task once: when {@link #count} differs from {@code seen}, or after a pause of 25, 50 and then 100 ms, whichever is first. */
    void retry(long seen, int earlierRetries, Runnable task) {
        Retry retry = new Retry(RequestScope.carried(task));
        if (!add(retry, seen)) {
            delays.execute(task);
            return;
        }
        retry.timer = delays.after(LONGEST_PAUSE_NANOS >> Math.max(0, 2 - earlierRetries), () -> {
            if (remove(retry)) {
                task.run();
            }
        });
    }

    /** Runs the observer again if it may have missed a write that was forwarded to the previous leader. */
    void forwarded(long seen) {
        if (count != seen) {
            delays.execute(observer);
        }
    }

    @Override
    public void roleChanged(RoleName role, long epoch, ReplicaKey leader) {
        if (leader.isKnown()) {
            for (Retry retry : advance()) {
                retry.timer.cancel();
                delays.execute(retry.task);
            }
        }
        delays.execute(observer);
    }

    private synchronized boolean add(Retry retry, long seen) {
        return count == seen && waiting.add(retry);
    }

    private synchronized boolean remove(Retry retry) {
        return waiting.remove(retry);
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // The lock orders the writers.
    private synchronized List<Retry> advance() {
        count++;
        List<Retry> due = List.copyOf(waiting);
        waiting.clear();
        return due;
    }
}
