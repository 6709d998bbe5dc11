package io.canvass.kv.server;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;

import io.canvass.kv.api.ApiTest;
import io.canvass.kv.api.TestServer;
import io.canvass.kv.api.Wire;
import io.canvass.kv.http.request.BodyTime;
import io.canvass.kv.node.config.Capacity;
import io.canvass.kv.node.config.Resources;
import io.canvass.kv.node.support.tasks.ClientClock;
import io.canvass.kv.server.tomcat.HeaderTimeouts;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import jakarta.servlet.ServletContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.awaitility.Awaitility.await;

/** Clients that send nothing, or that send endlessly with pauses too short to time out. */
@Timeout(120)
@ExtendWith(OutputCaptureExtension.class)
@Tag("full")
class SlowClientsTest {
    private static final int BETWEEN_BYTES_MILLIS = 50;
    private static final int PATIENCE_MILLIS = 60_000;

    /** The request line and headers of a batch. */
    private static final String BATCH = """
            POST /v1/batch HTTP/1.1
            Host: t
            Content-Type: application/x-ndjson
            Transfer-Encoding: chunked
            Connection: close

            """.replace("\n", "\r\n");

    private static final SimpleMeterRegistry BODY_METERS = new SimpleMeterRegistry();
    private static final SimpleMeterRegistry HEAD_METERS = new SimpleMeterRegistry();

    private static HeaderTimeouts heads;
    private static TestServer limitsBodies;
    private static TestServer limitsHeads;

    private final double refusedBefore = refusals(BODY_METERS, "kv.request.body-timeout");
    private final double endedBefore = refusals(HEAD_METERS, "kv.request.head-timeout");
    private TestServer server;
    private Wire http = new Wire(0);

    @BeforeAll
    static void start() {
        heads = new HeaderTimeouts(Duration.ofSeconds(1), HEAD_METERS);
        heads.start();
        limitsBodies = TestServer.start(TestServer.SMALL, List.of(BODY_METERS));
        limitsHeads = TestServer.start(TestServer.SMALL, List.of(heads), "--server.tomcat.connection-timeout=1h");
    }

    @AfterAll
    static void stop() {
        heads.close();
        limitsBodies.stop();
        limitsHeads.stop();
    }

    @BeforeEach
    void begin() {
        use(limitsBodies);
    }

    private void use(TestServer chosen) {
        server = chosen;
        server.store().reset();
        http = new Wire(server.port());
    }

    /** A connection that outlived its test could be counted in the next one. */
    @AfterEach
    void end() {
        if (server.equals(limitsBodies) || server.equals(limitsHeads)) {
            await().until(() -> server.bean(MeterRegistry.class).get("kv.http.connections").gauge().value() == 0);
        } else {
            server.stop();
        }
    }

    @Test
    void thePortsClockRestsOnlyWhileThereIsNoConnection() throws IOException {
        ClientClock clock = server.endpoint().clock();
        long hourNanos = Duration.ofHours(1).toNanos();
        Callable<Boolean> countsAPause = () -> clock.at(System.nanoTime() + hourNanos) - clock.nanos() > hourNanos / 2;

        await().until(countsAPause);
        try (Socket _ = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            await().until(() -> !countsAPause.call());
        }
        await().until(countsAPause);
    }

    /** The sleeps are the client's pauses. Tomcat looks for timeouts once a second. */
    @Test
    void theIdleTimeOfAConnectionDoesNotCountAgainstItsNextBody() throws IOException, InterruptedException {
        use(TestServer.start(TestServer.SMALL, "--server.tomcat.connection-timeout=10s"));
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            socket.setSoTimeout(PATIENCE_MILLIS);
            BufferedReader in =
                    new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
            OutputStream out = socket.getOutputStream();
            out.write("HEAD /v1/kv/k HTTP/1.1\r\nHost: t\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            assertThat(in.lines().takeWhile(line -> !line.isEmpty()).toList()).first().asString().contains("404");
            Thread.sleep(11_000);
            out.write("PUT /v1/kv/k HTTP/1.1\r\nHost: t\r\nContent-Length: 1\r\n\r\n"
                    .getBytes(StandardCharsets.US_ASCII));
            Thread.sleep(2500);
            out.write('v');

            assertThat(in.readLine()).contains("201");
        }
    }

