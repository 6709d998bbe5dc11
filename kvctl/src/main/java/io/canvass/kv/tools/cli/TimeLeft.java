package io.canvass.kv.tools.cli;

import java.time.Duration;
import java.util.Locale;

/** Estimates the rest of some work from its average speed since a first observation. */
public record TimeLeft(long startNanos, long doneAtStart) {
    private static final long MIN_OBSERVED_NANOS = Duration.ofSeconds(1).toNanos();

    /** The end of a sentence, such as ", 1:05 left". It is empty until the speed is known, and at the end. */
    public String clause(long nowNanos, long done, long total) {
        long nanos = nowNanos - startNanos;
        if (nanos < MIN_OBSERVED_NANOS || done <= doneAtStart || done >= total) {
            return "";
        }
        Duration left = Duration.ofSeconds((long) Math.ceil(nanos / 1e9 * (total - done) / (done - doneAtStart)));
        return left.toHours() == 0
                ? String.format(Locale.ROOT, ", %d:%02d left", left.toMinutes(), left.toSecondsPart())
                : String.format(Locale.ROOT, ", %d:%02d:%02d left",
                        left.toHours(), left.toMinutesPart(), left.toSecondsPart());
    }
}
