package io.canvass.raft.progress;

/**
 * How long an operation has taken recently. Both values are 0 if it has not run.
 *
 * @param floorNanos the shortest time. A slow disk or link raises it, but load rarely does
 */
public record Latency(long floorNanos, long medianNanos) {
    public static final Latency UNKNOWN = new Latency(0, 0);

    Latency or(Latency other) {
        return equals(UNKNOWN) ? other : this;
    }
}