    private static double refusals(MeterRegistry meters, String limit) {
        return meters.counter("kv.limit.refusals", "limit", limit).count();
    }

    private static void send(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
    }

    /** Waits briefly, and returns whether the server has closed the connection. */
    private static boolean isOver(Socket socket) throws IOException {
        socket.setSoTimeout(BETWEEN_BYTES_MILLIS);
        try {
            return socket.getInputStream().read() < 0;
        } catch (SocketTimeoutException _) {
            return false;
        } catch (SocketException _) {
            return true;
        }
    }

    private void serveBodiesWithin(Duration limit) {
        BodyTime.bound(limitsBodies.bean(ServletContext.class), limit);
    }

    private static boolean hungUp(Socket socket) throws IOException {
        try {
            return socket.getInputStream().read() < 0;
        } catch (SocketTimeoutException _) {
            return false;
        } catch (SocketException _) {
            return true;
        }
    }

    private double refused() {
        return refusals(BODY_METERS, "kv.request.body-timeout") - refusedBefore;
    }

    /** Sends pieces of a body until the connection closes, and returns the response. */
    private static Wire.Reply answerTo(Socket socket, String head, String piece) throws IOException {
        send(socket, head);
        Thread.ofVirtual().start(() -> {
            try {
                while (true) {
                    send(socket, piece);
                    LockSupport.parkNanos(Duration.ofMillis(BETWEEN_BYTES_MILLIS).toNanos());
                }
            } catch (IOException _) {
                // The server closed the connection, or the response has been read.
            }
        });
        socket.setSoTimeout(PATIENCE_MILLIS);
        return Wire.Reply.read(socket.getInputStream(), "POST");
    }

    @Test
    void aTricklingBodyIs408AndNamesTheSetting() throws IOException {
        serveBodiesWithin(Duration.ofSeconds(1));
        try (Socket slow = http.connect()) {
            Wire.Reply reply =
                    answerTo(slow, "PUT /v1/kv/slow HTTP/1.1\r\nHost: t\r\nContent-Length: 60000\r\n\r\n", "x");
            ApiTest.assertProblem(reply, 408, "request-timeout");
            assertThat(reply.json().path("property").asString()).isEqualTo("kv.request.body-timeout");
            assertThat(reply.json().path("limit").asString()).isEqualTo("1s");
            assertThat(hungUp(slow)).as("what is left is not waited for").isTrue();
        }
        assertThat(server.store().contents()).isEmpty();
        assertThat(refused()).isEqualTo(1);
    }

