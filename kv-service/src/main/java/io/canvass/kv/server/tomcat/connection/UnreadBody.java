package io.canvass.kv.server.tomcat.connection;

import java.io.IOException;

import io.canvass.kv.node.support.tasks.ClientClock;
import org.apache.tomcat.util.net.SocketWrapperBase;

/** The rest of a request body that arrives after its response. Discarding it needs no waiting thread and no buffer. */
final class UnreadBody {
    /** What becomes of the connection after the body. */
    enum Then {
        CLOSE,
        KEEP_ALIVE,
        /** The length is unknown, so the body lasts until the client disconnects. */
        NOTHING
    }

    private static final int READ_BYTES = 8 << 10;
    /** The poller discards an endless body itself, and turns to the other connections after this many reads. */
    private static final int POLLER_READS = 32;

    private final long deadlineNanos;
    private final Then then;
    private long leftBytes;

    UnreadBody(long leftBytes, long deadlineNanos, Then then) {
        this.leftBytes = leftBytes;
        this.deadlineNanos = deadlineNanos;
        this.then = then;
    }

    static UnreadBody endless(long deadlineNanos) {
        return new UnreadBody(Long.MAX_VALUE, deadlineNanos, Then.NOTHING);
    }

    boolean isEndless() {
        return then == Then.NOTHING;
    }

    /** Discards what has arrived. Returns false if the connection must be closed. */
    boolean discard(SocketWrapperBase<?> wrapper, ClientClock clock) {
        byte[] dropped = new byte[READ_BYTES];
        try {
            int read = 1;
            for (int reads = 0; leftBytes > 0 && read > 0 && (reads < POLLER_READS || !isEndless()); reads++) {
                if (clock.nanos() - deadlineNanos > 0) {
                    return false;
                }
                read = wrapper.read(false, dropped, 0, (int) Math.min(dropped.length, leftBytes));
                if (read < 0) {
                    return false;
                }
                leftBytes -= read;
            }
        } catch (IOException _) {
            return false;
        }
        return leftBytes > 0 || then == Then.KEEP_ALIVE;
    }

    boolean isDiscarded() {
        return leftBytes == 0;
    }
}
