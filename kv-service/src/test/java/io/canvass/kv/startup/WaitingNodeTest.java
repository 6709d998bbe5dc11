package io.canvass.kv.startup;

import java.time.Duration;
import java.util.concurrent.FutureTask;

import io.canvass.kv.api.Wire;
import io.canvass.kv.etcd.EtcdNode;
import io.canvass.raft.transport.Ports;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@Tag("full")
@Timeout(300)
@ExtendWith(OutputCaptureExtension.class)
class WaitingNodeTest {
    @Test
    void aNewNodeAnswersOnItsManagementPortAndWarnsOfTheEmptyCluster(CapturedOutput log) throws Exception {
        int port = Ports.next();
        int firstPeer = Ports.next();
        int secondPeer = Ports.next();
        String voters = "kv.cluster.voters=kv-1@127.0.0.1:" + firstPeer + ",kv-2@127.0.0.1:" + secondPeer;
        FutureTask<EtcdNode> first = new FutureTask<>(() -> EtcdNode.start(voters, "kv.peer.port=" + firstPeer,
                "management.server.port=" + port, "management.server.address=127.0.0.1",
                "management.server.base-path=/ops"));
        Thread.ofPlatform().start(first);
        Wire management = new Wire(port);
        try {
            await().atMost(Duration.ofMinutes(2)).ignoreExceptions()
                    .until(() -> management.get("/ops/actuator/health/liveness").status() == 200);
            assertThat(management.get("/ops/actuator/health/readiness").status()).isEqualTo(503);

            try (EtcdNode _ = EtcdNode.start(voters, "kv.peer.port=" + secondPeer, "kv.node.id=kv-2");
                    EtcdNode _ = first.get()) {
                await().atMost(Duration.ofMinutes(2))
                        .until(() -> management.get("/ops/actuator/health/readiness").status() == 200);
                assertThat(log).containsPattern("WARN .*This cluster starts empty");
            }
        } finally {
            first.cancel(true);
        }
    }
}