    /** Tomcat alone would keep reading for as long as bytes arrive. */
    @Test
    void theBodyOfARejectedRequestIsDrainedForALimitedTime() throws IOException {
        serveBodiesWithin(Duration.ofSeconds(1));
        try (Socket slow = http.connect()) {
            Wire.Reply reply =
                    answerTo(slow, "PUT /v1/kv/a?x=1 HTTP/1.1\r\nHost: t\r\nContent-Length: 60000\r\n\r\n", "x");
            ApiTest.assertProblem(reply, 400, "invalid-request");
            assertThat(hungUp(slow)).isTrue();
        }
        try (Socket prompt = http.connect()) {
            prompt.setSoTimeout(PATIENCE_MILLIS);
            for (int round = 0; round < 2; round++) {
                send(prompt, "PUT /v1/none HTTP/1.1\r\nHost: t\r\nContent-Length: 60000\r\n\r\n" + "x".repeat(60_000));
                assertThat(Wire.Reply.read(prompt.getInputStream(), "PUT").status()).isEqualTo(404);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"PUT /../a HTTP/1.1", "PUT /v1/kv/a HTTP/3.1", "PUT /v1/kv/a%2 HTTP/1.1", "PUT a:b HTTP/1.1"})
    void theBodyIsAlsoDrainedWhenTomcatRejectsTheHeaders(String first, CapturedOutput log) throws IOException {
        serveBodiesWithin(Duration.ofSeconds(1));
        for (String length : List.of("5", "60000")) {
            Wire.Reply reply = http.raw(first + "\r\nHost: t\r\nContent-Length: " + length + "\r\n\r\nabcde");
            assertThat(reply.status()).isIn(400, 404, 505);
            assertThat(reply.text()).contains("\"type\":\"/problems/");
        }
        assertThat(log.getAll()).doesNotContain("Error processing request");
    }

    /** Blank lines do not restart the timeout. */
    @ParameterizedTest
    @ValueSource(strings = {"1\r\nx\r\n", "1\r\n\n\r\n"})
    void anEndlessBatchLineIs408AndEarlierLinesStayApplied(String piece) throws IOException {
        serveBodiesWithin(Duration.ofSeconds(1));
        String line = """
                {"put":{"key":"first","value":"1"}}
                """;
        try (Socket slow = http.connect()) {
            Wire.Reply reply = answerTo(slow, BATCH + Integer.toHexString(line.length()) + "\r\n" + line + "\r\n", piece);
            assertThat(reply.status()).isEqualTo(200);
            assertThat(reply.text().lines().toList()).hasSize(2).first().asString().contains("\"status\":201");
            assertThat(reply.text()).contains("kv.request.body-timeout").contains("/problems/request-timeout");
        }
        assertThat(server.store().contents()).containsOnlyKeys("first");
        assertThat(refused()).isEqualTo(1);
    }

    @Test
    void theTimeoutOfABatchAppliesToEachLine() throws IOException {
        serveBodiesWithin(Duration.ofSeconds(6));
        long endNanos = System.nanoTime() + Duration.ofSeconds(7).toNanos();
        String line = """
                {"put":{"key":"a","value":"1"}}
                """;
        int lines = 0;
        try (Socket patient = http.connect()) {
            send(patient, BATCH);
            while (System.nanoTime() < endNanos) {
                send(patient, Integer.toHexString(line.length()) + "\r\n" + line + "\r\n");
                lines++;
                LockSupport.parkNanos(Duration.ofMillis(BETWEEN_BYTES_MILLIS).toNanos());
            }
            send(patient, "0\r\n\r\n");
            patient.setSoTimeout(PATIENCE_MILLIS);
            assertThat(Wire.Reply.read(patient.getInputStream(), "POST").text().lines()).hasSize(lines);
        }
    }

    private double ended() {
        return refusals(HEAD_METERS, "kv.request.head-timeout") - endedBefore;
    }

    @Test
    void tricklingHeadersCloseTheConnectionAndDoNotBlockOthers() throws IOException {
        use(limitsHeads);
        try (Socket slow = http.connect()) {
            send(slow, "GET /livez HTTP/1.1\r\nHost: t\r\nX-Slow: ");
            boolean over = false;
            while (!over) {
                assertThat(http.put("/v1/kv/a", "green").status()).isIn(200, 201);
                try {
                    send(slow, "x");
                } catch (SocketException _) {
                    over = true;
                }
                over = over || isOver(slow);
            }
        }
        await().until(() -> ended() == 1);
    }

    /** The timeout of a connection's second request starts at that request's first byte. */
    @Test
    void theHeaderTimeoutSparesConnectionsThatAreNotSendingHeaders() throws IOException {
        use(limitsHeads);
        try (Socket watching = http.connect(); Socket kept = http.connect(); Socket slow = http.connect()) {
            send(watching, "GET /v1/watch?prefix= HTTP/1.1\r\nHost: t\r\n\r\n");
            BufferedReader events =
                    new BufferedReader(new InputStreamReader(watching.getInputStream(), StandardCharsets.UTF_8));
            assertThat(events.readLine()).contains(" 200 ");
            send(kept, "GET /v1/kv/none HTTP/1.1\r\nHost: t\r\n\r\n");
            assertThat(Wire.Reply.read(kept.getInputStream(), "GET").status()).isEqualTo(404);
            send(slow, "GET /v1/kv/none HTTP/1.1\r\nHost: t\r\n\r\n");
            assertThat(Wire.Reply.read(slow.getInputStream(), "GET").status()).isEqualTo(404);

            send(slow, "GET /v1/kv/none HTTP/1.1\r\nHost:");
            while (!isOver(slow)) {
                assertThat(ended()).isLessThanOrEqualTo(1);
            }

            // The watch and the keep-alive connection are both older than the connection that was closed.
            send(kept, "GET /v1/kv/none HTTP/1.1\r\nHost: t\r\n\r\n");
            assertThat(Wire.Reply.read(kept.getInputStream(), "GET").status()).isEqualTo(404);
            assertThat(http.put("/v1/kv/after", "x").status()).isEqualTo(201);
            String line = events.readLine();
            while (!line.contains("\"after\"")) {
                line = events.readLine();
            }
        }
        await().until(() -> ended() == 1);
    }

    @Test
    void theHeaderTimeoutAppliesWhileAnHttp2ConnectionIsOpen() throws IOException {
        HeaderTimeouts own = new HeaderTimeouts(Duration.ofSeconds(1), new SimpleMeterRegistry());
        own.start();
        Capacity capacity = Capacity.of(TestServer.SMALL, new Capacity.Port(100, false, true), Resources.ofThisProcess());
        use(TestServer.start(TestServer.SMALL, List.of(own, capacity), "--server.http2.enabled=true", "--server.tomcat.connection-timeout=1h"));
        try (own; Socket multiplexed = http.connect(); Socket slow = http.connect()) {
            // The preface and an empty SETTINGS frame.
            send(multiplexed, "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0");
            assertThat(multiplexed.getInputStream().read()).isNotNegative();
            send(slow, "GET /livez HTTP/1.1\r\nHost:");
            assertThat(hungUp(slow)).isTrue();
            // The periodic task would survive an exception, but skip the remaining connections each time.
            assertThatNoException().isThrownBy(own::look);
        }
    }

    @Test
    void aSilentClientIsDisconnectedAfterTheConnectionTimeout() throws IOException {
        use(TestServer.start(TestServer.SMALL, "--server.tomcat.connection-timeout=2s"));
        try (Socket silent = http.connect(); Socket body = http.connect()) {
            send(body, "PUT /v1/kv/slow HTTP/1.1\r\nHost: t\r\nContent-Length: 10\r\n\r\nabc");
            body.setSoTimeout(PATIENCE_MILLIS);
            Wire.Reply reply = Wire.Reply.read(body.getInputStream(), "PUT");
            assertThat(reply.status()).isEqualTo(408);
            assertThat(reply.text()).contains("/problems/request-timeout");
            silent.setSoTimeout(PATIENCE_MILLIS);
            assertThat(silent.getInputStream().read()).isEqualTo(-1);
        }
        assertThat(http.put("/v1/kv/a", "green").status()).isEqualTo(201);
        assertThat(server.store().contents()).containsOnlyKeys("a");
    }

    /** Python's client sends the whole body before it reads the response. */
    @Test
    void aClientThatFinishesALongUploadReceivesTheRejection() throws IOException {
        serveBodiesWithin(Duration.ofSeconds(30));
        byte[] body = new byte[32 << 20];
        try (Socket patient = http.connect()) {
            send(patient, "PUT /v1/kv/a HTTP/1.1\r\nHost: t\r\nContent-Length: " + body.length + "\r\n\r\n");
            patient.getOutputStream().write(body);
            patient.setSoTimeout(PATIENCE_MILLIS);
            ApiTest.assertProblem(Wire.Reply.read(patient.getInputStream(), "PUT"), 413, "value-too-large");
        }
    }
}
