package io.canvass.raft.progress.internal;

import java.util.Optional;

import io.canvass.raft.core.ReplicaKey;
import org.jspecify.annotations.Nullable;

/**
 * Measures what a follower's link carries, while its leader reports a load. It sends one large probe after another to
 * a third voter for a second. They grow to an eighth of a second of the load while they take less than that time, so
 * that they fill no queue. Thread-safe.
 */
public final class BandwidthMeter {
    private static final long SECOND_NANOS = 1_000_000_000;
    private static final long NEVER = Long.MIN_VALUE / 2;
    private static final long RETRY_NANOS = 10 * SECOND_NANOS;
    private static final long REPEAT_NANOS = 30 * SECOND_NANOS;
    private static final int MIN_BYTES = 9500;
    private static final int FIRST_BYTES = 32 << 10;
    private static final int MAX_BYTES = 512 << 10;

    public record Probe(ReplicaKey to, int bytes) {}

    private final int maxBytes;
    private @Nullable Probe running;
    private long begunNanos = NEVER;
    private long firstAnswerNanos = NEVER;
    private long sentNanos;
    private int wantedBytes;
    private long carriedBytes;
    private long bytesPerSecond;

    /** @param frameBytes a size that the transport is known to carry */
    public BandwidthMeter(int frameBytes) {
        maxBytes = Math.clamp(frameBytes, MIN_BYTES, MAX_BYTES);
    }

    /** Call this at each check, and send the probe. A result counts only while the leader keeps asking. */
    public synchronized Optional<Probe> review(long loadBytesPerSecond, Optional<ReplicaKey> partner, long now) {
        if (loadBytesPerSecond == 0 || partner.isEmpty()) {
            running = null;
            bytesPerSecond = 0;
        } else if (now - begunNanos >= (bytesPerSecond == 0 ? RETRY_NANOS : REPEAT_NANOS)) {
            wantedBytes = Math.clamp(loadBytesPerSecond / 8, MIN_BYTES, maxBytes);
            running = new Probe(partner.get(), Math.min(wantedBytes, FIRST_BYTES));
            begunNanos = now;
            sentNanos = now;
            firstAnswerNanos = NEVER;
        }
        return Optional.ofNullable(running);
    }

    /** Returns the next probe to send. The first answer only starts the clock, because it may be to another probe. */
    public synchronized Optional<Probe> answered(ReplicaKey from, long now) {
        Probe probe = running;
        if (probe == null || !probe.to().matches(from)) {
            return Optional.empty();
        }
        carriedBytes = firstAnswerNanos == NEVER ? 0 : carriedBytes + probe.bytes();
        firstAnswerNanos = firstAnswerNanos == NEVER ? now : firstAnswerNanos;
        if (now - firstAnswerNanos >= SECOND_NANOS) {
            bytesPerSecond = (long) ((double) carriedBytes * SECOND_NANOS / (now - firstAnswerNanos));
            running = null;
        } else if (now - sentNanos < SECOND_NANOS / 8) {
            running = new Probe(probe.to(), Math.min(wantedBytes, 2 * probe.bytes()));
        }
        sentNanos = now;
        return Optional.ofNullable(running);
    }

    public synchronized long bytesPerSecond() {
        return bytesPerSecond;
    }
}
