package io.canvass.kv.http.calls;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

import com.google.protobuf.ByteString;
import io.canvass.kv.api.ApiTest;
import io.canvass.kv.api.HttpPath;
import io.canvass.kv.api.TestServer;
import io.canvass.kv.api.Wire;
import io.canvass.kv.node.config.Capacity;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.config.Resources;
import io.canvass.kv.node.service.LocalStore;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.LeaseGrant;
import io.canvass.proto.kv.v1.LockRelease;
import io.canvass.proto.kv.v1.LockSpace;
import io.canvass.proto.kv.v1.Refused;
import io.canvass.proto.kv.v1.Result;
import io.canvass.proto.kv.v1.Ticket;
import io.canvass.raft.core.Bytes;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Every kind of wait ends within seconds once its result is no longer needed. */
@Timeout(120)
@Tag("full")
class WaitsTest {
    /** No timeout or progress event can end a wait during a test. */
    private static final KvProperties PATIENT =
            TestServer.settings("request.timeout=5m", "watch.progress-interval=5m", "raft.election-timeout=60s");

    private static final Duration SECONDS = Duration.ofSeconds(10);

    private static TestServer shared;

    /** Each request waits for up to five minutes. */
    enum Kind {
        LONG_POLL("GET /v1/kv/missing?wait=5m", "If-None-Match: \"0\"\r\n", ""),
        LOCK("PUT /v1/locks/l?wait=5m", "", "{\"owner\":\"waiter\",\"ttl\":\"1m\"}"),
        ELECTION("PUT /v1/elections/l?wait=5m", "", "{\"candidate\":\"waiter\",\"ttl\":\"1m\"}"),
        WATCH("GET /v1/watch?prefix=", "", ""),
        QUEUE_WATCH("GET /v1/locks/l/watch", "", ""),
        REVISION("GET /v1/kv/missing?min-revision=1000&consistency=local", "", "");

        private final String line;
        private final String headers;
        private final String body;

        Kind(String line, String headers, String body) {
            this.line = line;
            this.headers = headers;
            this.body = body;
        }

        String method() {
            return line.split(" ", 2)[0];
        }

        Socket begin(TestServer server) throws IOException {
            return begin(server, body);
        }

        Socket begin(TestServer server, String otherBody) throws IOException {
            return begin(server, HttpPath.FAST, otherBody);
        }

        Socket begin(TestServer server, HttpPath path, String otherBody) throws IOException {
            int places = places(server);
            Socket socket = send(server, path, otherBody);
            await().until(() -> places(server) > places);
            return socket;
        }

        Socket send(TestServer server, HttpPath path, String otherBody) throws IOException {
            Socket socket = new Wire(server.port()).connect();
            socket.getOutputStream().write((line + " HTTP/1.1\r\nHost: test\r\n" + path.header() + headers
                            + "Content-Type: application/json\r\nContent-Length: " + otherBody.length() + "\r\n\r\n" + otherBody)
                    .getBytes(StandardCharsets.US_ASCII));
            return socket;
        }

        /** The number of waiting requests of this kind. */
        int places(TestServer server) {
            return switch (this) {
                case LONG_POLL, WATCH, QUEUE_WATCH -> server.hub().openCount();
                case LOCK -> waiting(server, LockSpace.LOCK);
                case ELECTION -> waiting(server, LockSpace.ELECTION);
                case REVISION -> Math.toIntExact(server.store().waitingForRevisions());
            };
        }

        private static int waiting(TestServer server, LockSpace space) {
            return (int) server.store().lock(space, Bytes.ofUtf8("l"), 1).waiters();
        }
    }

    @BeforeAll
    static void begin() {
        Capacity.Port http2 = new Capacity.Port(10_000, true, true);
        Capacity capacity = Capacity.of(PATIENT, http2, new Resources(1L << 30, 20_000));
        shared = TestServer.start(PATIENT, List.of(capacity), "--server.http2.enabled=true");
    }

    @AfterAll
    static void end() {
        shared.stop();
    }

