package io.canvass.kv.http.watch;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

import io.canvass.client.CanvassClient;
import io.canvass.client.CanvassLock;
import io.canvass.client.DeniedException;
import io.canvass.client.HeldLock;
import io.canvass.client.Lease;
import io.canvass.kv.api.ApiTest;
import io.canvass.kv.api.TestServer;
import io.canvass.kv.api.Wire;
import io.canvass.kv.node.service.Rights;
import io.canvass.kv.store.model.Right;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Places without a waiting request, their heartbeat and their turns, on the wire and in the Java client. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("full")
class HeartbeatsTest {
    private static final TestServer SERVER = TestServer.guarded();
    private static final String JSON = "Content-Type: application/json";
    private static final Duration LONG = Duration.ofHours(1);

    private final Wire http = new Wire(SERVER.port());
    private final Rights rights = new Rights(SERVER.store());
    private final List<AutoCloseable> open = new ArrayList<>();
    private final String name = "a/" + UUID.randomUUID();
    private String token = "";

    @BeforeEach
    void givenAToken() {
        token = rights.token("app", Rights.grant(Right.LOCK, "a/"), Rights.grant(Right.LOCK, "b/"));
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable one : open) {
            one.close();
        }
        await().forever().until(() -> SERVER.queues().count() == 0);
    }

    @AfterAll
    static void stop() {
        SERVER.stop();
    }

    private Wire.Reply join(String lock, String id, String key) {
        return http.put("/v1/locks/" + lock + "?queue=true", "{\"owner\":\"o\",\"id\":\"" + id + "\",\"ttl\":\"10s\"}",
                JSON, token, "Idempotency-Key: " + name.substring(2) + key);
    }

    private JsonNode join(String lock, String id) {
        return join(lock, id, id).json();
    }

    private void release(JsonNode place) {
        String path = "/v1/locks/" + place.path("name").asString();
        assertThat(http.delete(path, token, "If-Match: \"" + place.path("token") + "\"").status()).isEqualTo(200);
    }

    private static String item(JsonNode place) {
        return "{\"id\":" + place.path("lease") + ",\"lock\":" + place.path("name") + ",\"token\":" + place.path("token") + "}";
    }

    private Wire.Reply send(List<String> items) {
        return http.put("/v1/heartbeat", "{\"leases\":[" + String.join(",", items) + "]}", JSON, token);
    }

    /** Each result's place or error, or else its TTL. */
    private List<String> beat(String... items) {
        return send(List.of(items)).json().path("leases").valueStream()
                .map(one -> one.at("/error/type").asString(one.path("place").asString(one.path("ttl").asString(""))))
                .toList();
    }

    private CanvassClient client() {
        CanvassClient client = CanvassClient.builder().nodes("http://127.0.0.1:" + SERVER.port())
                .timeout(Duration.ofMinutes(1)).token(token.replace("Authorization: Bearer ", "")).build();
        open.add(client);
        return client;
    }

    @Test
    void aHeartbeatShowsEachPlaceAndAnUnknownOrForbiddenLeaseAffectsNoOther() {
        JsonNode first = join(name, "c-1");
        JsonNode second = join(name, "c-2");
        JsonNode other = join("b/" + name, "c-3");
        String foreign = http.json("/v1/leases", "{\"ttl\":\"1h\"}", Rights.ADMIN).json().path("id").toString();
        rights.role("app", Rights.grant(Right.LOCK, "a/"));

        assertThat(beat("{\"id\":\"fffff\"}", item(first), item(other), "{\"id\":" + foreign + "}", item(second),
                        "{\"id\":" + first.path("lease") + "}"))
                .containsExactly("/problems/lease-not-found", "holding", "/problems/forbidden", "/problems/lease-not-found",
                        "waiting", "10s");
        release(first);
        assertThat(beat(item(first), item(second))).containsExactly("/problems/lease-not-found", "holding");
    }

    @Test
    void aPlaceIsGoneAlthoughItsLeaseLives() {
        String lease = http.json("/v1/leases", "{\"ttl\":\"1h\"}", token).json().path("id").toString();
        JsonNode place = http.put("/v1/locks/" + name, "{\"owner\":\"o\",\"lease\":" + lease + "}", JSON, token).json();
        JsonNode next = join(name, "c-1");
        release(place);
        assertThat(beat(item(place))).containsExactly("gone");
        release(next);
        assertThat(beat(item(place))).containsExactly("gone");
    }

    @Test
    void aDelayedCopyOfARequestNeitherShortensTheTtlNorTakesThePlaceAgain() {
        assertThat(join(name, "c-1", "key").status()).isEqualTo(201);
        assertThat(join(name, "c-2", "other").status()).isEqualTo(202);
        JsonNode held = http.put("/v1/locks/" + name, "{\"owner\":\"o\",\"id\":\"c-1\",\"ttl\":\"1h\"}", JSON, token).json();
        assertThat(SERVER.store().commands().getLast().getLockAcquire().getToken())
                .as("the token that lets the longer TTL pass on a low disk")
                .isEqualTo(held.path("token").asLong());

        join(name, "c-1", "key");
        assertThat(beat("{\"id\":" + held.path("lease") + "}")).containsExactly("1h");
        release(held);
        join(name, "c-1", "key");
        assertThat(http.get("/v1/locks/" + name, token).json().path("waiters").asInt()).isZero();
    }

    @Test
    void aHeartbeatTakesAHundredLeases() {
        String item = item(join(name, "c-1"));
        assertThat(send(Collections.nCopies(100, item)).json().path("leases").findValuesAsString("place")).hasSize(100);
        ApiTest.assertProblem(send(Collections.nCopies(101, item)), 400, "invalid-request");
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "", "{}", "\"1\"", "{\"id\":\"0\"}", "{\"id\":\"1\",\"token\":1}", "{\"id\":\"1\",\"lock\":\"a/\"}",
        "{\"id\":\"1\",\"lock\":\"\",\"token\":1}", "{\"id\":\"1\",\"lock\":\"a/\",\"election\":\"a/\",\"token\":1}"
    })
    void aMalformedHeartbeatIsRefused(String item) {
        ApiTest.assertProblem(send(List.of(item)), 400, "invalid-request");
    }

    @Test
    void aRequestEitherWaitsOrReturnsAtOnce() {
        ApiTest.assertProblem(
                http.put("/v1/locks/" + name + "?queue=true&wait=1s", "{\"owner\":\"o\",\"ttl\":\"9s\"}", JSON, token),
                400, "invalid-request");
    }

    private EventStream watch(String... targets) {
        String watches = URLEncoder.encode(String.join(" ", targets), StandardCharsets.UTF_8);
        EventStream stream = EventStream.open(http, "/v1/watch?progress=60s&watches=" + watches, token);
        open.add(stream);
        return stream;
    }

    private static String next(EventStream stream) {
        EventStream.Event event = stream.next();
        return event.data().path("watch") + " " + event.name();
    }

    @Test
    void onlyTheClientWhoseTurnHasComeIsTold() {
        JsonNode holder = join(name, "x-1");
        JsonNode first = join(name, "y-1");
        join(name, "x-2");
        EventStream stream = watch("/v1/turns/x/watch", "/v1/turns/y/watch");
        assertThat(List.of(next(stream), next(stream), next(stream), next(stream)))
                .containsExactly("0 connected", "1 connected", "0 turn", "1 turn");

        release(holder);
        assertThat(next(stream)).isEqualTo("1 turn");
        release(first);
        assertThat(next(stream)).isEqualTo("0 turn");
    }

    @Test
    void aNodeWithoutRoomForTurnsRefusesNoOtherWatch() {
        watch(Collections.nCopies(SERVER.queues().maxWaiting(), "/v1/turns/x/watch").toArray(String[]::new));
        EventStream stream = watch("/v1/turns/y/watch", "/v1/locks/" + name + "/watch");
        assertThat(List.of(next(stream), next(stream))).containsExactly("0 refused", "1 connected");
    }

    @Test
    void aClientWaitsForManyLocksWithOneWatch() {
        CanvassClient holder = client();
        CanvassClient rival = client();
        List<HeldLock> held = new ArrayList<>();
        List<CompletableFuture<Optional<HeldLock>>> waits = new ArrayList<>();
        for (int i = 0; i < 120; i++) {
            held.add(holder.lock(name + i).ttl(LONG).tryAcquire().orElseThrow());
            CanvassLock lock = rival.lock(name + i).ttl(i % 2 == 0 ? LONG : Duration.ofSeconds(10));
            waits.add(rival.async().acquire(lock, LONG));
            await().pollInterval(Duration.ofMillis(2)).forever().until(() -> !lock.state().orElseThrow().waiting().isEmpty());
        }
        await().forever().until(() -> SERVER.queues().count() == 1);
        assertThat(waits).noneMatch(CompletableFuture::isDone);

        held.forEach(HeldLock::close);
        assertThat(waits).allMatch(wait -> wait.join().isPresent());
    }

    @Test
    void aWaitWithALeaseGetsItsTurnOrLeavesTheQueue() {
        CanvassClient client = client();
        CanvassLock lock = client.lock(name).ttl(LONG);
        HeldLock held = lock.tryAcquire().orElseThrow();
        Lease lease = client.lease(LONG);
        assertThat(lock.acquireWith(lease, Duration.ofMillis(50))).isEmpty();
        assertThat(lock.state().orElseThrow().waiting()).isEmpty();

        CompletableFuture<Optional<Long>> wait =
                CompletableFuture.supplyAsync(() -> lock.acquireWith(lease, LONG), Thread::startVirtualThread);
        await().forever().until(() -> !lock.state().orElseThrow().waiting().isEmpty());
        held.close();
        assertThat(wait.join()).contains(lock.state().orElseThrow().holder().token());
    }

    @Test
    void aLostRightEndsAWaitAndALock() {
        CanvassClient client = client();
        CanvassLock lock = client.lock("b/" + name);
        CompletableFuture<Boolean> lost = new CompletableFuture<>();
        lock.tryAcquire().orElseThrow().onLost(() -> lost.complete(true));
        CompletableFuture<?> wait = client.async().acquire(lock, LONG);
        await().forever().until(() -> !lock.state().orElseThrow().waiting().isEmpty());

        rights.role("app", Rights.grant(Right.LOCK, "a/"));
        assertThatThrownBy(wait::join).hasCauseInstanceOf(DeniedException.class);
        lost.join();
    }
}
