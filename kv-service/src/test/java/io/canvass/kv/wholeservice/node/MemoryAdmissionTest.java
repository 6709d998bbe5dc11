package io.canvass.kv.wholeservice.node;

import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.canvass.kv.api.HttpPath;
import io.canvass.kv.api.TestServer;
import io.canvass.kv.api.Wire;
import io.canvass.kv.node.config.Capacity;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.replication.MemoryBudget;
import io.canvass.kv.node.replication.ResultMemory;
import io.canvass.kv.node.service.BudgetInternals;
import io.canvass.kv.node.service.Budgets;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.runtime.Host;
import io.micrometer.core.instrument.MeterRegistry;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

import static io.canvass.kv.node.service.BudgetInternals.ACTIVE_REQUESTS;
import static io.canvass.kv.node.service.BudgetInternals.BODIES;
import static io.canvass.kv.node.service.BudgetInternals.RESULTS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Large bodies and results share a budget. Past it they are refused, while small requests go on. */
@Timeout(120)
@Tag("full")
class MemoryAdmissionTest {
    private static final int MIB = 1 << 20;
    private static final int THREADS = 32;
    private static final String LARGE = "x".repeat(MIB);
    private static final String NDJSON = "application/x-ndjson";

    private static final TestServer SERVER = start();

    private final List<Socket> sockets = new ArrayList<>();
    private final Wire http = new Wire(SERVER.port());
    private final Budgets budgets = SERVER.bean(Budgets.class);
    private final Budgets.Memory bodies = BudgetInternals.bodies(budgets);

    private static TestServer start() {
        // No timeout of Tomcat's ends a stalled request during a test.
        KvProperties settings = TestServer.settings("value.max-size=1MB", "request.body-timeout=10m", "watch.buffer-size=8MB",
                "watch.max-buffered-size=64MB", "stream.max-open=4", "request.timeout=2s");
        Capacity usual = Capacity.of(settings);
        Capacity small = new Capacity(usual.watches(), usual.waiters(), 2 * MIB, 2 * MIB, usual.watchBufferBytes(), THREADS,
                usual.connections(), usual.slowClientBytes(), usual.logBytes(), usual.responseBytes(), 0,
                usual.leases(), usual.files());
        return TestServer.start(settings, List.<Object>of(small, new ResultMemory(Host.SYSTEM, small.resultBytes())),
                "--server.tomcat.connection-timeout=10m");
    }

    @AfterAll
    static void stop() {
        SERVER.stop();
    }

    @BeforeEach
    void empty() {
        SERVER.store().reset();
    }