    @BeforeEach
    void somebodyHoldsThem() {
        shared.outages().recover();
        shared.store().reset();
        hold(shared);
    }

    private static void hold(TestServer server) {
        Wire http = new Wire(server.port());
        String json = "Content-Type: application/json";
        assertThat(http.put("/v1/locks/l", "{\"owner\":\"holder\",\"ttl\":\"1m\"}", json).status()).isEqualTo(201);
        assertThat(http.put("/v1/elections/l", "{\"candidate\":\"holder\",\"ttl\":\"1m\"}", json).status()).isEqualTo(201);
    }

    @ParameterizedTest
    @EnumSource
    void aDisconnectFreesTheSlot(Kind kind) throws IOException {
        int before = kind.places(shared);
        for (HttpPath path : HttpPath.values()) {
            kind.begin(shared, path, kind.body).close();
            await(path.name()).atMost(SECONDS).until(() -> kind.places(shared) == before);
        }
    }

    @ParameterizedTest
    @EnumSource
    void shutdownEndsEveryWaitWithAReason(HttpPath path) throws Exception {
        TestServer server = TestServer.start(PATIENT, "--server.shutdown=graceful",
                "--spring.lifecycle.timeout-per-shutdown-phase=60s");
        hold(server);
        Map<Kind, Socket> open = new EnumMap<>(Kind.class);
        for (Kind kind : Kind.values()) {
            open.put(kind, kind.begin(server, path, kind.body));
        }
        CompletableFuture<Void> stopped =
                CompletableFuture.runAsync(server::stop, task -> Thread.ofVirtual().start(task));
        Map<Kind, Wire.Reply> replies = new EnumMap<>(Kind.class);
        open.forEach((kind, socket) -> replies.put(kind, read(socket, kind)));
        stopped.get();
        for (Kind kind : List.of(Kind.LOCK, Kind.ELECTION, Kind.REVISION)) {
            ApiTest.assertProblem(requireNonNull(replies.get(kind)), 503, "draining");
        }
        for (Kind kind : List.of(Kind.WATCH, Kind.QUEUE_WATCH)) {
            assertThat(requireNonNull(replies.get(kind)).text()).contains("goodbye", "shutdown");
        }
        Wire.Reply poll = requireNonNull(replies.get(Kind.LONG_POLL));
        ApiTest.assertProblem(poll, 404, "key-not-found");
        assertThat(poll.header("Connection")).as("the next one goes to another node").contains("close");
    }

    @ParameterizedTest
    @EnumSource
    void aNodeThatCannotServeEndsEveryWaitAndKeepsTheWaitersPlaces(HttpPath path) throws IOException {
        Map<Kind, Socket> open = new EnumMap<>(Kind.class);
        for (Kind kind : Kind.values()) {
            open.put(kind, kind.begin(shared, path, kind.body));
        }
        long token = place().getToken();

        shared.outages().stall();

        open.forEach((kind, socket) -> {
            Wire.Reply reply = read(socket, kind);
            if (kind == Kind.WATCH || kind == Kind.QUEUE_WATCH) {
                assertThat(reply.text()).contains("goodbye", "out-of-service");
            } else {
                assertShed(reply);
            }
        });
        await().until(() -> shared.hub().openCount() + shared.queues().count() + Kind.REVISION.places(shared) == 0);
        assertThat(place().getToken()).isEqualTo(token);
        assertThat(Kind.ELECTION.places(shared)).isOne();

        shared.outages().recover();
        Socket retry = Kind.LOCK.send(shared, path, Kind.LOCK.body);
        Ticket holder = shared.store().lock(LockSpace.LOCK, Bytes.ofUtf8("l"), 1).holder().orElseThrow();
        shared.store().apply(release(LockSpace.LOCK, holder));
        assertThat(read(retry, Kind.LOCK).json().path("token").asLong()).isEqualTo(token);
    }

