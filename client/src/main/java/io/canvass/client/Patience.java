package io.canvass.client;

import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * How long a node may be silent before the client tries another. It follows the latency of the latest answers, as TCP's
 * timeout does, because another node is no faster while the whole cluster is slow. Thread-safe.
 */
final class Patience {
    /** The longest wait for a busy node. Giving up earlier would only put a new handshake in its queue. */
    static final Duration LIMIT = Duration.ofSeconds(30);

    private final Duration least;
    private final LongSupplier nanoClock;
    // Guarded by this.
    private long latencyNanos;
    private long measuredNanos;
    private volatile long streamDueNanos;
    private volatile Optional<URI> streamRoute = Optional.empty();

    Patience(Duration least, LongSupplier nanoClock) {
        this.least = least;
        this.nanoClock = nanoClock;
        this.streamDueNanos = nanoClock.getAsLong();
    }

    /**
     * Records the time of a small request's first answer. A hung node gives none, so it adds no patience. Each counts
     * half, because a single slow one may only show a new JVM or an election.
     */
    synchronized void took(long nanos) {
        latencyNanos = (latencyNanos() + nanos) / 2;
        measuredNanos = nanoClock.getAsLong();
    }

    private synchronized long latencyNanos() {
        return nanoClock.getAsLong() - measuredNanos < LIMIT.toNanos() ? latencyNanos : 0;
    }

    /** Records a watch's event. */
    void streamed(URI route) {
        streamRoute = Optional.of(route);
        streamDueNanos = nanoClock.getAsLong() + WatchStream.SILENCE_NANOS;
    }

    /** Whether a watch gets its events, which shows that the network works. */
    boolean isStreaming() {
        return nanoClock.getAsLong() - streamDueNanos < 0;
    }

    /** Whether a watch on this route has missed no progress event, which shows that its node works and has a leader. */
    boolean isLive(URI route) {
        return streamRoute.equals(Optional.of(route))
                && streamDueNanos - nanoClock.getAsLong() > WatchStream.PROGRESS.toNanos();
    }

    /** Twice the latency, up to {@link #LIMIT}. */
    long measuredNanos() {
        return Math.min(2 * latencyNanos(), LIMIT.toNanos());
    }

    /** The patience with a fast cluster. */
    Duration least() {
        return least;
    }

    boolean isRaised() {
        return measuredNanos() > least.toNanos();
    }

    Duration now() {
        return Duration.ofNanos(Math.max(least.toNanos(), measuredNanos()));
    }
}
