package io.canvass.kv.etcd.lease;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.canvass.kv.etcd.EtcdNode;
import io.canvass.kv.etcd.call.Calls;
import io.canvass.kv.etcd.call.Headers;
import io.canvass.kv.node.service.Renewals.Renewed;
import io.canvass.proto.etcd.LeaseKeepAliveRequest;
import io.canvass.proto.etcd.LeaseKeepAliveResponse;
import io.grpc.Status;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("full")
class KeepAliveStreamTest {
    /** Not the shared node, whose later watches would wait for the revisions that these tests invent. */
    @AutoClose
    private static final EtcdNode NODE = EtcdNode.start();

    private final Client client = new Client();
    private final List<CompletableFuture<Renewed>> renewals = new ArrayList<>();
    private final KeepAliveStream stream =
            new KeepAliveStream(client, this::renew, NODE.bean(Headers.class), Status::fromThrowable).start();

    private List<CompletableFuture<Renewed>> renew(List<Long> leases) {
        List<CompletableFuture<Renewed>> started = leases.stream().map(_ -> new CompletableFuture<Renewed>()).toList();
        renewals.addAll(started);
        return started;
    }

    private void send(long... leases) {
        for (long lease : leases) {
            stream.onNext(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
        }
    }

    @Test
    void aClientThatDoesNotReadIsAskedForNothingMore() {
        client.ready = false;
        send(1, 2);
        renewals.forEach(renewal -> renewal.complete(new Renewed(1, 1000)));
        stream.onCompleted();
        assertThat(client.requested).isEqualTo(KeepAliveStream.READ_AHEAD);
        assertThat(client.answered).isEmpty();
        assertThat(client.end).isEmpty();

        client.ready = true;
        client.onReady.run();
        assertThat(client.requested).isEqualTo(KeepAliveStream.READ_AHEAD + 2);
        assertThat(client.answered).containsExactly(1L, 2L);
        assertThat(client.end).contains(Status.OK);
    }

    @Test
    void aFailureEndsTheStreamAfterTheEarlierAnswers() {
        send(1, 2, 3);
        renewals.get(2).complete(new Renewed(1, 1000));
        renewals.get(1).completeExceptionally(Status.UNAVAILABLE.asRuntimeException());
        assertThat(client.end).isEmpty();

        renewals.get(0).complete(new Renewed(1, 1000));
        assertThat(client.answered).containsExactly(1L);
        assertThat(client.end).contains(Status.UNAVAILABLE);
    }

    @Test
    void theRevisionDoesNotFallIfARenewalOvertakesAnother() {
        send(1, 2);
        renewals.get(1).complete(new Renewed(4, 1000));
        renewals.get(0).complete(new Renewed(5, 1000));

        assertThat(client.answered).containsExactly(1L, 2L);
        assertThat(client.revisions).containsExactly(5L, 5L);
    }

    private static final class Client implements Calls.Stream<LeaseKeepAliveResponse> {
        final List<Long> answered = new ArrayList<>();
        final List<Long> revisions = new ArrayList<>();
        Optional<Status> end = Optional.empty();
        Runnable onReady = () -> {};
        boolean ready = true;
        int requested;

        @Override
        public void execute(Runnable step) {
            step.run();
        }

        @Override
        public void request(int messages) {
            requested += messages;
        }

        @Override
        public boolean isReady() {
            return ready;
        }

        @Override
        public void onReady(Runnable action) {
            onReady = action;
        }

        @Override
        public void send(LeaseKeepAliveResponse message) {
            answered.add(message.getID());
            revisions.add(message.getHeader().getRevision());
        }

        @Override
        public void end(Status status) {
            end = Optional.of(status);
        }

        @Override
        public Optional<Status> endStatus() {
            return end;
        }

        @Override
        public void onEnd(Runnable action) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void cleanUp(Runnable work) {
            throw new UnsupportedOperationException();
        }
    }
}
