package io.canvass.raft.runtime;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.canvass.raft.core.Lane;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.transport.GrpcTransport;
import io.canvass.raft.transport.PatientTransports;
import io.canvass.raft.transport.Ports;
import io.canvass.raft.transport.Transport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A node is refused because another process runs on a copy of its data directory. */
@Timeout(180)
class RefusedCopyTest {
    @TempDir
    Path directory;

    @Test
    void refusedNodeHaltsAndNotifiesTheApplication() throws Exception {
        try (LocalGroup group = new LocalGroup(directory, 2)) {
            group.startAll();
            ReplicaKey key = group.key("n1");
            group.stop("n1");
            try (GrpcTransport other = GrpcTransport.open(
                    PatientTransports.config(group.clusterId(), key, "127.0.0.1", Ports.next()))) {
                other.start(new Ignoring(), 100);
                other.connect(group.configuration());
                await().atMost(LocalGroup.PATIENCE).until(() -> {
                    Transport.PeerConnection peer = other.peers().get("n2");
                    return peer != null && peer.connected();
                });
                CompletableFuture<String> told = new CompletableFuture<>();
                RaftNode<Integer> refused = group.start("n1", new RaftListener() {
                    @Override
                    public void directoryCopied(String why) {
                        told.complete(why);
                    }
                });

                assertThat(told.get(LocalGroup.PATIENCE.toSeconds(), TimeUnit.SECONDS)).contains("n2 refused this process");
                await().atMost(LocalGroup.PATIENCE).until(() -> refused.status().halted().isPresent());
            }
        }
    }

    private static final class Ignoring implements Transport.Listener {
        @Override
        public void received(Transport.Inbound inbound) {
            inbound.release();
        }

        @Override
        public void peerLost(ReplicaKey peer, Lane lane) {}
    }
}
