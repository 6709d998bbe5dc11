package io.canvass.kv.etcd.server;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

import com.google.protobuf.ByteString;
import io.canvass.kv.etcd.EtcdNode;
import io.canvass.kv.etcd.RawHttp;
import io.canvass.kv.etcd.server.Clients.Watcher;
import io.canvass.kv.fuzz.EtcdFuzz;
import io.canvass.kv.fuzz.Http2;
import io.canvass.kv.node.config.Capacity;
import io.canvass.kv.node.config.EtcdCapacity;
import io.canvass.kv.node.support.tasks.ClientClock;
import io.canvass.proto.etcd.KVGrpc;
import io.canvass.proto.etcd.RangeRequest;
import io.grpc.Status;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static io.canvass.kv.etcd.server.Clients.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Slow, idle and hostile clients on a node with few connections. The last test stops the node. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@ExtendWith(OutputCaptureExtension.class)
@Tag("full")
class PortBudgetsTest {
    private static final int CONNECTIONS = 12;

    private final EtcdNode node = EtcdNode.start("kv.etcd.max-connections=" + CONNECTIONS, "kv.shutdown.lame-duck=300ms");
    private final int port = node.etcdPort();
    private final KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(node.channel());
    private final List<AutoCloseable> clients = new ArrayList<>();
    private boolean stopped;

    private static ConditionFactory soon() {
        return await().atMost(Duration.ofMinutes(1)).pollInterval(Duration.ofMillis(20));
    }

    private <T extends AutoCloseable> T kept(T client) {
        clients.add(client);
        return client;
    }

    private Watcher watch(String key) throws InterruptedException {
        Watcher watcher = new Watcher(node.channel(), key);
        clients.add(() -> watcher.call.cancel("The test is over", null));
        return watcher;
    }

    private double gauge(String name, String... tags) {
        return Clients.gauge(node, name, tags);
    }

    @AfterEach
    void everythingIsGivenBack() throws Exception {
        for (AutoCloseable client : clients) {
            client.close();
        }
        clients.clear();
        if (!stopped) {
            soon().untilAsserted(() -> assertThat(List.of(
                            gauge("kv.etcd.calls"), gauge("kv.etcd.backlog.bytes"), gauge("kv.capacity.used", "budget", "body_bytes"),
                            gauge("kv.capacity.used", "budget", "result_bytes"), gauge("kv.capacity.used", "budget", "active_requests")))
                    .containsOnly(0.0));
            soon().until(() -> gauge("kv.etcd.connections") <= 1);
        }
    }

    @AfterAll
    void stop() {
        node.close();
    }

    @Test
    void aPauseOfThePortDoesNotCountWhileAClientIsConnected() {
        ClientClock clock = node.bean(ClientClock.class);
        long hourNanos = Duration.ofHours(1).toNanos();

        kv.put(put("pause", 1));

        assertThat(clock.at(System.nanoTime() + hourNanos) - clock.nanos()).isLessThan(hourNanos / 2);
    }

    @Test
    void idleConnectionsMakeRoomAndBusyOnesStay() throws Exception {
        Watcher busy = watch("room").readOn();
        while (clients.size() < CONNECTIONS) {
            kept(new RawHttp(port)).send("GET /version HTTP/1.1\r\nHalf: sent");
        }
        soon().until(() -> gauge("kv.etcd.connections") == CONNECTIONS);

        soon().ignoreExceptionsInstanceOf(IOException.class).until(() -> kept(new RawHttp(port)).get("/version").status() == 200);

        assertThat(gauge("kv.etcd.connections")).isEqualTo(CONNECTIONS);
        kv.put(put("room", 1));
        assertThat(busy.responses.take().getEventsCount()).isOne();
    }

    @Test
    void streamsLeavePlacesForShortCalls() throws Exception {
        kv.put(put("connected", 1));
        int calls = node.bean(EtcdCapacity.class).calls();
        RawGrpc greedy = kept(new RawGrpc(port));
        for (int i = 0; i < calls - calls / 5; i++) {
            greedy.open("Watch/Watch");
        }
        soon().until(() -> gauge("kv.etcd.calls") == calls - calls / 5);

        assertThat(watch("more").end.get().getDescription()).isEqualTo("etcdserver: too many requests");
        assertThat(kv.put(put("short", 1)).hasHeader()).isTrue();
    }

    @Test
    void halfSentRequestsLoseTheirMemoryToOthers() throws Exception {
        long budget = node.bean(Capacity.class).bodyBytes();
        RawGrpc stalled = kept(new RawGrpc(port));
        kept(new RawHttp(port)).send(RawHttp.head("POST", "/v3/kv/put", "Content-Length: " + (1 << 20)) + "{");
        for (long held = 1 << 20; held + (1 << 20) <= budget; held += 1 << 20) {
            stalled.open("KV/Put").data(0, Http2.message(0, 1 << 20));
        }
        soon().until(() -> gauge("kv.capacity.used", "budget", "body_bytes") > budget - (1 << 20));

        assertThat(kv.put(put("small", 1)).hasHeader()).isTrue();
        soon().ignoreExceptionsMatching(e -> e.toString().endsWith("etcdserver: too many requests"))
                .until(() -> kv.put(put("large", 1 << 20)).hasHeader());
    }

