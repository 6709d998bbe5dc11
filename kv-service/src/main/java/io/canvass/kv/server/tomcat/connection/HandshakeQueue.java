package io.canvass.kv.server.tomcat.connection;

import java.time.Duration;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The connections that wait for the first step of a TLS handshake. That step computes the keys, and costs as much as a
 * hundred requests, so nothing else waits in this queue. The limit on connections bounds it. Thread-safe.
 *
 * <p>The oldest and the newest connection take turns. With only the oldest, a flood would make each handshake end just
 * as its client gives up. With only the newest, a probe could wait as long as the flood lasts.
 */
public final class HandshakeQueue {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long LONGEST_YIELD_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    /**
     * While requests wait, a handshake is followed by a pause of this many times its duration. Handshakes thus keep a
     * quarter of their threads' time, and probes and new clients still reach a busy node.
     */
    private static final int YIELD_FACTOR = 3;

    /** What came of a connection's turn. */
    enum Outcome {
        ANSWERED,
        /** The client has sent something and left. */
        ABANDONED,
        /** The first message is incomplete or invalid, or there was none, as in a load balancer's check. */
        NO_HANDSHAKE
    }

    private record Waiting(Supplier<Outcome> step, long sinceNanos, long sinceListeningNanos) {}

    private final Executor threads;
    private final BooleanSupplier requestsWait;
    private final LongSupplier listeningNanos;
    private final Deque<Waiting> waiting = new ConcurrentLinkedDeque<>();
    private final LongAdder answered = new LongAdder();
    private final LongAdder abandoned = new LongAdder();
    private final LongAdder waitedNanos = new LongAdder();
    /** Several threads may take from the same end at once, which does no harm. */
    private volatile boolean newestIsNext;

    /**
     * @param requestsWait whether requests on open connections wait for a processor
     * @param listeningNanos a clock that stands still while the process is paused
     */
    HandshakeQueue(Executor threads, BooleanSupplier requestsWait, LongSupplier listeningNanos) {
        this.listeningNanos = listeningNanos;
        this.threads = threads;
        this.requestsWait = requestsWait;
    }

    void add(Supplier<Outcome> step) {
        waiting.addLast(new Waiting(step, System.nanoTime(), listeningNanos.getAsLong()));
        threads.execute(this::serveNext);
    }

    private void serveNext() {
        boolean newest = newestIsNext;
        Waiting next = newest ? waiting.removeLast() : waiting.removeFirst();
        long startNanos = System.nanoTime();
        Outcome outcome = next.step().get();
        if (outcome != Outcome.NO_HANDSHAKE) {
            waitedNanos.add(startNanos - next.sinceNanos());
            (outcome == Outcome.ANSWERED ? answered : abandoned).increment();
        }
        // Other connections cost almost nothing. If they used up a turn, they would pile up in front of the oldest.
        if (outcome == Outcome.ANSWERED) {
            newestIsNext = !newest;
            letRequestsPass(Math.min(YIELD_FACTOR * (System.nanoTime() - startNanos), LONGEST_YIELD_NANOS));
        }
    }

    private void letRequestsPass(long nanos) {
        long endNanos = System.nanoTime() + nanos;
        while (requestsWait.getAsBoolean() && System.nanoTime() - endNanos < 0) {
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    /** How long the oldest connection has been waiting. A pause of the process does not count. */
    public Duration longestWait() {
        Waiting oldest = waiting.peekFirst();
        return Duration.ofNanos(oldest == null ? 0 : listeningNanos.getAsLong() - oldest.sinceListeningNanos());
    }

    public long answered() {
        return answered.sum();
    }

    public long abandoned() {
        return abandoned.sum();
    }

    /** The time that the answered and the abandoned handshakes have spent in this queue. */
    public double waitedSeconds() {
        return waitedNanos.sum() / 1e9;
    }

    /** Takes linear time. */
    public int size() {
        return waiting.size();
    }
}
