package io.canvass.raft.simulation;

/** A machine's monotonic clock in virtual time. It can run fast or slow, and jump ahead. */
final class LocalClock {
    /** The rate of an accurate clock. */
    static final int TRUE_PERMILLE = 1000;

    private int permille;
    private long sinceNanos;
    private long readThen;

    LocalClock(int permille) {
        this.permille = permille;
    }

    /** Resets the clock to this reading, as a reboot would. */
    void set(long nowNanos, long reading) {
        sinceNanos = nowNanos;
        readThen = reading;
    }

    /** Changes the rate without changing the current reading. */
    void goAt(long nowNanos, int rate) {
        set(nowNanos, read(nowNanos));
        permille = rate;
    }

    void jump(long nowNanos, long nanos) {
        set(nowNanos, read(nowNanos) + nanos);
    }

    long read(long nowNanos) {
        return readThen + (nowNanos - sinceNanos) * permille / TRUE_PERMILLE;
    }

    /** The earliest virtual time, not before now, at which the clock reaches this reading. */
    long whenReads(long reading, long nowNanos) {
        long left = Math.max(0, reading - readThen);
        return Math.max(nowNanos, sinceNanos + Math.ceilDiv(left * TRUE_PERMILLE, permille));
    }
}
