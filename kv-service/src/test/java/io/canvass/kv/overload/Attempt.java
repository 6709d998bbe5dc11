package io.canvass.kv.overload;

import java.time.Duration;
import java.util.List;

import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpRequest;

/**
 * One request of a client.
 *
 * @param keys the keys that the request writes, one for each line of a batch
 * @param patience how long the client stays before it disconnects
 */
record Attempt(Kind kind, FullHttpRequest request, List<String> keys, Duration patience) {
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
        ETCD_WATCH(200),
        ETCD_LARGE_VALUE(200),
        ETCD_LARGE_READ(200),
        ETCD_SMALL_VALUE(200),
        /** A connection that does not even begin TLS. */
        SILENT(0),
        /** A connection that stops in the middle of its headers. */
        HALF_SENT(0);

        final int servedStatus;

        Kind(int servedStatus) {
            this.servedStatus = servedStatus;
        }

        boolean isEtcd() {
            return name().startsWith("ETCD");
        }

        boolean isIdle() {
            return servedStatus == 0;
        }

        /** Whether the client expects no complete response. */
        boolean isEndless() {
            return this == WATCH || this == UNREAD_WATCH || this == ETCD_WATCH || isIdle();
        }

        boolean waits() {
            return isEndless() || this == LONG_POLL || this == LOCK_WAIT || this == ELECTION_WAIT;
        }
    }
}
