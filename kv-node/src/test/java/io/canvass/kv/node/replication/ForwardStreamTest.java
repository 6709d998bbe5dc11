package io.canvass.kv.node.replication;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;

import io.canvass.kv.node.support.logging.RequestScope;
import io.canvass.proto.kv.v1.ForwardGrpc;
import io.canvass.proto.kv.v1.WriteRequest;
import io.canvass.proto.kv.v1.WriteResponse;
import io.canvass.raft.core.Bytes;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The peer accepts the stream but reads nothing, like a paused process, until a test lets it. */
@Timeout(120)
class ForwardStreamTest {
    private static final Bytes LARGE = Bytes.wrap(new byte[512 << 10]);
    /** Enough to overflow the flow control window and gRPC's buffer. */
    private static final int CALLS = 16;

    private final LoopbackPeers peers = new LoopbackPeers();
    private final ManualDelays delays = new ManualDelays();
    private final BlockingQueue<WriteRequest> received = new LinkedBlockingQueue<>();
    private final CompletableFuture<ServerCallStreamObserver<WriteResponse>> peer = new CompletableFuture<>();
    private ForwardClient client =
            new ForwardClient(peers, Statuses.CLUSTER, new ForwardClient.Bounds(CALLS, 1 << 30), delays);

    ForwardStreamTest() {
        peers.serve("kv-0", new PausedService());
    }

    @AfterEach
    void close() {
        client.close();
        peers.close();
    }

    @Test
    void aRequestThatStaysQueuedEndsAsNotSent() {
        List<ForwardCall> calls = sendAll();
        delays.pass(Duration.ofNanos(ForwardStream.MAX_WAIT_NANOS));
        // A thread of gRPC may be running the stream's tasks, and then runs this one too.
        await().until(() -> calls.getLast().result().isDone());
        assertThat(calls.getLast().result()).isCompletedWithValueMatching(PeerReply.NotSent.class::isInstance);
        assertThat(calls.getFirst().result()).as("it may have been sent").isNotDone();
    }

    @Test
    void aQueuedRequestKeepsItsPlaceWhileThePeerAnswers() throws InterruptedException {
        List<ForwardCall> calls = sendAll();
        for (ForwardCall call : calls) {
            delays.pass(Duration.ofNanos(ForwardStream.MAX_WAIT_NANOS / 2));
            peer.join().request(1);
            peer.join().onNext(WriteResponse.newBuilder().setId(received.take().getId()).build());
            assertThat(call.result().join()).isInstanceOf(PeerReply.Answered.class);
            assertThat(calls).noneMatch(
                    other -> other.result().isDone() && other.result().join() instanceof PeerReply.NotSent);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 1000, 16 << 10})
    void aSmallWritePassesLargeOnesExceptThoseOfItsOwnRequest(int bytes) throws InterruptedException {
        List<ForwardCall> calls = queue(1, bytes);

        List<Long> order = readAll(calls);

        assertThat(order.indexOf(calls.getLast().id())).isLessThan(order.indexOf(calls.get(CALLS - 1).id()));
        assertThat(order.getLast()).as("the small write of the batch").isEqualTo(calls.get(CALLS).id());
    }

    @Test
    void manySmallWritesDoNotKeepLargeOnesWaiting() throws InterruptedException {
        int smallPerLarge = 32;
        List<ForwardCall> calls = queue(CALLS * smallPerLarge * 2, LARGE.size() / smallPerLarge);

        List<Long> order = readAll(calls);

        assertThat(order.indexOf(calls.get(CALLS - 1).id())).isLessThan(CALLS * (smallPerLarge + 1));
    }

    /** Queues the large writes of a batch and its small one, and then the small writes of others. */
    private List<ForwardCall> queue(int small, int smallBytes) {
        ForwardClient.Bounds bounds = new ForwardClient.Bounds(CALLS + 1 + small, 1 << 30);
        client = new ForwardClient(peers, Statuses.CLUSTER, bounds, delays);
        List<ForwardCall> calls = new ArrayList<>();
        try (RequestScope _ = RequestScope.open("batch")) {
            for (int i = 0; i < CALLS; i++) {
                calls.add(client.send("kv-0", LARGE, Long.MAX_VALUE));
            }
            calls.add(client.send("kv-0", Bytes.wrap(new byte[smallBytes]), Long.MAX_VALUE));
        }
        for (int i = 0; i < small; i++) {
            calls.add(client.send("kv-0", Bytes.wrap(new byte[smallBytes]), Long.MAX_VALUE));
        }
        awaitQueued();
        return calls;
    }

    /** Returns the IDs in the order in which the peer gets them. */
    private List<Long> readAll(List<ForwardCall> calls) throws InterruptedException {
        peer.join().request(calls.size());
        List<Long> order = new ArrayList<>();
        while (order.size() < calls.size()) {
            order.add(received.take().getId());
        }
        return order;
    }

    @Test
    void aBrokenStreamEndsQueuedRequestsAsNotSentAndOthersAsLost() throws InterruptedException {
        List<ForwardCall> calls = sendAll();
        peers.kill("kv-0");
        await().until(() -> calls.stream().allMatch(call -> call.result().isDone()));
        assertThat(calls.getFirst().result().resultNow()).isInstanceOf(PeerReply.Lost.class);
        assertThat(calls.getLast().result().resultNow()).isInstanceOf(PeerReply.NotSent.class);
    }

    @Test
    void withdrawingACallReportsWhetherItWasSent() {
        List<ForwardCall> calls = sendAll();
        assertThat(calls.getLast().withdraw()).isTrue();
        assertThat(calls.getFirst().withdraw()).isFalse();
    }

    @Test
    void closingEndsEveryCall() {
        List<ForwardCall> calls = sendAll();
        client.close();
        await().until(() -> calls.stream().allMatch(call -> call.result().isDone()));
    }

    /** Returns when all requests are queued, and the first has been sent. */
    private List<ForwardCall> sendAll() {
        List<ForwardCall> calls = new ArrayList<>();
        for (int i = 0; i < CALLS; i++) {
            calls.add(client.send("kv-0", LARGE, Long.MAX_VALUE));
        }
        awaitQueued();
        return calls;
    }

    private void awaitQueued() {
        // Calls are admitted in order, and this one exceeds the limit.
        ForwardCall refused = client.send("kv-0", LARGE, Long.MAX_VALUE);
        await().until(() -> refused.result().isDone() && client.sentTo("kv-0") > 0);
    }

    private final class PausedService extends ForwardGrpc.ForwardImplBase {
        @Override
        public StreamObserver<WriteRequest> write(StreamObserver<WriteResponse> responses) {
            ((ServerCallStreamObserver<WriteResponse>) responses).disableAutoRequest();
            peer.complete((ServerCallStreamObserver<WriteResponse>) responses);
            return new StreamObserver<>() {
                @Override
                public void onNext(WriteRequest request) {
                    received.add(request);
                }

                @Override
                public void onError(Throwable failure) {
                    // The stream was killed.
                }

                @Override
                public void onCompleted() {
                    // The stream was closed.
                }
            };
        }
    }
}
