package io.canvass.kv.tools;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

import com.sun.net.httpserver.HttpServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

@ExtendWith(OutputCaptureExtension.class)
class ProbeTest {
    private static final int PATIENCE_MILLIS = 60_000;

    @ParameterizedTest
    @CsvSource({"200, true", "204, true", "302, false", "404, false", "503, false"})
    void onlyASuccessStatusIsHealthy(int status, boolean good, CapturedOutput output) throws IOException {
        byte[] body = "{\"status\":\"SAID\"}".getBytes(StandardCharsets.UTF_8);
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/readyz", exchange -> {
            // The probe would succeed if it followed this redirect.
            exchange.getResponseHeaders().set("Location", "/");
            exchange.sendResponseHeaders(status, status == 204 ? -1 : body.length);
            if (status != 204) {
                exchange.getResponseBody().write(body);
            }
            exchange.close();
        });
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        server.start();
        try {
            assertThat(Probe.ask("http://127.0.0.1:" + server.getAddress().getPort() + "/readyz", PATIENCE_MILLIS)).isEqualTo(good);
        } finally {
            server.stop(0);
        }
        assertThat(output).contains(" answers " + status + " " + (status == 204 ? "" : "{\"status\":\"SAID\"}"));
    }

    @Test
    void anUnreachableNodeIsUnhealthy(CapturedOutput output) throws IOException {
        int port;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        assertThat(Probe.ask("http://127.0.0.1:" + port + "/readyz", PATIENCE_MILLIS)).isFalse();
        assertThat(output).contains("did not respond: java.net.ConnectException");
    }

    @Test
    void anInvalidUrlFailsWithoutAStackTrace(CapturedOutput output) {
        assertThat(Probe.ask("readyz", PATIENCE_MILLIS)).isFalse();
        assertThat(output).contains("readyz did not respond: ").doesNotContain("\tat ");
    }

    @Test
    void theDefaultUrlFollowsTheNodesSettings(@TempDir Path folder) throws IOException {
        assertThat(Probe.ownReadiness(Map.of())).isEqualTo("http://127.0.0.1:8080/readyz");
        assertThat(Probe.ownReadiness(Map.of("SERVER_PORT", "8090"))).isEqualTo("http://127.0.0.1:8090/readyz");
        assertThat(Probe.ownReadiness(Map.of("SERVER_ADDRESS", "0.0.0.0"))).isEqualTo("http://127.0.0.1:8080/readyz");
        assertThat(Probe.ownReadiness(Map.of("SERVER_ADDRESS", "10.0.0.7"))).isEqualTo("http://10.0.0.7:8080/readyz");
        assertThat(Probe.ownReadiness(Map.of("SERVER_ADDRESS", "fd00::7"))).isEqualTo("http://[fd00::7]:8080/readyz");
        Path written = folder.resolve("port");
        Map<String, String> environment = Map.of("SERVER_PORT", "8090", "PORTFILE", written.toString());
        assertThat(Probe.ownReadiness(environment)).isEqualTo("http://127.0.0.1:8090/readyz");
        Files.writeString(written, "8443");
        assertThat(Probe.ownReadiness(environment)).as("the port is set elsewhere").isEqualTo("http://127.0.0.1:8443/readyz");
    }
}
