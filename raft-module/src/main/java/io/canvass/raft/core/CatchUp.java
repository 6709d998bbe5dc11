package io.canvass.raft.core;

/**
 * Decides whether a peer that has installed a snapshot is still catching up. One that is slower than the writes never
 * does, and its entries would only fill the leader's disk.
 */
final class CatchUp {
    /** Writes come in bursts, so two looks at the lag are at least this many election timeouts apart. */
    private static final int LOOK_TIMEOUTS = 5;

    private final long snapshotNanos;
    private long lag;
    private long lookedNanos;
    private long shrankNanos;

    /**
     * @param lag in entries
     * @param snapshotNanos how long the snapshot took
     */
    CatchUp(long lag, long snapshotNanos, long now) {
        this.lag = lag;
        this.snapshotNanos = snapshotNanos;
        this.lookedNanos = now;
        this.shrankNanos = now;
    }

    /**
     * Whether the lag has shrunk recently. A slow peer gets as much time as a silent one, or as another snapshot would
     * take.
     */
    boolean goesOn(long lagNow, long now, long timeoutNanos) {
        if (now - lookedNanos >= LOOK_TIMEOUTS * timeoutNanos) {
            shrankNanos = lagNow < lag ? now : shrankNanos;
            lag = lagNow;
            lookedNanos = now;
        }
        return now - shrankNanos <= Math.max(snapshotNanos, LogSender.SILENT_TIMEOUTS * timeoutNanos);
    }
}
