package io.canvass.kv.store.model;

import java.time.Duration;
import java.time.Instant;

/**
 * How far a restore or recovery raises the revision and the lease IDs. They continue from the first leader's wall clock
 * in microseconds, because no cluster uses a million in a second. So they are above those of every lost history, even
 * of an earlier restore that left no trace. The result is part of an entry's effect, and must never change.
 *
 * <p>A clock that is not after the backup, or is over ten years later, is taken to be wrong. The raise is then
 * {@link #FIXED_RAISE}, so that a later restore with a correct clock still ends up higher.
 *
 * @param by the least raise
 * @param sinceMillis the wall clock of the backup or recovery, in milliseconds since 1970
 */
public record ClockRaise(long by, long sinceMillis) {
    /** Covers 27 hours at 10,000 writes per second. */
    public static final long FIXED_RAISE = 1_000_000_000L;

    private static final long PER_MILLI = 1000;
    /** No correct clock shows an earlier time. */
    private static final long EARLIEST_MILLIS = Instant.parse("2026-01-01T00:00:00Z").toEpochMilli();
    private static final long MAX_AGE_MILLIS = Duration.ofDays(3653).toMillis();
    /** The year 2223. It leaves 10^15 numbers below 2^53. */
    private static final long CEILING = 8_000_000_000_000_000L;

    /** Whether a revision is so high that a clock has raised it. */
    public static boolean isFromClock(long revision) {
        return revision > EARLIEST_MILLIS * PER_MILLI;
    }

    /** Whether the raise relies on a leader's clock that shows this time. */
    public boolean trusts(long nowMillis) {
        return nowMillis > from() && !isFarAhead(nowMillis);
    }

    /** The number that replaces {@code last}, which is a revision or a lease ID. */
    public long raised(long last, long nowMillis) {
        long fixed = last + Math.max(by, FIXED_RAISE);
        if (isFarAhead(nowMillis)) {
            return fixed;
        }
        long clock = Math.max(0, nowMillis) * PER_MILLI;
        if (!trusts(nowMillis)) {
            // It may be the backup's time that is wrong, and a clock that is behind does no harm.
            return Math.max(fixed, clock);
        }
        if (last <= from() * PER_MILLI) {
            return Math.max(last + by, clock);
        }
        // An earlier raise went past the clock. The backup's age still tells two restores apart.
        return Math.max(fixed, Math.min(CEILING, last + FIXED_RAISE + (nowMillis - from()) * PER_MILLI));
    }

    private boolean isFarAhead(long nowMillis) {
        return nowMillis > CEILING / PER_MILLI || (nowMillis > from() && nowMillis - from() > MAX_AGE_MILLIS);
    }

    private long from() {
        return Math.max(sinceMillis, EARLIEST_MILLIS);
    }
}