    @AfterEach
    void everythingIsGivenBack() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        await().until(() -> bodies.budget().usedBytes() == 0 && budgets.results.budget().usedBytes() == 0);
        await().until(() -> used("active_requests") == 0 && SERVER.hub().openCount() == 0);
    }

    private double used(String budget) {
        return SERVER.bean(MeterRegistry.class).get("kv.capacity.used").tag("budget", budget).gauge().value();
    }

    private Socket keep(Socket socket) {
        sockets.add(socket);
        return socket;
    }

    private static MemoryBudget.Hold all(Budgets.Memory memory) throws InterruptedException {
        return memory.budget().reserveMore(0, memory.budget().maxBytes(), Duration.ZERO).orElseThrow();
    }

    private static void assertOverloaded(JsonNode problem, String limit) {
        assertThat(problem.path("status").asInt()).as("%s", problem).isEqualTo(503);
        assertThat(problem.path("outcome").asString()).isEqualTo("not-applied");
        assertThat(problem.path("property").asString()).isEqualTo(limit);
    }

    @Test
    void aLargeBodyIsRefusedBeforeItIsReadAndSmallWritesGoOn() throws Exception {
        try (MemoryBudget.Hold _ = all(bodies)) {
            Socket waitsToSend = keep(Requests.begin(SERVER, "PUT /v1/kv/large", "Expect: 100-continue\r\n", MIB, ""));
            assertOverloaded(Requests.reply(waitsToSend).json(), BODIES);

            assertThat(http.put("/v1/kv/small?prev=true", "v").status()).isEqualTo(201);
        }
        assertThat(SERVER.store().contents()).containsOnlyKeys("small");
        assertThat(http.put("/v1/kv/large", LARGE).status()).isEqualTo(201);
    }

    @Test
    void everyKindOfBodyIsCounted() throws Exception {
        String put = "{\"put\":{\"key\":\"k\",\"value\":\"" + LARGE + "\"}}";
        try (MemoryBudget.Hold _ = all(bodies)) {
            assertOverloaded(http.json("/v1/txn", "{\"then\":[" + put + "]}").json(), BODIES);
            assertOverloaded(http.post("/v1/batch", NDJSON, put + "\n").lines().getFirst(), BODIES);
            String manySmall = IntStream.range(0, 400)
                    .mapToObj(n -> "{\"key\":\"k" + n + "\",\"value\":\"" + "v".repeat(1000) + "\"}\n")
                    .collect(Collectors.joining());
            assertOverloaded(http.post("/v1/import", NDJSON, manySmall).json(), BODIES);
            assertOverloaded(http.raw("PUT /v1/kv/k HTTP/1.1\r\nHost: test\r\nTransfer-Encoding: chunked\r\n\r\n"
                    + Integer.toHexString(MIB) + "\r\n" + LARGE + "\r\n0\r\n\r\n").json(), BODIES);
        }
        assertThat(SERVER.store().commands()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v1/kv/large", "/v1/kv/large?history=true", "/v1/kv?prefix=l", "/v1/export", "/v1/watch?prefix=&initial=true"})
    void everyKindOfLargeReadIsCounted(String target) throws Exception {
        http.put("/v1/kv/large", LARGE);
        http.put("/v1/kv/small", "v");
        try (MemoryBudget.Hold _ = all(budgets.results)) {
            assertOverloaded(http.get(target).json(), RESULTS);
            assertThat(http.get("/v1/kv/small").status()).isEqualTo(200);
        }
    }

    @Test
    void aWatchWaitsForTheMemoryOfALargePastChange() throws Exception {
        http.put("/v1/kv/large", LARGE);
        InputStream stream;
        try (MemoryBudget.Hold _ = all(budgets.results)) {
            stream = keep(Requests.begin(SERVER, "GET /v1/watch?prefix=&from-revision=1", "", 0, "")).getInputStream();
            assertThat(stream.readNBytes(12)).asString().isEqualTo("HTTP/1.1 200");
            await().during(Duration.ofSeconds(1)).until(() -> stream.available() < 2000);
        }
        assertThat(stream.readNBytes(MIB)).hasSize(MIB);
    }

    @Test
    void aWriteWhoseResultDoesNotFitIsNotApplied() throws Exception {
        http.put("/v1/kv/large", LARGE);
        try (MemoryBudget.Hold _ = all(budgets.results)) {
            assertOverloaded(http.delete("/v1/kv/large?prev=true").json(), RESULTS);
            assertOverloaded(
                    http.post("/v1/batch", NDJSON, "{\"delete\":{\"key\":\"large\",\"prev\":true}}\n").lines().getFirst(), RESULTS);
        }
        assertThat(SERVER.store().contents()).containsKey("large");
    }

    @Test
    void aWatchWaitsForMemoryAndMissesNothing() throws Exception {
        Socket watch = keep(Requests.begin(SERVER, "GET /v1/watch?prefix=", "", ""));
        Requests.readUntil(watch, "connected");
        try (MemoryBudget.Hold _ = all(budgets.results)) {
            http.put("/v1/kv/large", LARGE);
            await().until(budgets.results.budget()::hasWaiters);
            await().pollInterval(Duration.ofMillis(10)).until(() -> !budgets.results.budget().hasWaiters());
        }
        Requests.readUntil(watch, "\"key\":\"large\"");
    }

    @Test
    void aBatchReservesOnlyWhatItKeeps() throws Exception {
        String lines = IntStream.range(0, 3000)
                .mapToObj(n -> "{\"put\":{\"key\":\"k" + n + "\",\"value\":\"" + "v".repeat(1000) + "\"}}\n")
                .collect(Collectors.joining());
        try (MemoryBudget.Hold _ =
                bodies.budget().reserveMore(0, 2 * MIB - 256 * 1024, Duration.ZERO).orElseThrow()) {
            assertThat(http.post("/v1/batch", NDJSON, lines).lines())
                    .hasSize(3000)
                    .allSatisfy(line -> assertThat(line.path("status").asInt()).isEqualTo(201));
        }
    }

    /** A plain GET takes the fast path, and one with a query does not. */
    @ParameterizedTest
    @ValueSource(strings = {"/v1/kv/huge", "/v1/kv/huge?consistency=local"})
    void aClientThatNeverReadsGivesWayToOthers(String target) {
        http.put("/v1/kv/large", LARGE);
        // Larger than the budget and than the socket's buffers.
        SERVER.store().seed(Bytes.ofUtf8("huge"), new byte[16 * MIB]);
        keep(Requests.begin(SERVER, "GET " + target, "", ""));
        await().until(() -> budgets.results.budget().usedBytes() == 2 * MIB);

        await().atMost(Duration.ofMinutes(1)).until(() -> http.get("/v1/kv/large").status() == 200);
    }

    @Test
    void stalledUploadsGiveWayToOthers() throws IOException {
        Socket stalled = keep(Requests.begin(SERVER, "PUT /v1/kv/a", "", MIB, "x"));
        // Only the upload that stalls first is sure to be cut off.
        await().until(() -> bodies.budget().usedBytes() > 0);
        keep(Requests.begin(SERVER, "PUT /v1/kv/b", "", MIB, "x"));
        await().until(() -> bodies.budget().usedBytes() == 2 * MIB);

        await().atMost(Duration.ofMinutes(1)).until(() -> http.put("/v1/kv/large", LARGE).status() == 201);

        assertOverloaded(Requests.reply(stalled).json(), BODIES);
        assertThat(SERVER.store().contents()).containsOnlyKeys("large");
    }

    @Test
    void stalledSmallRequestsGiveTheirThreadsToOthers() {
        int threads = THREADS - THREADS / 4;
        // The server disconnects them after two seconds, which a slow test may need. Then others take their places.
        Wire.Reply refused = await().until(() -> {
            for (int n = (int) used("active_requests"); n < threads; n++) {
                keep(Requests.begin(SERVER, "PUT /v1/kv/a?prev=true", "", 10, "x"));
            }
            return used("active_requests") == threads ? Optional.of(http.put("/v1/kv/early?prev=true", "v")) : Optional.<Wire.Reply>empty();
        }, reply -> reply.filter(answer -> answer.status() >= 300).isPresent()).orElseThrow();
        assertOverloaded(refused.json(), ACTIVE_REQUESTS);
        assertThat(http.get("/v1/version").status()).as("a control request").isEqualTo(200);
        await().atMost(Duration.ofMinutes(1)).until(() -> http.put("/v1/kv/small?prev=true", "v").status() == 201);
    }

    @ParameterizedTest
    @EnumSource
    void watchersThatNeverReadDoNotHoldUpOneThatDoes(HttpPath path) throws IOException {
        for (int n = 0; n < THREADS; n++) {
            Requests.readUntil(keep(Requests.begin(SERVER, "GET /v1/watch?prefix=", path.header(), "")), "connected");
        }
        Socket reader = keep(Requests.begin(SERVER, "GET /v1/watch?key=last", "", ""));
        Requests.readUntil(reader, "connected");
        // Small events need no memory from the budget, and together they overfill every socket buffer.
        byte[] value = "x".repeat(15_000).getBytes(StandardCharsets.US_ASCII);
        await().atMost(Duration.ofMinutes(1)).pollInterval(Duration.ofMillis(10)).until(() -> {
            for (int n = 0; n < 10; n++) {
                SERVER.store().seed(Bytes.ofUtf8("filler"), value);
            }
            return SERVER.hub().openCount() <= THREADS;
        });

        http.put("/v1/kv/last", "seen");

        Requests.readUntil(reader, "\"value\":\"seen\"");
    }
}
