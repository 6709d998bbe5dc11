package io.canvass.raft.transport;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/** Allows one log line per interval and counts the rest, so that a repeating event cannot fill the disk. */
final class LogLimiter {
    private final long intervalNanos;
    private final LongSupplier nanoTime;
    private boolean used;
    private long lastNanos;
    private long heldBack;

    LogLimiter(Duration interval) {
        this(interval, System::nanoTime);
    }

    LogLimiter(Duration interval, LongSupplier nanoTime) {
        this.intervalNanos = interval.toNanos();
        this.nanoTime = nanoTime;
    }

    /** Returns the number of lines suppressed since the last allowed one, or empty to suppress this line too. */
    synchronized OptionalLong tryPass() {
        long now = nanoTime.getAsLong();
        if (used && now - lastNanos < intervalNanos) {
            heldBack++;
            return OptionalLong.empty();
        }
        used = true;
        lastNanos = now;
        long before = heldBack;
        heldBack = 0;
        return OptionalLong.of(before);
    }

    /** The end of an allowed line, which is empty if no line was suppressed. */
    static String suffix(long heldBack) {
        return heldBack == 0 ? "" : " (similar messages suppressed: " + heldBack + ")";
    }
}
