package io.canvass.kv.startup;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;

import io.canvass.kv.CanvassApplication;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

@Tag("full")
class TakenHttpPortTest {
    @TempDir
    private Path folder;

    /** Tomcat binds last. Without an early check, the node would first form a cluster and write to its log. */
    @ParameterizedTest
    @ValueSource(strings = {"server.port", "management.server.port"})
    void aNodeWhoseHttpPortIsTakenWritesNothing(String property) throws Exception {
        Path data = folder.resolve("data");
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            int port = other.getLocalPort();
            assertThatThrownBy(() -> SpringApplication.run(
                                    CanvassApplication.class,
                                    "--kv.peer.port=0", "--kv.data-dir=" + data, "--management.server.address=127.0.0.1",
                                    "--" + property + "=" + port,
                                    property.equals("server.port") ? "--management.server.port=" : "--server.port=0")
                            .close())
                    .rootCause()
                    .hasMessageStartingWith(property + " is \"" + port + "\", but this node cannot listen on 127.0.0.1, port " + port);
        }
        assertThat(data.resolve("raft")).doesNotExist();
    }
}
