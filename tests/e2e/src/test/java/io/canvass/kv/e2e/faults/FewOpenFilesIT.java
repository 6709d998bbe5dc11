package io.canvass.kv.e2e.faults;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

import io.canvass.kv.api.Wire;
import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.raft.transport.Ports;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

import static org.assertj.core.api.Assertions.assertThat;

/** A node with a low limit on open files, and more idle connections than that on each of its ports. */
@Timeout(300)
@Tag("full")
class FewOpenFilesIT {
    private static final int OPEN_FILES = 1024;
    private static final int CONNECTIONS = 1100;
    /** Enough for both stores to open new files. */
    private static final int MEBIBYTES = 40;

    private final int managementPort = Ports.next();
    private final List<Socket> idle = new ArrayList<>();

    @RegisterExtension
    private final LocalCluster cluster =
            LocalCluster.notStarted(1, "--management.server.port=" + managementPort, "--management.server.address=127.0.0.1");

    @AfterEach
    void hangUp() throws IOException {
        for (Socket socket : idle) {
            socket.close();
        }
    }

    @Test
    void idleClientsLeaveStorageItsDescriptors() throws IOException {
        LocalNode node = cluster.nodes().getFirst();
        node.limitOpenFiles(OPEN_FILES);
        node.start();
        node.awaitReady();
        for (int port : List.of(node.settings().httpPort(), managementPort, node.settings().voters().getFirst().peerPort())) {
            for (int i = 0; i < CONNECTIONS; i++) {
                idle.add(new Socket(InetAddress.getLoopbackAddress(), port));
            }
        }

        Wire http = new Wire(node.settings().httpPort());
        Random random = new Random(1);
        byte[] value = new byte[1 << 20];
        for (int i = 0; i < MEBIBYTES; i++) {
            random.nextBytes(value);
            assertThat(http.call("PUT", "/v1/kv/" + i, value).status()).as("write %d", i).isEqualTo(201);
        }
        assertThat(http.get("/readyz").status()).isEqualTo(200);
        assertThat(new Wire(managementPort).get("/actuator/health").status()).isEqualTo(200);
        assertThat(node.log())
                .doesNotContain("Too many open files")
                .contains("server.tomcat.max-connections from 12000 to ", "raise the limit on open files");
    }
}
