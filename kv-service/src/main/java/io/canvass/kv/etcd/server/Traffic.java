package io.canvass.kv.etcd.server;

/** Tells whether one direction of a connection is busy. Keep-alives and other trickles do not count. Not thread-safe. */
final class Traffic {
    private static final int BUSY_BYTES = 64 << 10;

    private long bytes;
    private long busyNanos = System.nanoTime();

    void add(long more) {
        bytes += more;
        if (bytes >= BUSY_BYTES) {
            bytes = 0;
            busyNanos = System.nanoTime();
        }
    }

    boolean isBusySince(long nanos) {
        return busyNanos - nanos > 0;
    }
}