    @Test
    void watchersThatNeverReadAreCutOffAndOthersContinue() throws Exception {
        long limit = node.bean(EtcdCapacity.class).backlogBytes();
        Watcher reading = watch("events").readOn();
        RawGrpc deaf = kept(new RawGrpc(port));
        // WatchRequest{create_request{key: "events"}}
        byte[] create = Http2.message(0, 10, "\n\b\n\6events".getBytes(StandardCharsets.US_ASCII));
        int streams = (int) (limit / 1_000_000) + 5;
        for (int i = 0; i < streams; i++) {
            deaf.open("Watch/Watch").data(0, create);
        }
        soon().until(() -> gauge("kv.watch.streams") > streams);

        for (int i = 0; i < 3; i++) {
            kv.put(put("events", 1_000_000));
            assertThat(reading.responses.take().getEventsCount()).isOne();
        }

        soon().until(() -> gauge("kv.etcd.calls") < streams);
        soon().until(() -> gauge("kv.etcd.backlog.bytes") < limit);
    }

    @Test
    void aLargeResponseKeepsItsMemoryUntilItIsTaken() throws Exception {
        kv.put(put("unread", 1_000_000));
        byte[] range = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("unread")).build().toByteArray();

        kept(new RawGrpc(port)).open("KV/Range").data(Http2.END_STREAM, Http2.message(0, range.length, range));

        soon().until(() -> gauge("kv.etcd.backlog.bytes") > 10_000);
        assertThat(gauge("kv.capacity.used", "budget", "result_bytes")).isGreaterThanOrEqualTo(1_000_000);
    }

    @Test
    void randomTrafficGetsEtcdsAnswersAndLogsNothing(CapturedOutput log) throws IOException {
        long seed = Long.getLong("canvass.fuzz.seed", 1);
        Random numbers = new Random(seed);
        EtcdFuzz fuzz = new EtcdFuzz(port);

        for (int i = Integer.getInteger("canvass.fuzz.requests", 100); i > 0; i--) {
            long number = numbers.nextLong();
            assertThat(fuzz.next(number)).as("Seed %d, number %d", seed, number).isEmpty();
            soon().pollDelay(Duration.ZERO).until(() -> gauge("kv.etcd.connections") < CONNECTIONS / 2);
        }

        assertThat(log.getAll()).doesNotContain("\tat io.grpc.", "\tat io.canvass.kv.etcd.", "failed unexpectedly");
    }

    @Test
    void aSecondNodeNamesThePortThatIsInUse() {
        assertThatThrownBy(() -> EtcdNode.start("kv.etcd.port=" + port))
                .rootCause()
                .hasMessageStartingWith("kv.etcd.port is \"" + port + "\", but this node cannot listen on 127.0.0.1");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void aStoppingNodeEndsItsStreamsAndFinishesItsCalls() throws Exception {
        Watcher watcher = watch("never").readOn();
        RawHttp jsonWatcher = kept(new RawHttp(port));
        jsonWatcher.post("/v3/watch", "{\"create_request\":{\"key\":\"bmV2ZXI=\"}}");
        jsonWatcher.chunk();
        RawHttp writer = kept(new RawHttp(port)).send(RawHttp.head("POST", "/v3/kv/put", "Content-Length: 14") + "{\"key\":");
        RawHttp renewer = kept(new RawHttp(port)).send(RawHttp.head("POST", "/v3/lease/keepalive", "Content-Length: 8") + "{\"ID\":");
        soon().until(() -> gauge("kv.etcd.calls") == 4);

        stopped = true;
        CompletableFuture<Void> stopping = CompletableFuture.runAsync(node::close);

        Status end = watcher.end.get();
        assertThat(end.getCode() + " " + end.getDescription()).isEqualTo("UNAVAILABLE etcdserver: server stopped");
        assertThat(jsonWatcher.chunk()).contains("\"grpc_code\":14");
        soon().until(this::isPortClosed);
        RawHttp.Reply late = writer.send("\"YQ==\"}").reply();
        assertThat(late.status()).isEqualTo(200);
        assertThat(late.headers()).containsEntry("connection", "close");
        assertThat(renewer.send("7}").reply().status()).isEqualTo(200);
        assertThat(renewer.chunk()).contains("\"ID\":\"7\"");
        stopping.get();
    }

    private boolean isPortClosed() {
        try (RawHttp _ = new RawHttp(port)) {
            return false;
        } catch (IOException _) {
            return true;
        }
    }
}
