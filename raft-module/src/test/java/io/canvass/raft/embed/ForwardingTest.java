package io.canvass.raft.embed;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

import io.canvass.proto.raft.v1.ProposalsGrpc;
import io.canvass.proto.raft.v1.ProposeRequest;
import io.canvass.proto.raft.v1.ProposeResponse;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.core.RoleName;
import io.canvass.raft.transport.NodeChannels;
import io.canvass.raft.transport.PeerSecurity;
import io.canvass.raft.transport.Ports;
import io.canvass.raft.transport.ServicePort;
import io.grpc.BindableService;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class ForwardingTest {
    private final LeaderChanges changes = new LeaderChanges();
    private final AtomicLong patienceNanos = new AtomicLong(Long.MAX_VALUE);

    @Test
    void aCommandThatFoundNoConnectionWasNotApplied() throws InterruptedException {
        assertThat(send(Ports.next()).hasNotApplied()).isTrue();
    }

    @Test
    void aCommandThatArrivedBeforeTheCallFailedMayHaveBeenApplied() throws InterruptedException {
        ProposeResponse response = sendTo(new ProposalsGrpc.ProposalsImplBase() {
            @Override
            public void propose(ProposeRequest request, StreamObserver<ProposeResponse> answer) {
                answer.onError(Status.UNAVAILABLE.asException());
            }
        });

        assertThat(response.hasUnknown()).isTrue();
    }

    @Test
    void aCommandDoesNotWaitForAHungLeaderThatWasReplaced() throws InterruptedException {
        ProposeResponse response = sendTo(new ProposalsGrpc.ProposalsImplBase() {
            @Override
            public void propose(ProposeRequest request, StreamObserver<ProposeResponse> answer) {
                replace();
            }
        });

        assertThat(response.getUnknown()).contains("The leader was replaced");
    }

    @Test
    void aCommandThatIsStillConnectingToAReplacedLeaderWasNotApplied() throws IOException, InterruptedException {
        try (ServerSocket hung = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            replace();
            assertThat(send(hung.getLocalPort()).hasNotApplied()).isTrue();
        }
    }

    @Test
    void onlyAKnownLeaderEndsAWait() {
        CompletableFuture<?> change = changes.next();
        changes.roleChanged(RoleName.PROSPECTIVE, 7, ReplicaKey.NONE);
        assertThat(change).isNotDone();
        replace();
        assertThat(change).isDone();
        assertThat(changes.next()).isNotDone();
    }

    private void replace() {
        patienceNanos.set(0);
        changes.roleChanged(RoleName.FOLLOWER, 8, ReplicaKey.ofNode("other"));
    }

    @Test
    void aCommandOfAnotherClusterIsRefused() throws InterruptedException {
        assertThat(sendTo(ofNewCluster()).getNotApplied()).contains("belongs to cluster");
    }

    private static Forwarding ofNewCluster() {
        return new Forwarding(UUID.randomUUID(), new CompletableFuture<>());
    }

    private ProposeResponse sendTo(BindableService leader) throws InterruptedException {
        try (ServicePort port = new ServicePort("127.0.0.1", 0, PeerSecurity.plain(), List.of(leader))) {
            return send(port.port());
        }
    }

    private ProposeResponse send(int port) throws InterruptedException {
        ManagedChannel channel = NodeChannels.towards("127.0.0.1:" + port, PeerSecurity.plain().towardsAnyNode()).build();
        try {
            return ofNewCluster().send(channel, Bytes.ofUtf8("add"), CounterCluster.PATIENCE.toNanos(), changes, patienceNanos::get);
        } finally {
            channel.shutdownNow();
        }
    }
}
