package io.canvass.kv.etcd.server;

import io.canvass.kv.node.support.tasks.ClientClock;

/** Tells whether one direction of a connection is busy. Keep-alives and other trickles do not count. Not thread-safe. */
final class Traffic {
    private static final int BUSY_BYTES = 64 << 10;

    private final ClientClock clock;
    private long bytes;
    private long busyNanos;

    Traffic(ClientClock clock) {
        this.clock = clock;
        busyNanos = clock.nanos();
    }

    void add(long more) {
        bytes += more;
        if (bytes >= BUSY_BYTES) {
            bytes = 0;
            busyNanos = clock.nanos();
        }
    }

    boolean isBusySince(long nanos) {
        return busyNanos - nanos > 0;
    }
}
