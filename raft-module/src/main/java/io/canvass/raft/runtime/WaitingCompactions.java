package io.canvass.raft.runtime;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.LongPredicate;

import io.canvass.raft.runtime.Compaction.Where;

/**
 * Lets each compaction wait a while for members that lack its entries. A member misses seconds of entries before its
 * detour works, and a snapshot would delay its reads and hide the outcome of its writes. Not thread-safe.
 */
final class WaitingCompactions {
    private record Waiting(long upTo, long sinceNanos) {}

    private final long limitNanos;
    private final Deque<Waiting> waiting = new ArrayDeque<>();
    private long must;
    /** Whether {@link #due} has yet to return {@link #must}. */
    private boolean added;

    WaitingCompactions(long limitNanos) {
        this.limitNanos = limitNanos;
    }

    void add(Where where, long now) {
        waiting.addLast(new Waiting(where.upTo(), now));
        must = where.must();
        added = true;
    }

    /**
     * Returns how far to compact now. Entries beyond the limit of held entries never wait.
     *
     * @param isAwaited whether a member that is worth the wait lacks the entry at an index
     */
    Optional<Where> due(LongPredicate isAwaited, long now) {
        long upTo = added ? must : 0;
        added = false;
        while (!waiting.isEmpty() && isOver(waiting.getFirst(), isAwaited, now)) {
            upTo = Math.max(must, waiting.removeFirst().upTo());
        }
        return upTo > 0 ? Optional.of(new Where(upTo, must)) : Optional.empty();
    }

    private boolean isOver(Waiting first, LongPredicate isAwaited, long now) {
        return now - first.sinceNanos() >= limitNanos || !isAwaited.test(first.upTo());
    }
}
