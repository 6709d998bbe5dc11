package io.canvass.kv.server.tomcat.fast;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

import io.canvass.kv.api.HttpCertificates;
import io.canvass.kv.api.TestServer;
import io.canvass.kv.api.Wire;
import io.canvass.kv.node.replication.ReplicationException;
import io.canvass.kv.node.service.Rights;
import io.canvass.kv.node.support.tasks.BusyCarriers;
import io.canvass.kv.store.model.Right;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.LeaseGrant;
import io.canvass.proto.kv.v1.Result;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.transport.TestAuthority;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Compares a server that has the fast path with a server that does not. {@code -Dfast.rounds} sets the number of rounds, and
 * {@code -Dfast.seed} the seed.
 */
@Tag("gate")
class FastPathTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String GET = request("GET /v1/kv/a", "");
    private static final String POLL = request("GET /v1/kv/a?wait=2ms", "").replace("Host:", "If-None-Match: *\r\nHost:");
    private static final String PUT = request("PUT /v1/kv/a", "value");

    private static TestServer fast;
    private static TestServer tomcat;

    @BeforeAll
    static void start() {
        fast = TestServer.guarded();
        tomcat = TestServer.guarded("--server.tomcat.max-keep-alive-requests=1000000");
    }

    @AfterAll
    static void stop() {
        fast.stop();
        tomcat.stop();
    }

    @BeforeEach
    void reset() {
        fast.store().reset();
        tomcat.store().reset();
    }

    @Test
    void randomRequestsGetTheSameBytesOnBothPaths() throws IOException {
        compareRandomRequests(Integer.getInteger("fast.rounds", 400));
    }

    @Test
    @Tag("long")
    void randomRequestsGetTheSameBytesOnBothPathsInALongerRun() throws IOException {
        compareRandomRequests(1000);
    }

    private static void compareRandomRequests(int rounds) throws IOException {
        Random random = new Random(Long.getLong("fast.seed", 1));
        RandomRequests requests = new RandomRequests(random, List.of(Rights.ADMIN));
        long before = fast.bean(FastPath.class).requests();
        for (int round = 0; round < rounds; round++) {
            String sent = requests.next() + (random.nextInt(8) == 0 ? requests.next() : "");
            int split = random.nextInt(4) == 0 ? random.nextInt(sent.length() + 1) : 0;
            boolean reused = random.nextBoolean();
            before += reused ? 1 : 0;
            assertThat(exchange(fast, reused, sent, split)).as("round %d: %.600s", round, sent).isEqualTo(exchange(tomcat, reused, sent, split));
        }
        assertThat(commandsWithoutTime(fast)).isEqualTo(commandsWithoutTime(tomcat));
        assertThat(fast.bean(FastPath.class).requests() - before).isGreaterThan(rounds / 10);
        assertThat(tomcat.bean(FastPath.class).requests()).isZero();
    }

    private static List<Command> commandsWithoutTime(TestServer server) {
        return server.store().commands().stream()
                .map(command -> command.toBuilder()
                        .setAuthorship(command.getAuthorship().toBuilder().clearTimeMillis())
                        .build())
                .toList();
    }

    @ParameterizedTest
    @EnumSource
    void aFailedWriteIsProposedOnceAndReportedAlike(ReplicationException.Reason reason) throws IOException {
        for (TestServer server : List.of(fast, tomcat)) {
            server.store().answerWritesBy(() -> CompletableFuture.failedFuture(new ReplicationException(reason, "It failed")));
        }
        String ofTomcat = exchange(tomcat, true, PUT, 0);
        // Tomcat cannot keep a connection after a 503.
        String expected = reason == ReplicationException.Reason.OVERLOADED ? ofTomcat.replace("Connection: close\r\n", "") : ofTomcat;
        assertThat(exchange(fast, true, PUT, 0)).contains("\"outcome\"").isEqualTo(expected);
        assertThat(fast.store().commands()).hasSize(1);
    }

    /** A stream ends because its client has half-closed the connection. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            200 | GET /v1/watch?prefix=a&initial=true&progress=60s | Connection: keep-alive       | ''
            200 | GET /v1/watch?key=%61&progress=60s               | Accept: application/x-ndjson | ''
            200 | GET /v1/elections/e/watch?progress=60s           | Connection: close            | ''
            400 | GET /v1/watch                                    | X-Request-Id: mine           | ''
            406 | GET /v1/watch?prefix=                            | Accept: text/html            | ''
            200 | GET /v1/kv/large?wait=1s&format=json             | If-None-Match: "0"           | ''
            201 | PUT /v1/locks/l?wait=1s                          | Content-Type: application/json | {"owner":"a","ttl":"9m"}
            400 | PUT /v1/elections/e?wait=1s                      | Content-Type: application/json | {"owner":
            201 | PUT /v1/locks/l                                  | Content-Type: application/json | {"owner":"a","ttl":"9m"}
            201 | PUT /v1/elections64/ZQ?queue=true                | Content-Type: application/json | {"candidate":"a","ttl":"9m"}
            400 | PUT /v1/locks/l?other=1                          | Content-Type: application/json | {"owner":"a","ttl":"9m"}
            404 | PUT /v1/locks/l                                  | Content-Type: application/json | {"owner":"a","lease":"8"}
            201 | POST /v1/leases                                  | Content-Type: application/json | {"ttl":"9m"}
            415 | POST /v1/leases                   | Content-Type: application/x-www-form-urlencoded | {"ttl":"9m"}
            400 | POST /v1/leases                                  | Content-Type: application/json | ''
            """)
    void aRequestThatMayWaitGetsTheSameBytesOnBothPaths(int status, String line, String header, String body) throws IOException {
        for (TestServer server : List.of(fast, tomcat)) {
            server.store().seed(Bytes.ofUtf8("a"), new byte[10]);
            server.store().seed(Bytes.ofUtf8("large"), new byte[50_000]);
        }
        String sent = request(line, body).replace("Host:", header + "\r\nHost:");
        assertThat(SimpleRequest.parse(sent.getBytes(ISO_8859_1), 0, sent.length(), new HostCheck(_ -> true)))
                .returns(true, SimpleRequest::mayWait);
        assertThat(exchange(fast, true, sent, 0)).startsWith("HTTP/1.1 " + status).isEqualTo(exchange(tomcat, true, sent, 0));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            200 | true  | POST /v1/leases/7/keepalive     | Idempotency-Key: ignored       | ''
            200 | true  | POST /v1/leases/7/keepalive     | Kv-Renewal: unhurried          | ''
            404 | true  | POST /v1/leases/8/keepalive     | Connection: close              | ''
            400 | true  | POST /v1/leases/0/keepalive     | X-Request-Id: mine             | ''
            400 | true  | POST /v1/leases/7/keepalive     | Kv-Cluster-Id: x               | ''
            200 | false | POST /v1/leases/7/keepalive     | Content-Type: application/json | {}
            400 | false | POST /v1/leases/7/keepalive?x=1 | X-Request-Id: mine             | ''
            403 | false | POST /v1/leases/7/keepalive     | Sec-Fetch-Site: cross-site     | ''
            405 | false | PUT /v1/leases/7/keepalive      | X-Request-Id: mine             | ''
            200 | true  | PUT /v1/heartbeat               | Content-Type: application/json | {"leases":[{"id":"8"}]}
            400 | true  | PUT /v1/heartbeat               | Content-Type: application/json | {"leases":[]}
            405 | false | POST /v1/kv/a                   | X-Request-Id: mine             | ''
            201 | true  | PUT /v1/kv/report?lease=7       | If-None-Match: *               | v
            412 | true  | PUT /v1/kv64/Yw?lease=7         | If-Match: "3"                  | v
            404 | true  | PUT /v1/kv/orphan?lease=8       | X-Request-Id: mine             | v
            400 | true  | PUT /v1/kv/a?lease=12345678901234567 | X-Request-Id: mine        | v
            400 | false | PUT /v1/kv/both?lease=7&ttl=1s  | X-Request-Id: mine             | v
            400 | false | DELETE /v1/kv/report?lease=7    | X-Request-Id: mine             | ''
            """)
    void aRequestWithALeaseGetsTheSameBytesOnBothPaths(
            int status, boolean simple, String line, String header, String body) throws IOException {
        grant(fast, 7);
        grant(tomcat, 7);
        String sent = request(line, body).replace("Host:", header + "\r\nHost:");
        assertThat(SimpleRequest.parse(sent.getBytes(ISO_8859_1), 0, sent.length(), new HostCheck(_ -> true)) != null)
                .isEqualTo(simple);
        assertThat(exchange(fast, false, sent, 0))
                .startsWith("HTTP/1.1 " + status)
                .isEqualTo(exchange(tomcat, false, sent, 0));
    }

    @Test
    void renewalsShareABatchWhileTheLeaderIsSlowAndNeedNoVirtualThread() throws IOException, InterruptedException {
        int leases = 40;
        CompletableFuture<Boolean> slow = new CompletableFuture<>();
        fast.store().answerWritesBy(() -> {
            Command command = fast.store().commands().getLast();
            return slow.thenApply(_ -> fast.store().apply(command));
        });
        long before = fast.bean(FastPath.class).requests();
        List<Socket> sockets = new ArrayList<>();
        try (BusyCarriers _ = new BusyCarriers()) {
            for (int id = 1; id <= leases; id++) {
                grant(fast, id);
                sockets.add(new Wire(fast.port()).connect());
                send(sockets.getLast(), request("POST /v1/leases/" + Integer.toHexString(id) + "/keepalive", ""));
            }
            await().atMost(TIMEOUT).until(() -> fast.bean(FastPath.class).requests() == before + leases);
            slow.complete(true);
            for (int id = 1; id <= leases; id++) {
                assertThat(receive(sockets.get(id - 1)).json().path("ttl").asString()).isEqualTo(id + "s");
            }
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
        assertThat(fast.store().commands()).hasSizeLessThan(leases / 2);
    }

    /** The lease's TTL is its ID in seconds. */
    private static void grant(TestServer server, long id) {
        LeaseGrant grant = LeaseGrant.newBuilder().setId(id).setTtlMillis(id * 1000).build();
        server.store().apply(Command.newBuilder().setLeaseGrant(grant).build());
    }

    @Test
    void aReadDoesNotShareAConfirmationThatStartedBeforeItArrived() throws IOException {
        CompletableFuture<Void> earlier = new CompletableFuture<>();
        fast.store().answerReadsBy(() -> earlier);
        try (Socket waiting = new Wire(fast.port()).connect()) {
            send(waiting, GET);
            await().atMost(TIMEOUT).until(() -> earlier.getNumberOfDependents() > 0);
            fast.store().answerReadsBy(() -> CompletableFuture.failedFuture(
                    new ReplicationException(ReplicationException.Reason.NO_QUORUM, "No leader")));
            assertThat(exchange(fast, false, GET, 0)).startsWith("HTTP/1.1 503");
            earlier.complete(null);
            assertThat(receive(waiting).status()).isEqualTo(404);
        }
    }

    @ParameterizedTest
    @CsvSource({"OVERLOADED, true", "NO_QUORUM, false"})
    void onlyARefusalForOverloadKeepsItsConnection(ReplicationException.Reason reason, boolean kept) throws IOException {
        try (Socket socket = new Wire(fast.port()).connect()) {
            fast.store().answerReadsBy(() -> CompletableFuture.failedFuture(new ReplicationException(reason, "Refused")));
            assertThat(call(socket, GET).status()).isEqualTo(503);
            if (kept) {
                assertThat(call(socket, PUT).status()).isEqualTo(201);
            } else {
                assertThat(socket.getInputStream().read()).isEqualTo(-1);
            }
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            PUT /v1/locks/l                   | {"owner":"a","ttl":"9m"}
            PUT /v1/elections64/ZQ?queue=true | {"candidate":"a","ttl":"9m"}
            PUT /v1/locks/l?wait=1s           | {"owner":"a","ttl":"9m"}
            POST /v1/leases                   | {"ttl":"9m"}
            """)
    void aHolderThatIsRefusedForOverloadKeepsItsConnection(String line, String body) throws IOException {
        try (Socket socket = new Wire(fast.port()).connect()) {
            requireRetryOnSameConnection(fast, socket, line, body);
        }
    }

    private static void requireRetryOnSameConnection(TestServer server, Socket socket, String line, String body) throws IOException {
        String request = request(line, body).replace("Host:", "Content-Type: application/json\r\nHost:");
        server.store().answerWritesBy(() -> CompletableFuture.failedFuture(
                new ReplicationException(ReplicationException.Reason.OVERLOADED, "Refused")));
        assertThat(call(socket, request).json().path("type").asString()).isEqualTo("/problems/overloaded");
        server.store().answerWritesBy(() -> CompletableFuture.completedFuture(server.store().apply(server.store().commands().getLast())));
        assertThat(call(socket, request).status()).isEqualTo(201);
    }

    @Test
    void rightsAreCheckedForEachRequestOfAConnection() throws IOException {
        Rights rights = new Rights(fast.store());
        String token = rights.token("reader", Rights.grant(Right.READ, "a"));
        try (Socket socket = new Wire(fast.port()).connect()) {
            assertThat(call(socket, PUT).status()).isEqualTo(201);
            assertThat(call(socket, GET.replace(Rights.ADMIN, token)).text()).isEqualTo("value");
            assertThat(call(socket, PUT.replace(Rights.ADMIN, token)).status()).isEqualTo(403);
            rights.revoke("reader");
            assertThat(call(socket, GET.replace(Rights.ADMIN, token)).status()).isEqualTo(401);
        }
    }

    @Test
    void aClientThatDoesNotReadDelaysNobodyElse() throws IOException {
        int size = 8 << 20;
        fast.store().seed(Bytes.ofUtf8("large"), new byte[size]);
        try (Socket slow = new Wire(fast.port()).connect()) {
            send(slow, request("GET /v1/kv/large", ""));
            await().atMost(TIMEOUT).until(() -> slow.getInputStream().available() > 0);
            assertThat(exchange(fast, false, PUT, 0)).startsWith("HTTP/1.1 201");
            assertThat(receive(slow).body().size()).isEqualTo(size);
            assertThat(call(slow, GET).text()).isEqualTo("value");
        }
    }

    @Test
    void aTlsConnectionMovesBetweenBothPaths(@TempDir Path folder) throws IOException {
        TestAuthority authority = new TestAuthority("test");
        TestServer server = TestServer.guarded(new HttpCertificates(folder, authority, authority.issue("localhost")).settings());
        Random random = new Random(1);
        try (Socket socket = new Wire(server.port(), HttpCertificates.sockets(authority)).connect()) {
            socket.setTcpNoDelay(true);
            requireRetryOnSameConnection(server, socket, "PUT /v1/locks/l", "{\"owner\":\"a\",\"ttl\":\"9m\"}");
            // Tomcat serves a request itself if it arrives while a Tomcat thread is still on the connection. So count only the
            // requests that the fast path served.
            while (server.bean(FastPath.class).requests() < 100) {
                String value = "v".repeat(random.nextInt(random.nextInt(4) == 0 ? 40_000 : 100));
                send(socket, request("PUT /v1/kv/a", value));
                send(socket, GET);
                assertThat(receive(socket).status()).isIn(200, 201);
                assertThat(receive(socket).text()).isEqualTo(value);
                send(socket, POLL);
                send(socket, GET);
                assertThat(receive(socket).status()).isEqualTo(304);
                assertThat(receive(socket).text()).isEqualTo(value);
                assertThat(call(socket, GET).text()).isEqualTo(value);
            }
        } finally {
            server.stop();
        }
    }

    @Test
    void aGracefulStopWaitsForAStartedWrite() throws IOException {
        TestServer server = TestServer.guarded("--server.shutdown=graceful");
        CompletableFuture<Result> write = new CompletableFuture<>();
        server.store().answerWritesBy(() -> write);
        try (Socket socket = new Wire(server.port()).connect()) {
            send(socket, PUT);
            await().atMost(TIMEOUT).until(() -> !server.store().commands().isEmpty());
            CompletableFuture<Boolean> stopped = new CompletableFuture<>();
            server.bean(FastPath.class).stop(() -> stopped.complete(true));
            assertThat(exchange(server, false, GET, 0)).as("Tomcat takes new requests").startsWith("HTTP/1.1 404");
            assertThat(stopped).isNotDone();

            write.complete(server.store().apply(server.store().commands().getFirst()));
            assertThat(receive(socket).status()).isEqualTo(201);
            assertThat(stopped).succeedsWithin(TIMEOUT);
            assertThat(call(socket, GET).text()).isEqualTo("value");
        } finally {
            server.stop();
        }
    }

    @Test
    void aGracefulStopWaitsForALongPoll() throws IOException {
        TestServer server = TestServer.guarded("--server.shutdown=graceful");
        server.store().seed(Bytes.ofUtf8("a"), new byte[1]);
        try (Socket socket = new Wire(server.port()).connect()) {
            send(socket, POLL.replace("2ms", "1m"));
            await().atMost(TIMEOUT).until(() -> server.hub().openCount() == 1);
            CompletableFuture<Boolean> stopped = new CompletableFuture<>();
            server.bean(FastPath.class).stop(() -> stopped.complete(true));
            assertThat(exchange(server, false, POLL, 0)).as("Tomcat takes new requests").startsWith("HTTP/1.1 304");
            assertThat(stopped).isNotDone();

            server.store().remove("a");
            assertThat(receive(socket).status()).isEqualTo(404);
            assertThat(stopped).succeedsWithin(TIMEOUT);
        } finally {
            server.stop();
        }
    }

    /** Sends the text in two parts, half-closes, and returns all response bytes with times and generated ids masked. */
    private static String exchange(TestServer server, boolean reused, String text, int split) throws IOException {
        ByteArrayOutputStream received = new ByteArrayOutputStream();
        try (Socket socket = new Wire(server.port()).connect()) {
            socket.setTcpNoDelay(true);
            if (reused) {
                call(socket, GET);
            }
            try {
                send(socket, text.substring(0, split));
                send(socket, text.substring(split));
                socket.shutdownOutput();
            } catch (SocketException _) {
                // The server refused the first part and closed. Its response can still be read.
            }
            try {
                socket.getInputStream().transferTo(received);
            } catch (SocketException _) {
                // A server that closes without reading everything causes a reset after its response.
            }
        }
        return received.toString(ISO_8859_1)
                .replaceAll("Date: [^\r]*", "Date: DATE")
                .replaceAll("\"expiresInMs\":[0-9]+", "EXPIRY")
                .replaceAll("\\b[0-9A-Z]{26}\\b", "ID");
    }

    private static String request(String line, String body) {
        return line + " HTTP/1.1\r\nHost: localhost\r\n" + Rights.ADMIN + "\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
    }

    private static Wire.Reply call(Socket socket, String request) throws IOException {
        send(socket, request);
        return receive(socket);
    }

    private static void send(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(ISO_8859_1));
    }

    private static Wire.Reply receive(Socket socket) throws IOException {
        return Wire.Reply.read(socket.getInputStream(), "GET");
    }
}
