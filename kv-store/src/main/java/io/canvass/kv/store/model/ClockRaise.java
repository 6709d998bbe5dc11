package io.canvass.kv.store.model;

import java.time.Duration;
import java.time.Instant;

import io.canvass.proto.kv.v1.RaiseRevision;

/**
 * How far a restore or recovery raises the revision and the lease IDs. They continue from the first leader's wall
 * clock, in a unit that no cluster's writes can outrun. So they are above those of every lost history, even of an
 * earlier restore that left no trace. The result is part of an entry's effect, and must never change.
 *
 * <p>A clock that is not after the backup, or is over ten years later, is taken to be wrong. The raise is then
 * {@link #FIXED_RAISE}, so that a later restore with a correct clock still ends up higher.
 *
 * @param by the least raise
 * @param sinceMillis the wall clock of the backup or recovery, in milliseconds since 1970
 */
public record ClockRaise(long by, long sinceMillis, Rule rule) {
    /** Covers 27 hours at 10,000 writes per second. */
    public static final long FIXED_RAISE = 1_000_000_000L;

    /** No correct clock shows an earlier time. */
    private static final long EARLIEST_MILLIS = Instant.parse("2026-01-01T00:00:00Z").toEpochMilli();
    private static final long MAX_AGE_MILLIS = Duration.ofDays(3653).toMillis();
    /** The highest value that a clock can give. It leaves 10^15 numbers below 2^53. */
    private static final long CEILING = 8_000_000_000_000_000L;
    /** The year 2223, in which microseconds reach the ceiling. */
    private static final long LATEST_MILLIS = CEILING / 1000;

    private static final Scale MICROSECONDS = new Scale(0, 1000);
    /** 100,000 numbers a second. They have at most 14 digits until September 2057, and Lua's JSON keeps only 14. */
    private static final Scale SHORT = new Scale(EARLIEST_MILLIS, 100);

    /** The scale that a raise uses. The log entry records it. */
    public enum Rule {
        /** The entries of protocol 15: always microseconds since 1970. */
        MICROSECONDS,
        /** The short scale, unless the numbers are already on the microsecond scale, which grows ten times as fast. */
        SHORT_IF_POSSIBLE
    }

    private record Scale(long originMillis, long perMilli) {
        long at(long millis) {
            return (Math.max(originMillis, millis) - originMillis) * perMilli;
        }
    }

    /** @param command must have {@code since_millis} */
    public static ClockRaise of(RaiseRevision command) {
        Rule rule = command.getShortScale() ? Rule.SHORT_IF_POSSIBLE : Rule.MICROSECONDS;
        return new ClockRaise(command.getBy(), command.getSinceMillis(), rule);
    }

    /**
     * Whether a revision is so high that a clock has raised it. The threshold is the short scale's value at the start
     * of 2027, before which no cluster used that scale.
     */
    public static boolean isFromClock(long revision) {
        return revision > SHORT.at(EARLIEST_MILLIS + Duration.ofDays(365).toMillis());
    }

    /** Whether the raise relies on a leader's clock that shows this time. */
    public boolean trusts(long nowMillis) {
        return nowMillis > from() && !isFarAhead(nowMillis);
    }

    /** The number that replaces {@code last}, which is a revision or a lease ID. */
    public long raised(long last, long nowMillis) {
        if (rule == Rule.MICROSECONDS) {
            return raised(MICROSECONDS, last, by, nowMillis);
        }
        // The operator's bump counts as used numbers, so a second restore with the same bump ends above the first.
        long used = last + by - 1;
        return raised(used > MICROSECONDS.at(EARLIEST_MILLIS) ? MICROSECONDS : SHORT, used, 1, nowMillis);
    }

    private long raised(Scale scale, long last, long least, long nowMillis) {
        long fixed = last + Math.max(least, FIXED_RAISE);
        if (isFarAhead(nowMillis)) {
            return fixed;
        }
        long clock = scale.at(nowMillis);
        if (!trusts(nowMillis)) {
            // It may be the backup's time that is wrong, and a clock that is behind does no harm.
            return Math.max(fixed, clock);
        }
        if (last <= scale.at(from())) {
            return Math.max(last + least, clock);
        }
        // An earlier raise went past the clock. The backup's age still tells two restores apart.
        return Math.max(fixed, Math.min(CEILING, last + FIXED_RAISE + clock - scale.at(from())));
    }

    private boolean isFarAhead(long nowMillis) {
        return nowMillis > LATEST_MILLIS || (nowMillis > from() && nowMillis - from() > MAX_AGE_MILLIS);
    }

    private long from() {
        return Math.max(sinceMillis, EARLIEST_MILLIS);
    }
}
