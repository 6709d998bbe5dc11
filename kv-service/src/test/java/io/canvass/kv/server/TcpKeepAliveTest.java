package io.canvass.kv.server;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import io.canvass.kv.api.TestServer;
import io.canvass.kv.etcd.EtcdNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Asks the kernel when it will probe a quiet client. A firewall forgets a connection that stays silent, but this test
 * has no firewall.
 */
@EnabledOnOs(OS.LINUX)
@Tag("full")
class TcpKeepAliveTest {
    private static final String KEEPALIVE_TIMER = "02:";
    private static final Duration LIMIT = Duration.ofSeconds(20);
    private static final int MILLIS_PER_TICK = 10;

    @Test
    void theHttpAndManagementPortsProbeWithinThirtySeconds() throws IOException {
        TestServer server = TestServer.start(TestServer.SMALL, "--management.server.port=0");
        try {
            assertProbesSoon(server.port());
            assertProbesSoon(server.managementPort());
        } finally {
            server.stop();
        }
    }

    @Test
    void theEtcdPortProbesWithinThirtySeconds() throws IOException {
        assertProbesSoon(EtcdNode.shared().etcdPort());
    }

    private static void assertProbesSoon(int port) throws IOException {
        try (Socket client = new Socket(InetAddress.getLoopbackAddress(), port)) {
            await().atMost(LIMIT).untilAsserted(() -> assertThat(nextProbe(port, client.getLocalPort()))
                    .hasValueSatisfying(left -> assertThat(left).isLessThanOrEqualTo(Duration.ofSeconds(30))));
        }
    }

    /** The columns are described in the kernel's Documentation/networking/proc_net_tcp.rst. */
    private static Optional<Duration> nextProbe(int serverPort, int clientPort) throws IOException {
        return Stream.concat(sockets("tcp").stream(), sockets("tcp6").stream())
                .map(line -> line.strip().split(" +", -1))
                .filter(row -> row[1].endsWith(":%04X".formatted(serverPort)))
                .filter(row -> row[2].endsWith(":%04X".formatted(clientPort)) && row[5].startsWith(KEEPALIVE_TIMER))
                .map(row -> Long.parseLong(row[5].substring(KEEPALIVE_TIMER.length()), 16))
                .map(ticks -> Duration.ofMillis(ticks * MILLIS_PER_TICK))
                .findFirst();
    }

    private static List<String> sockets(String protocol) throws IOException {
        Path table = Path.of("/proc/net", protocol);
        return Files.exists(table) ? Files.readAllLines(table) : List.of();
    }
}
