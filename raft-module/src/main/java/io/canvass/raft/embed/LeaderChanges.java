package io.canvass.raft.embed;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.core.RoleName;
import io.canvass.raft.runtime.RaftListener;

/** Wakes up waiting callers when the replica learns of a leader. Thread-safe. */
final class LeaderChanges implements RaftListener {
    /** Replaced only by the core thread. */
    private volatile CompletableFuture<Boolean> next = new CompletableFuture<>();

    /** Completes at the next change. Call it before an attempt, so that a change during the attempt is not missed. */
    CompletableFuture<?> next() {
        return next;
    }

    @Override
    public void roleChanged(RoleName role, long epoch, ReplicaKey leader) {
        if (leader.isKnown()) {
            CompletableFuture<Boolean> due = next;
            next = new CompletableFuture<>();
            due.complete(true);
        }
    }

    /** Returns when the event has happened or the time has passed. */
    static void await(CompletableFuture<?> event, long nanos) throws InterruptedException {
        try {
            event.get(nanos, TimeUnit.NANOSECONDS);
        } catch (TimeoutException | ExecutionException _) {
            // The caller checks what has happened.
        }
    }
}
