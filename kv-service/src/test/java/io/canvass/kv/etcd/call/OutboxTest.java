package io.canvass.kv.etcd.call;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

import io.canvass.kv.node.config.EtcdCapacity;
import io.canvass.kv.node.support.tasks.ClientClock;
import io.canvass.proto.etcd.LeaseGrpc;
import io.canvass.proto.etcd.WatchGrpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Which streams may send while slow clients hold the backlog. */
class OutboxTest {
    private static final long LIMIT = 8 << 20;

    private final Backlog backlog = new Backlog(new EtcdCapacity(1, 1, LIMIT, 0));
    private final AtomicInteger resumed = new AtomicInteger();

    /** A call whose client takes output only when the test says so. */
    private final class Transport<Q, R> extends ServerCall<Q, R> {
        private final MethodDescriptor<Q, R> method;
        private final Outbox outbox;
        private boolean empty = true;

        Transport(MethodDescriptor<Q, R> method) {
            this.method = method;
            outbox = new Outbox(this, backlog, new ClientClock(), resumed::incrementAndGet);
        }

        Transport<Q, R> send(long bytes) {
            outbox.send(() -> empty = false, bytes);
            return this;
        }

        Transport<Q, R> take() {
            empty = true;
            outbox.drained();
            return this;
        }

        boolean maySend() {
            return outbox.isReady();
        }

        @Override
        public boolean isReady() {
            return empty;
        }

        @Override
        public MethodDescriptor<Q, R> getMethodDescriptor() {
            return method;
        }

        @Override
        public void request(int messages) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void sendMessage(R message) {}

        @Override
        public void close(Status status, Metadata trailers) {}

        @Override
        public boolean isCancelled() {
            return false;
        }
    }

    private Transport<?, ?> watch() {
        return new Transport<>(WatchGrpc.getWatchMethod());
    }

    @Test
    void aClientThatTakesPiecesOfALongMessageHasNotStalled() {
        Outbox outbox = watch().send(1 << 20).outbox;
        long afterSend = System.nanoTime();

        outbox.tookPiece();

        assertThat(outbox.waitedNanos(afterSend + 1000)).isBetween(1L, 1000L);
    }

    @Test
    void oneHugeResponsePausesOnlyItsOwnStream() {
        Transport<?, ?> other = watch().send(1 << 20).take();
        Transport<?, ?> slow = watch().send(10 * LIMIT);

        assertThat(List.of(slow.maySend(), other.maySend())).containsExactly(false, true);
        slow.take();
        assertThat(backlog.usedBytes()).isZero();
    }

    @Test
    void aFullBacklogPausesLargeMessagesUntilItHasSpaceButNotProgress() {
        Transport<?, ?> large = watch().send(1 << 20).take();
        Transport<?, ?> progress = watch().send(30).take();
        List<Transport<?, ?>> slow = List.of(watch().send(LIMIT), watch().send(LIMIT));

        assertThat(List.of(large.maySend(), progress.maySend())).containsExactly(false, true);

        slow.getFirst().take();
        assertThat(resumed).hasValue(1);
        assertThat(large.maySend()).isTrue();
    }

    @Test
    void atTwiceTheLimitOnlyKeepAlivesContinueOneAtATime() {
        Transport<?, ?> keepAlives = new Transport<>(LeaseGrpc.getLeaseKeepAliveMethod());
        for (int i = 0; i < 4; i++) {
            watch().send(LIMIT);
        }

        assertThat(List.of(watch().maySend(), keepAlives.maySend())).containsExactly(false, true);
        assertThat(keepAlives.send(30).maySend()).isFalse();
        assertThat(keepAlives.take().maySend()).isTrue();
    }
}
