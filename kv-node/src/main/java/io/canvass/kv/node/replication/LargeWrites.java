package io.canvass.kv.node.replication;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.canvass.kv.node.replication.ReplicationException.Reason;
import io.canvass.kv.node.support.logging.RequestScope;
import io.canvass.proto.kv.v1.Result;

/**
 * Keeps this node's large writes out of the log until the cluster is about to take them. Every small write, read and
 * renewal waits for the entries before it, so a queue of large writes belongs here, where the small requests can
 * overtake it.
 *
 * <p>A window limits the bytes in flight. It shrinks while writes take much longer than the fastest one, and grows
 * otherwise. So long round trips and slow syncs cost no throughput. Thread-safe: only the thread of {@link Delays} uses
 * the queue and the window.
 */
final class LargeWrites {
    static final int SMALL_BYTES = 16 << 10;
    private static final long FIRST_WINDOW_BYTES = 1 << 20;
    /** Three such windows take 0.6 s to reach two followers over a link of 20 Mbit/s. */
    private static final long LEAST_WINDOW_BYTES = 256 << 10;

    /** The window shrinks if a write takes longer than twice the fastest one plus this time. */
    private static final long QUEUE_NANOS = Duration.ofMillis(200).toNanos();
    /** Caps that time, because even the fastest write may have waited for the CPU or behind other nodes' writes. */
    private static final long LONGEST_NANOS = Duration.ofMillis(800).toNanos();

    private final Delays delays;
    private final LongSupplier epoch;
    /** The number of waiting writes of each request. Its small writes wait too, so that a batch stays in order. */
    private final Map<String, Integer> requests = new ConcurrentHashMap<>();

    private final SequencedSet<Write> waiting = new LinkedHashSet<>();
    private long windowBytes = FIRST_WINDOW_BYTES;
    private long openBytes;
    private long applied;
    /**
     * The fastest write since the leader changed or nothing was in flight. A more recent minimum would include the
     * queueing that the window should limit.
     */
    private long fastestNanos;
    private long fastestEpoch;

    LargeWrites(Delays delays, LongSupplier epoch) {
        this.delays = delays;
        this.epoch = epoch;
    }

    /** @param attempt starts the write, whose timeout is already running */
    CompletableFuture<Result> start(int bytes, Duration timeout, Supplier<CompletableFuture<Result>> attempt) {
        String request = RequestScope.current();
        if (bytes <= SMALL_BYTES && !requests.containsKey(request)) {
            return attempt.get();
        }
        if (!request.isEmpty()) {
            requests.merge(request, 1, Integer::sum);
        }
        Write write = new Write(request, bytes, attempt);
        delays.execute(() -> add(write, timeout));
        return write.result;
    }

    private void add(Write write, Duration timeout) {
        if (openBytes == 0) {
            fastestNanos = Long.MAX_VALUE;
        }
        waiting.add(write);
        startWhatFits();
        if (waiting.contains(write)) {
            long appliedBefore = applied;
            write.limit = delays.after(timeout.toNanos() / 5 * 4, () -> overdue(write, applied > appliedBefore));
        }
    }

    private void startWhatFits() {
        while (openBytes < windowBytes && !waiting.isEmpty()) {
            waiting.removeFirst().begin();
        }
    }

    /**
     * A refusal is better than the unknown outcome of an attempt that the deadline cuts off. But if no other write was
     * applied, load is not the cause, and only an attempt finds the real cause.
     */
    private void overdue(Write write, boolean othersWereApplied) {
        if (!waiting.remove(write)) {
            return;
        }
        if (othersWereApplied) {
            write.stopWaiting();
            write.result.completeExceptionally(new ReplicationException(Reason.OVERLOADED,
                    "Large writes arrive faster than the cluster stores them; this one was not sent",
                    Failures.PROPOSALS));
        } else {
            write.begin();
        }
    }

    private void ended(int bytes, long nanos, boolean wasApplied) {
        openBytes -= bytes;
        if (wasApplied) {
            applied++;
            long current = epoch.getAsLong();
            fastestNanos = current == fastestEpoch ? Math.min(fastestNanos, nanos) : nanos;
            fastestEpoch = current;
            double spare = 1 - (double) nanos / Math.min(2 * fastestNanos + QUEUE_NANOS, LONGEST_NANOS);
            if (spare < 0 || !waiting.isEmpty()) {
                // A round of writes at most doubles or halves the window, so one stall does little harm.
                windowBytes = Math.max(LEAST_WINDOW_BYTES, windowBytes + (long) (bytes * Math.max(spare, -0.5)));
            }
        }
        startWhatFits();
    }

    private final class Write {
        private final String request;
        private final int bytes;
        private final Supplier<CompletableFuture<Result>> attempt;
        private final CompletableFuture<Result> result = new CompletableFuture<>();
        private Delays.Delayed limit = Delays.Delayed.NONE;

        Write(String request, int bytes, Supplier<CompletableFuture<Result>> attempt) {
            this.request = request;
            this.bytes = bytes;
            this.attempt = attempt;
        }

        void begin() {
            openBytes += bytes;
            long begunNanos = delays.nanoTime();
            CompletableFuture<Result> begun;
            try (RequestScope _ = RequestScope.open(request)) {
                begun = attempt.get();
            } catch (RuntimeException e) {
                begun = CompletableFuture.failedFuture(e);
            }
            stopWaiting();
            CompletableFuture<?> _ = begun.handle((answer, failure) -> {
                long nanos = delays.nanoTime() - begunNanos;
                delays.execute(() -> ended(bytes, nanos, failure == null));
                return failure == null ? result.complete(answer) : result.completeExceptionally(failure);
            });
        }

        void stopWaiting() {
            limit.cancel();
            requests.computeIfPresent(request, (_, count) -> count == 1 ? null : count - 1);
        }
    }
}