    @ParameterizedTest
    @EnumSource
    void aNodeThatCannotServeRefusesNewWaitsWithoutAskingTheLeader(HttpPath path) throws IOException {
        shared.store().answerReadsBy(CompletableFuture::new);
        shared.store().answerWritesBy(CompletableFuture::new);
        shared.outages().stall();

        for (Kind kind : Kind.values()) {
            assertShed(read(kind.send(shared, path, kind.body), kind));
        }
        Wire http = new Wire(shared.port());
        assertShed(http.get("/v1/watch?prefix=&from-revision=1000"));
        assertShed(http.get("/v1/watch?prefix=&initial=true&consistency=linearizable"));
        assertShed(http.get("/v1/kv/missing?min-revision=1000"));
        assertThat(http.get("/v1/kv/missing?min-revision=1&consistency=local").status()).as("no wait").isEqualTo(404);
    }

    @Test
    void aNodeThatCannotServeShedsOverHttp2() throws Exception {
        try (HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_2).build()) {
            client.send(get("/v1/kv/missing"), BodyHandlers.discarding());
            var stream = client.sendAsync(get("/v1/watch?prefix="), BodyHandlers.ofString());
            var read = client.sendAsync(get("/v1/kv/missing?min-revision=1000"), BodyHandlers.ofString());
            await().until(() -> Kind.WATCH.places(shared) + Kind.REVISION.places(shared) == 2);

            shared.outages().stall();

            assertThat(stream.get().body()).contains("goodbye", "out-of-service");
            assertThat(read.get().body()).contains("/problems/out-of-service");
            assertThat(List.of(stream.get().version(), read.get().version())).containsOnly(HttpClient.Version.HTTP_2);
        }
    }

    private static HttpRequest get(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + shared.port() + path)).build();
    }

    @Test
    void aWaiterIsShedWhileItsWriteHangs() throws IOException {
        LocalStore store = shared.store();
        Socket socket = Kind.LOCK.begin(shared);
        CompletableFuture<Result> hanging = new CompletableFuture<>();
        CompletableFuture<Boolean> sent = new CompletableFuture<>();
        store.answerWritesBy(() -> {
            sent.complete(true);
            return hanging;
        });
        store.apply(release(LockSpace.LOCK, store.lock(LockSpace.LOCK, Bytes.ofUtf8("l"), 1).holder().orElseThrow()));
        await().until(sent::isDone);

        shared.outages().stall();

        Wire.Reply reply = read(socket, Kind.LOCK);
        assertShed(reply);
        assertThat(reply.json().path("outcome").asString()).isEqualTo("not-applied");
        hanging.complete(store.apply(store.commands().getLast()));
        await().until(() -> shared.queues().count() == 0);
    }

    /** The place lasts as long as the lease, so the request may still get the lock. */
    @Test
    void aShedWaiterWithItsOwnLeaseGetsAnUnknownOutcome() throws IOException {
        Command grant = Command.newBuilder().setLeaseGrant(LeaseGrant.newBuilder().setTtlMillis(60_000)).build();
        String lease = Long.toHexString(shared.store().apply(grant).getLease().getId());
        Socket socket = Kind.LOCK.begin(shared, "{\"owner\":\"waiter\",\"lease\":\"" + lease + "\"}");

        shared.outages().stall();

        ApiTest.assertProblem(read(socket, Kind.LOCK), 504, "outcome-unknown");
        assertThat(Kind.LOCK.places(shared)).isOne();
    }

    private static void assertShed(Wire.Reply reply) {
        ApiTest.assertProblem(reply, 503, "out-of-service");
        assertThat(reply.header("Connection")).contains("close");
    }

    private static Wire.Reply read(Socket socket, Kind kind) {
        try (socket; InputStream in = socket.getInputStream()) {
            return Wire.Reply.read(in, kind.method());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"LOCK", "ELECTION"})
    void aLockWaitFailsWhenItsLeaseEnds(Kind kind) throws IOException {
        LocalStore store = shared.store();
        long lease = store.apply(Command.newBuilder()
                        .setLeaseGrant(LeaseGrant.newBuilder().setTtlMillis(60_000))
                        .build())
                .getLease()
                .getId();
        String body = kind.body.replace("\"ttl\":\"1m\"", "\"lease\":\"" + Long.toHexString(lease) + "\"");
        Socket socket = kind.begin(shared, body);
        long start = System.nanoTime();
        store.revoke(lease);
        ApiTest.assertProblem(read(socket, kind), 404, "lease-not-found");
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(SECONDS);
        assertThat(kind.places(shared)).isZero();
    }

    @ParameterizedTest
    @EnumSource(names = {"LOCK", "ELECTION"})
    void aLockWaitFailsWhenItIsRemovedFromTheQueue(Kind kind) throws IOException {
        for (boolean byLease : List.of(true, false)) {
            Socket socket = kind.begin(shared);
            LockSpace space = kind == Kind.LOCK ? LockSpace.LOCK : LockSpace.ELECTION;
            Ticket place = shared.store().lock(space, Bytes.ofUtf8("l"), 1).waiting().getFirst();
            if (byLease) {
                shared.store().revoke(place.getLease());
            } else {
                shared.store().apply(release(space, place));
            }
            Wire.Reply reply = read(socket, kind);
            assertThat(reply.status()).as(reply.text()).isEqualTo(409);
            assertThat(reply.json().path("detail").asString()).contains("its lease was revoked");
        }
    }

    /** The waiter's right may have been revoked through another node. Only the state machine is sure to see the revocation. */
    @Test
    void aWaiterThatTheStateMachineForbidsLeavesTheQueue() throws IOException {
        LocalStore store = shared.store();
        Socket socket = Kind.LOCK.begin(shared);
        Ticket holder = store.lock(LockSpace.LOCK, Bytes.ofUtf8("l"), 1).holder().orElseThrow();
        store.answerWritesBy(() -> {
            Command command = store.commands().getLast();
            return CompletableFuture.completedFuture(command.hasLockAcquire()
                    ? Result.newBuilder()
                            .setRefused(Refused.newBuilder().setReason(Refused.Reason.FORBIDDEN).setDetail("It lacks the right."))
                            .build()
                    : store.apply(command));
        });
        store.apply(release(LockSpace.LOCK, holder));
        ApiTest.assertProblem(read(socket, Kind.LOCK), 403, "forbidden");
        assertThat(store.lock(LockSpace.LOCK, Bytes.ofUtf8("l"), 1).holder()).isEmpty();
    }

    private static Command release(LockSpace space, Ticket place) {
        return Command.newBuilder()
                .setLockRelease(LockRelease.newBuilder()
                        .setSpace(space)
                        .setName(ByteString.copyFromUtf8("l"))
                        .setToken(place.getToken()))
                .build();
    }

    /** A proxy closed the first connection, and the client retried, possibly on another node. */
    @Test
    void aRetriedLockRequestKeepsItsQueuePosition() throws IOException {
        Socket first = Kind.LOCK.begin(shared);
        long token = place().getToken();
        long renewals = renewals();
        try (Socket second = new Wire(shared.port()).connect()) {
            second.getOutputStream().write((Kind.LOCK.line + " HTTP/1.1\r\nHost: test\r\nContent-Type: application/json\r\n"
                    + "Content-Length: " + Kind.LOCK.body.length() + "\r\n\r\n" + Kind.LOCK.body)
                    .getBytes(StandardCharsets.US_ASCII));
            await().until(() -> renewals() > renewals);
            await().until(() -> shared.queues().count() == 2);
            first.close();
            await().atMost(SECONDS).until(() -> shared.queues().count() == 1);
            assertThat(place().getToken()).isEqualTo(token);
        }
        await().atMost(SECONDS).until(() -> Kind.LOCK.places(shared) == 0);
    }

    private static Ticket place() {
        return shared.store().lock(LockSpace.LOCK, Bytes.ofUtf8("l"), 1).waiting().getFirst();
    }

    private static long renewals() {
        return shared.store().lease(place().getLease()).orElseThrow().getRenewals();
    }
}
