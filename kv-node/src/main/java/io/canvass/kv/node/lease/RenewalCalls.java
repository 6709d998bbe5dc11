package io.canvass.kv.node.lease;

import java.time.Duration;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

import io.canvass.kv.node.replication.PeerAccess;
import io.canvass.kv.node.replication.Uuids;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.LeasesGrpc;
import io.canvass.proto.kv.v1.LeasesRenew;
import io.canvass.proto.kv.v1.RenewRequest;
import io.canvass.proto.kv.v1.RenewResponse;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.runtime.Leadership;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.SynchronizationContext;
import io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the leader's {@link LeaseService} to restart TTLs. It keeps one stream for each epoch, because a gRPC call for
 * each request would cost more than the rest of the renewal. A request that fails or is not sent counts as declined.
 *
 * <p>Thread-safe without a lock, because the peer port's thread would wait for a lock behind virtual threads.
 */
final class RenewalCalls implements LeaseRenewer.RemoteLeader {
    /** Limits the memory for requests to a paused leader. The requests to a leader that is only busy must fit. */
    private static final int MAX_OPEN_BYTES = 4 << 20;

    /** Estimated heap overhead per unanswered request. */
    private static final int OVERHEAD_BYTES = 1000;

    private static final Logger LOG = LoggerFactory.getLogger(RenewalCalls.class);
    private static final RenewResponse DECLINED = RenewResponse.getDefaultInstance();

    private final PeerAccess peers;
    /** The fields that all requests share. */
    private final RenewRequest caller;

    /** Runs a task at once, or leaves it to the thread that is running one. */
    private final Executor serial = new SynchronizationContext((_, bug) -> LOG.error("Renewing leases failed", bug));
    // Only the tasks of {@link #serial} use these fields.
    private long epoch;
    private @Nullable Connection current;

    RenewalCalls(PeerAccess peers, UUID clusterId, ReplicaKey self) {
        this.peers = peers;
        this.caller = RenewRequest.newBuilder()
                .setClusterId(Uuids.bytes(clusterId))
                .setNodeId(self.nodeId())
                .setDirectoryId(Uuids.bytes(self.directoryId()))
                .build();
    }

    @Override
    public CompletableFuture<RenewResponse> renew(Leadership leadership, Command command) {
        return send(leadership, command, 0);
    }

    /** Reports to the leader how long a new client connection has been waiting for this node. */
    void reportDoor(Leadership leadership, Duration waited) {
        Command none = Command.newBuilder().setLeasesRenew(LeasesRenew.getDefaultInstance()).build();
        CompletableFuture<?> _ = send(leadership, none, (int) Math.min(waited.toMillis(), Integer.MAX_VALUE));
    }

    private CompletableFuture<RenewResponse> send(Leadership leadership, Command command, int doorWaitMillis) {
        RenewRequest request = caller.toBuilder()
                .setEpoch(leadership.epoch())
                .setCommand(command.toByteString())
                .setDoorWaitMillis(doorWaitMillis)
                .build();
        CompletableFuture<RenewResponse> answer = new CompletableFuture<>();
        int bytes = OVERHEAD_BYTES + command.getSerializedSize();
        serial.execute(() -> {
            Connection connection = connectionTo(leadership);
            if (connection == null || connection.openBytes.get() + bytes > MAX_OPEN_BYTES) {
                answer.complete(DECLINED);
            } else {
                connection.openBytes.addAndGet(bytes);
                connection.unanswered.add(new Open(answer, bytes));
                connection.requests.onNext(request);
            }
        });
        return answer;
    }

    private @Nullable Connection connectionTo(Leadership leadership) {
        if (leadership.epoch() < epoch) {
            return null;
        }
        if (current != null && leadership.epoch() > epoch) {
            current.requests.onError(Status.CANCELLED.withDescription("The leader has changed").asException());
            current = null;
        }
        epoch = leadership.epoch();
        if (current == null) {
            try {
                current = new Connection(peers.channelTo(leadership.leader().nodeId()));
            } catch (IllegalArgumentException _) {
                // The leader is not a known member.
            }
        }
        return current;
    }

    private record Open(CompletableFuture<RenewResponse> answer, int bytes) {}

    /** One gRPC stream. Answers have no ID, so nothing but an answer or the stream's end may remove a request. */
    private final class Connection implements StreamObserver<RenewResponse> {
        private final Queue<Open> unanswered = new ConcurrentLinkedQueue<>();
        private final AtomicInteger openBytes = new AtomicInteger();
        private final StreamObserver<RenewRequest> requests;

        Connection(Channel leader) {
            requests = LeasesGrpc.newStub(leader).extendEach(this);
        }

        @Override
        public void onNext(RenewResponse response) {
            Open oldest = unanswered.remove();
            openBytes.addAndGet(-oldest.bytes());
            oldest.answer().complete(response);
        }

        @Override
        public void onError(Throwable failure) {
            ended();
        }

        @Override
        public void onCompleted() {
            ended();
        }

        private void ended() {
            serial.execute(() -> {
                if (equals(current)) {
                    current = null;
                }
                while (!unanswered.isEmpty()) {
                    unanswered.remove().answer().complete(DECLINED);
                }
            });
        }
    }
}
