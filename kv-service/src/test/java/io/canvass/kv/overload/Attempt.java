package io.canvass.kv.overload;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;

/**
 * One connection of a client.
 *
 * @param request empty for a connection that stays silent
 * @param keys the keys that the request writes, one for each line of a batch
 * @param patience how long the client stays before it disconnects
 */
record Attempt(Kind kind, int port, List<ByteBuffer> request, List<String> keys, Duration patience) {
    enum Kind {
        WATCH(200),
        /** A watch of the large values, whose client never reads. */
        UNREAD_WATCH(200),
        LONG_POLL(304),
        LOCK_WAIT(409),
        ELECTION_WAIT(409),
        LARGE_VALUE(201),
        LARGE_READ(200),
        LARGE_TRANSACTION(200),
        LARGE_RESULT(200),
        SMALL_TRANSACTION(200),
        BATCH(200),
        IDLE(0);

        final int servedStatus;

        Kind(int servedStatus) {
            this.servedStatus = servedStatus;
        }

        boolean writes() {
            return switch (this) {
                case LOCK_WAIT, ELECTION_WAIT, LARGE_VALUE, LARGE_TRANSACTION, LARGE_RESULT, SMALL_TRANSACTION, BATCH -> true;
                case WATCH, UNREAD_WATCH, LONG_POLL, LARGE_READ, IDLE -> false;
            };
        }

        /** Whether the client expects no complete response. */
        boolean isEndless() {
            return this == WATCH || this == UNREAD_WATCH || this == IDLE;
        }

        boolean waits() {
            return isEndless() || this == LONG_POLL || this == LOCK_WAIT || this == ELECTION_WAIT;
        }
    }
}
