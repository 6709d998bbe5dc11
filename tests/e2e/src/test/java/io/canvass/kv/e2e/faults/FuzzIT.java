package io.canvass.kv.e2e.faults;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Random;

import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.fuzz.EtcdFuzz;
import io.canvass.kv.fuzz.HttpFuzz;
import io.canvass.kv.fuzz.NodeLog;
import io.canvass.kv.fuzz.PeerFuzz;
import io.canvass.raft.transport.Ports;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

import static org.assertj.core.api.Assertions.assertThat;

/** Fuzzes the HTTP, peer and etcd ports of a real node. {@code scripts/fuzz} runs the same checks for longer. */
@Timeout(300)
@Tag("long")
class FuzzIT {
    private static final long SEED = Long.getLong("canvass.fuzz.seed", 1);
    private static final int PEER_CONNECTIONS = 150;
    private static final int HTTP_CONNECTIONS = 300;
    private static final int ETCD_CONNECTIONS = 2000;

    private final int etcdPort = Ports.next();

    @RegisterExtension
    private final LocalCluster cluster = LocalCluster.of(1, "--kv.etcd.port=" + etcdPort);

    @Test
    void randomPeerTrafficChangesNothing() throws IOException {
        LocalNode node = cluster.awaitLeader();
        PeerFuzz fuzz = new PeerFuzz(node.settings().voters().getFirst().peerPort(), node.settings().httpPort());
        Random numbers = new Random(SEED);
        for (int i = 0; i < PEER_CONNECTIONS; i++) {
            assertThat(fuzz.next(numbers.nextLong())).as("After connection %d of seed %d", i, SEED).isEmpty();
        }
        assertThat(fuzz.look()).isEmpty();
        assertThat(fuzz.refused()).as("counted refusals").isPositive();
        assertIsFine(node);
    }

    @Test
    void randomRequestsGetDocumentedAnswers() throws IOException {
        LocalNode node = cluster.awaitLeader();
        HttpFuzz fuzz = new HttpFuzz(node.settings().httpPort());
        Random numbers = new Random(SEED);
        for (int i = 0; i < HTTP_CONNECTIONS; i++) {
            long number = numbers.nextLong();
            Optional<String> fault = fuzz.next(number);
            assertThat(fault).as("Connection %d of seed %d, number %d", i, SEED, number).isEmpty();
        }
        assertIsFine(node);
    }

    @Test
    void randomEtcdTrafficGetsEtcdsAnswers() throws IOException {
        LocalNode node = cluster.awaitLeader();
        EtcdFuzz fuzz = new EtcdFuzz(etcdPort);
        Random numbers = new Random(SEED);

        for (int i = 0; i < ETCD_CONNECTIONS; i++) {
            long number = numbers.nextLong();
            assertThat(fuzz.next(number)).as("Connection %d of seed %d, number %d", i, SEED, number).isEmpty();
        }

        assertIsFine(node);
    }

    @Test
    void aMalformedQueryIsAClientError() {
        LocalNode node = cluster.awaitLeader();
        for (String path : List.of("/readyz", "/actuator/health", "/actuator/prometheus", "/actuator/info")) {
            assertThat(node.http().get(node.url() + path + "?a=%ff").status()).as(path).isEqualTo(400);
        }
        assertIsFine(node);
    }

    private static void assertIsFine(LocalNode node) {
        assertThat(node.isReady()).isTrue();
        assertThat(node.http().put(node.url() + "/v1/kv/after", "fine").isSuccess()).isTrue();
        assertThat(NodeLog.complaints(node.log())).as("unexpected log lines").isEmpty();
    }
}
