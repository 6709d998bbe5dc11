package io.canvass.kv.http.watch;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;

import io.canvass.client.CanvassClient;
import io.canvass.client.CanvassException;
import io.canvass.client.Change;
import io.canvass.client.DeniedException;
import io.canvass.client.HeldLock;
import io.canvass.client.PrefixCache;
import io.canvass.client.RevisionCompactedException;
import io.canvass.client.Watch;
import io.canvass.client.WatchListener;
import io.canvass.client.WatchTarget;
import io.canvass.kv.api.ApiTest;
import io.canvass.kv.api.TestServer;
import io.canvass.kv.api.Wire;
import io.canvass.kv.node.service.Rights;
import io.canvass.kv.store.model.Right;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Compact;
import io.canvass.raft.core.Bytes;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Several watches share one stream, on the wire and in the Java client. */
@Timeout(60)
@Tag("full")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SharedStreamTest {
    private static final TestServer SERVER = TestServer.guarded();

    private final Wire http = new Wire(SERVER.port());
    private final List<AutoCloseable> open = new ArrayList<>();
    private final Rights rights = new Rights(SERVER.store());
    private String token = "";

    /** The store is not reset, because the hub remembers its history. */
    @BeforeEach
    void givenATokenAndNoKeys() {
        for (String prefix : List.of("a/", "b/")) {
            assertThat(http.delete("/v1/kv?prefix=" + prefix, Rights.ADMIN).status()).isEqualTo(200);
        }
        token = rights.token("app", Rights.grant(Right.READ, "a/"), Rights.grant(Right.READ, "b/"),
                Rights.grant(Right.LOCK, "a/"));
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable one : open) {
            one.close();
        }
        awaitPlaces(0);
    }

    @AfterAll
    static void stop() {
        SERVER.stop();
    }

    private static void awaitPlaces(int places) {
        await().pollInterval(Duration.ofMillis(10)).forever().until(() -> SERVER.hub().openCount() == places);
    }

    private static long put(String key, int bytes) {
        return SERVER.store().seed(Bytes.ofUtf8(key), new byte[bytes]).modRevision();
    }

    private static String url(List<String> targets) {
        return "/v1/watch?watches=" + URLEncoder.encode(String.join(" ", targets), StandardCharsets.UTF_8);
    }

    private EventStream stream(List<String> targets) {
        // On a busy machine, the test server's frequent progress would come before the watches have caught up.
        EventStream stream = EventStream.open(http, url(targets) + "&progress=60s", token);
        open.add(stream);
        assertThat(stream.status()).isEqualTo(200);
        return stream;
    }

    /** The events until each watch has caught up, as their watch, name and error. */
    private static List<String> start(EventStream stream) {
        List<String> events = new ArrayList<>();
        for (EventStream.Event event = stream.any(); !event.name().equals("progress"); event = stream.any()) {
            assertThat(event.id()).isEmpty();
            events.add(event.data().path("watch") + " " + event.name() + event.data().at("/error/type").asString(""));
        }
        return events;
    }

    private CanvassClient client(CanvassClient.Builder builder) {
        CanvassClient client = builder.nodes("http://127.0.0.1:" + SERVER.port()).timeout(Duration.ofMinutes(1))
                .token(token.replace("Authorization: Bearer ", "")).build();
        open.add(client);
        return client;
    }

    @Test
    void aRefusedWatchLeavesTheOthersRunning() {
        put("a/1", 1);
        long kept = put("a/1", 1);
        SERVER.store().apply(Command.newBuilder().setCompact(Compact.newBuilder().setRevision(kept)).build());
        EventStream stream = stream(List.of("/v1/watch?prefix=secret/", "/v1/watch?prefix=b/", "/v1/locks/b/l/watch",
                "/v1/watch?prefix=a/&from-revision=1", "/v1/watch?prefix=a/&from-revision=999999", "/v1/watch?prefx=a/",
                "/v1/watch?prefix=a/&initial=true", "/v1/elections/a/e/watch"));

        assertThat(start(stream)).containsExactly("0 refused/problems/forbidden", "1 connected",
                "2 refused/problems/forbidden", "3 refused/problems/revision-compacted",
                "4 refused/problems/revision-in-future", "5 refused/problems/invalid-request", "6 connected",
                "7 connected", "6 item", "6 synced", "7 change");
        put("secret/1", 1);
        long revision = put("b/1", 1);
        assertThat(stream.next().data().toString()).startsWith("{\"watch\":1,\"revision\":" + revision);
    }

    @Test
    void aProgressIsBehindUntilTheStreamHasCaughtUp() {
        // More than the sockets hold, so the stream cannot catch up before it is read.
        long first = put("a/large", 1 << 20);
        long last = first;
        for (int i = 0; i < 20; i++) {
            last = put("a/large", 1 << 20);
        }
        String every = "&progress=1s";
        EventStream slow = EventStream.open(
                http, url(List.of("/v1/watch?prefix=b/", "/v1/watch?prefix=a/&from-revision=" + first)) + every, token);
        open.add(slow);
        EventStream clock = EventStream.open(http, url(List.of("/v1/watch?prefix=b/")) + every, token);
        open.add(clock);
        start(clock);
        start(clock);

        int behind = 0;
        long delivered = 0;
        for (EventStream.Event event = slow.any(); ; event = slow.any()) {
            if (!event.name().equals("progress")) {
                delivered = event.data().path("revision").asLong(0);
            } else if (event.data().path("behind").asBoolean(false)) {
                behind++;
            } else {
                break;
            }
        }
        assertThat(delivered).isEqualTo(last);
        assertThat(behind).isPositive();
    }

    @Test
    void aStreamEndsIfAllItsWatchesAreRefused() {
        EventStream stream = stream(List.of("/v1/watch?prefix=secret/"));
        assertThat(stream.any().name()).isEqualTo("refused");
        assertThat(stream.line()).isEmpty();
    }

    /** It runs first, so that it also starts on an empty store. */
    @Order(1)
    @ParameterizedTest
    @CsvSource({"1, 1", "10, 1", "11, 2", "64, 7"})
    void tenWatchesTakeOnePlace(int watches, int places) {
        List<String> targets = Collections.nCopies(watches, "/v1/watch?prefix=a/&initial=true");
        assertThat(start(stream(targets))).hasSize(2 * watches);
        assertThat(SERVER.hub().openCount()).isEqualTo(places);
    }

    @Test
    void aMalformedRequestIsRefusedAsAWhole() {
        String valid = "/v1/watch?prefix=a/";
        for (String wrong : List.of(url(Collections.nCopies(65, valid)), url(List.of()), url(List.of(valid, "")),
                url(List.of("/v1/kv/a/1")), url(List.of(valid + "\u00fc")), url(List.of(valid)) + "&prefix=a/")) {
            ApiTest.assertProblem(http.get(wrong, token), 400, "invalid-request");
        }
        ApiTest.assertProblem(http.get(url(List.of(valid)), token, "Last-Event-ID: 1"), 400, "invalid-request");
    }

    @Test
    void aLongHistoryDoesNotDelayAnotherWatch() {
        long from = put("b/1", 1);
        for (int i = 0; i < 40; i++) {
            put("a/" + i, 30_000);
        }
        List<String> events = start(stream(
                List.of("/v1/watch?prefix=a/&from-revision=" + from, "/v1/watch?prefix=b/&initial=true")));
        assertThat(events.indexOf("1 synced")).isBetween(0, 10);
    }

    @Test
    void progressComesWithoutATimerOfItsOwn() {
        try (EventStream stream = EventStream.open(http, "/v1/watch?prefix=a/&progress=2s", token)) {
            stream.block();
            assertThat(stream.any().name()).isEqualTo("progress");
        }
    }

    private static long watchThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName).filter("canvass-watch"::equals).count();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aClientsWatchesShareAThreadAndMissNothingWhileOthersComeAndGo(boolean jdk) throws InterruptedException {
        CanvassClient client = client(jdk ? CanvassClient.builder().jdkHttpClientOnly() : CanvassClient.builder());
        long before = watchThreads();
        List<Long> seen = new CopyOnWriteArrayList<>();
        AtomicInteger connects = new AtomicInteger();
        client.watch("a/", new WatchListener() {
            @Override
            public void changed(long revision, List<Change> changes) {
                seen.add(revision);
            }

            @Override
            public void connected(Optional<String> clusterId) {
                connects.incrementAndGet();
            }
        });
        BlockingQueue<String> holders = new LinkedBlockingQueue<>();
        client.lock("a/l").watchHolder(holder -> holders.add(holder.orElse("none")));
        List<Long> written = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            written.add(put("a/" + i, 1));
            PrefixCache cache = client.cache("a/");
            assertThat(cache.snapshot().entries()).hasSize(i + 1);
            if (i % 2 == 0) {
                cache.close();
            }
        }
        assertThatThrownBy(() -> client.cache("secret/")).isInstanceOf(DeniedException.class);
        assertThatThrownBy(() -> client.cache("a/".repeat(600))).hasMessageContaining("bytes long");
        try (HeldLock _ = client.lock("a/l").owner("me").tryAcquire().orElseThrow()) {
            assertThat(List.of(holders.take(), holders.take())).containsExactly("none", "me");
        }
        written.add(put("a/last", 1));

        await().forever().until(() -> seen.contains(written.getLast()));
        assertThat(seen).isEqualTo(written);
        assertThat(connects).hasValue(1);
        await().forever().until(() -> watchThreads() <= before + 1);
    }

    private static WatchListener into(BlockingQueue<String> seen) {
        return new WatchListener() {
            @Override
            public void changed(long revision, List<Change> changes) {
                seen.add(changes.getFirst().key());
            }

            @Override
            public void disconnected(CanvassException reason) {
                seen.add("disconnected");
            }

            @Override
            public void ended(CanvassException reason) {
                seen.add(reason.type());
            }
        };
    }

    private static void compactAll() {
        put("c", 1);
        long kept = put("c", 1);
        SERVER.store().apply(Command.newBuilder().setCompact(Compact.newBuilder().setRevision(kept)).build());
    }

    @Test
    void aWatchThatOpensOrClosesAfterACompactionEndsNoOther() throws InterruptedException {
        CanvassClient client = client(CanvassClient.builder());
        BlockingQueue<String> seen = new LinkedBlockingQueue<>();
        client.watch("a/", into(seen));
        for (int i = 0; i < 5; i++) {
            compactAll();
            client.watch("b/", (_, _) -> {}).close();
            compactAll();
            put("b/1", 1);
            put("a/" + i, 1);
            assertThat(seen.take()).isEqualTo("a/" + i);
        }
    }

    @Test
    void aWatchWithMuchInitialDataGetsAllOfItAndStopsNoOther() throws InterruptedException {
        CanvassClient client = client(CanvassClient.builder());
        BlockingQueue<String> seen = new LinkedBlockingQueue<>();
        client.watch("a/", into(seen));
        for (int i = 0; i < 60; i++) {
            put("b/" + i, 30_000);
        }
        assertThat(client.cache("b/").snapshot().entries()).hasSize(60);
        put("a/1", 1);
        assertThat(seen.take()).isEqualTo("a/1");
    }

    @Test
    void aWatchThatAFullNodeRefusesStopsNoOtherAndBeginsWhenThereIsRoom() throws InterruptedException {
        CanvassClient client = client(CanvassClient.builder());
        BlockingQueue<String> seen = new LinkedBlockingQueue<>();
        client.watch("a/", into(seen));
        List<EventStream> others = new ArrayList<>();
        for (int size = 32, places = 1; size > 0; ) {
            EventStream other = EventStream.open(http, url(Collections.nCopies(size, "/v1/locks/a/l/watch")), token);
            others.add(other);
            if (other.status() == 200) {
                places += size;
            } else {
                size /= 2;
            }
            // A refused request gives its places back after its response.
            awaitPlaces(places);
        }
        open.addAll(others);
        long threads = watchThreads();
        CompletableFuture<Watch> further = CompletableFuture.supplyAsync(
                () -> client.lock("a/l").watchHolder(_ -> {}), task -> Thread.ofPlatform().start(task));
        await().forever().until(() -> watchThreads() > threads);

        for (int i = 0; i < 5; i++) {
            put("a/" + i, 1);
            assertThat(seen.take()).isEqualTo("a/" + i);
        }
        assertThat(further).isNotDone();
        others.forEach(EventStream::close);
        further.join();
        assertThat(seen).isEmpty();
    }

    @Test
    void aChangeThatTwoStreamsBringIsReportedOnce() throws InterruptedException {
        CanvassClient client = client(CanvassClient.builder());
        List<Long> seen = new CopyOnWriteArrayList<>();
        client.watch("a/", (revision, _) -> seen.add(revision));
        Thread others = Thread.ofPlatform().start(() -> {
            for (int i = 0; i < 30; i++) {
                client.watch("a/", (_, _) -> {}).close();
            }
        });
        List<Long> written = new ArrayList<>();
        do {
            written.add(put("a/1", 1));
        } while (!others.join(Duration.ofMillis(1)));

        await().forever().until(() -> seen.contains(written.getLast()));
        assertThat(seen).isEqualTo(written);
        // The closed watches leave the node, too.
        await().forever().until(() -> put("a/1", 1) > 0 && SERVER.hub().openCount() == 1);
    }

    @Test
    void aClientOpensAnotherStreamAboveTheLimit() {
        CanvassClient client = client(CanvassClient.builder());
        List<PrefixCache> caches = Collections.nCopies(70, "a/").parallelStream().map(client::cache).toList();
        put("a/1", 1);
        await().forever().until(() -> caches.stream().allMatch(cache -> cache.get("a/1").isPresent()));
    }

    @Test
    void aBlockedListenerDelaysNoOtherWatchAndMissesNothing() throws InterruptedException {
        CanvassClient client = client(CanvassClient.builder());
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        open.add(() -> released.complete(true));
        List<Long> slow = new CopyOnWriteArrayList<>();
        BlockingQueue<Long> quick = new LinkedBlockingQueue<>();
        Watch blocked = client.watch("a/", (revision, _) -> {
            released.join();
            slow.add(revision);
        });
        client.watch("a/", (revision, _) -> quick.add(revision));
        List<Long> written = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            written.add(put("a/1", 30_000));
            assertThat(quick.take()).isEqualTo(written.getLast());
        }
        assertThat(blocked.revision()).isLessThan(written.getFirst());

        released.complete(true);
        await().forever().until(() -> blocked.revision() >= written.getLast());
        assertThat(slow).isEqualTo(written);
    }

    @Test
    void aListenerCanStartAWatch() {
        CanvassClient client = client(CanvassClient.builder());
        CompletableFuture<PrefixCache> inner = new CompletableFuture<>();
        client.watch("a/", (_, _) -> inner.complete(client.cache("a/")));
        put("a/1", 1);
        assertThat(inner.join().get("a/1")).isPresent();
    }

    @Test
    void aLostRightOrACompactionEndsOnlyItsWatch() throws InterruptedException {
        CanvassClient client = client(CanvassClient.builder());
        BlockingQueue<String> seen = new LinkedBlockingQueue<>();
        WatchListener listener = into(seen);
        compactAll();
        client.watch("a/", listener);
        client.watch("b/", listener);
        assertThatThrownBy(() -> client.watch(WatchTarget.prefix("a/").after(0), listener))
                .isInstanceOf(RevisionCompactedException.class);

        rights.role("app", Rights.grant(Right.READ, "a/"));
        put("b/1", 1);
        assertThat(seen.take()).isEqualTo("forbidden");
        put("a/1", 1);
        assertThat(seen.take()).isEqualTo("a/1");
    }
}
