package io.canvass.kv.server.tomcat;

import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.canvass.kv.api.TestServer;
import io.canvass.kv.api.Wire;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

@Tag("gate")
class LameDuckTest {
    /** The test ends the period itself, so that its requests may take any time. */
    private final TestServer server = TestServer.start(
            TestServer.SMALL, List.of(new LameDuck(Duration.ofHours(1))), "--spring.lifecycle.timeout-per-shutdown-phase=1h");

    @Test
    void aStoppingServerServesAndClosesConnectionsBeforeItRefusesNewOnes() throws IOException {
        Wire http = new Wire(server.port());
        try (Socket kept = http.connect()) {
            assertThat(ask(kept).header("connection")).isEmpty();
            CompletableFuture<Void> stopped = CompletableFuture.runAsync(server::stop);
            await("a new connection is ended with its answer").until(() -> {
                try (Socket fresh = http.connect()) {
                    return ask(fresh).header("connection").filter("close"::equals).isPresent();
                }
            });
            Wire.Reply last = ask(kept);
            assertThat(last.status()).isEqualTo(404);
            assertThat(last.header("connection")).contains("close");
            assertThat(kept.getInputStream().read()).as("what comes after the last answer").isEqualTo(-1);
            assertThat(stopped).isNotDone();
            Thread.getAllStackTraces().keySet().stream().filter(thread -> thread.getName().equals("lame-duck")).forEach(Thread::interrupt);
            stopped.join();
            assertThatThrownBy(http::connect).isInstanceOf(ConnectException.class);
        }
    }

    private static Wire.Reply ask(Socket socket) throws IOException {
        socket.getOutputStream()
                .write("GET /v1/kv/nothing HTTP/1.1\r\nHost: t\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        return Wire.Reply.read(socket.getInputStream(), "GET");
    }
}
