package io.canvass.client;

import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

/** One URL is as good as several, a cancelled call sends nothing more, and a call ends in time. */
@Timeout(60)
@Tag("full")
class ConnectionsTest {
    private static final FakeNode.Behaviour OK = FakeNode.answers(200, "{\"revision\":7,\"token\":1,\"id\":\"a\",\"value\":1}");
    private static final Duration LONG = Duration.ofHours(1);

    private final List<AutoCloseable> open = new ArrayList<>();

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable one : open) {
            one.close();
        }
    }

    private FakeNode node(FakeNode.Behaviour behaviour) {
        FakeNode node = new FakeNode(behaviour);
        open.add(node);
        return node;
    }

    private CanvassClient client(CanvassClient.Builder builder, FakeNode node) {
        CanvassClient client = builder.nodes(node.url()).build();
        open.add(0, client);
        return client;
    }

    private CanvassClient client(Duration timeout, FakeNode node) {
        return client(CanvassClient.builder().timeout(timeout), node);
    }

    @ParameterizedTest
    @ValueSource(strings = {"put", "watch"})
    void aNewConnectionIsOpenedWhenAllOpenOnesAreSilent(String call) {
        int pooled = 30;
        Set<InetSocketAddress> silent = ConcurrentHashMap.newKeySet();
        CountDownLatch together = new CountDownLatch(pooled);
        CanvassClient client = client(Duration.ofSeconds(15), node(exchange -> {
            String path = exchange.getRequestURI().getPath();
            if (path.endsWith("/first")) {
                silent.add(exchange.getRemoteAddress());
                together.countDown();
                await(together);
                OK.answer(exchange);
            } else if (!silent.contains(exchange.getRemoteAddress())) {
                (path.endsWith("/watch") ? FakeNode.streams("{\"event\":\"connected\",\"revision\":4}\n") : OK).answer(exchange);
            }
        }));
        IntStream.range(0, pooled).mapToObj(i -> client.async().put("first", new byte[0])).toList().forEach(CompletableFuture::join);
        if (call.equals("put")) {
            assertThat(client.put("k", "v").revision()).isEqualTo(7);
        } else {
            assertThat(client.watch("k", (revision, changes) -> {}).revision()).isEqualTo(4);
        }
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"put", "get", "delete", "add", "commit", "derived", "composed"})
    void aCancelledCallEnds(String name) throws Exception {
        Semaphore arrived = new Semaphore(0);
        CompletableFuture<String> ended = new CompletableFuture<>();
        CanvassClient client = client(
                CanvassClient.builder().timeout(LONG).observer((method, resource, headers) -> ended::complete),
                node(exchange -> arrived.release()));
        AsyncCanvassClient async = client.async();
        CompletableFuture<?> call = switch (name) {
            case "put" -> async.put("k", new byte[0]);
            case "get" -> async.get("k");
            case "delete" -> async.delete("k");
            case "add" -> async.add(client.counter("k"), 1);
            case "commit" -> async.commit(client.transaction().put("k", "v"));
            case "derived" -> async.get("k").thenApply(entry -> 1).exceptionally(failure -> 2);
            default -> {
                CompletableFuture<Boolean> first = async.get("first").newIncompleteFuture();
                first.complete(true);
                yield first.thenCompose(done -> async.get("k"));
            }
        };
        arrived.acquire();
        call.cancel(true);
        assertThat(ended.get(10, TimeUnit.SECONDS)).isEqualTo("interrupted");
    }

    @Test
    void anInterruptedWriteIsNotSentAgain() {
        Thread caller = Thread.currentThread();
        CountDownLatch thrown = new CountDownLatch(1);
        AtomicInteger stale = new AtomicInteger();
        AtomicInteger later = new AtomicInteger();
        CanvassClient client = client(CanvassClient.builder().timeout(LONG).patience(LONG), node(exchange -> {
            if (exchange.getRequestURI().getPath().endsWith("/later")) {
                // This call outlasts the pauses after which the first one would be repeated.
                (later.incrementAndGet() < 6 ? FakeNode.disconnects() : OK).answer(exchange);
                return;
            }
            if (stale.incrementAndGet() == 1) {
                caller.interrupt();
                await(thrown);
            }
            FakeNode.disconnects().answer(exchange);
        }));
        assertThat(catchThrowableOfType(CanvassException.class, () -> client.put("stale", "v")).type()).isEqualTo("interrupted");
        int sent = stale.get();
        assertThat(Thread.interrupted()).isTrue();
        thrown.countDown();
        client.put("later", "v");
        assertThat(stale).hasValue(sent);
    }

    @Test
    void aThreadThatIsAlreadyInterruptedSendsNothing() {
        FakeNode node = node(OK);
        CanvassClient client = client(LONG, node);
        for (Runnable call : List.<Runnable>of(
                () -> client.put("k", "v"),
                () -> client.delete("k"),
                () -> client.deletePrefix("k"),
                () -> client.counter("k").add(1),
                () -> client.transaction().put("k", "v").commit())) {
            Thread.currentThread().interrupt();
            CanvassException failure = catchThrowableOfType(CanvassException.class, call::run);
            assertThat(Thread.interrupted()).isTrue();
            assertThat(failure.outcome()).isEqualTo(CanvassException.Outcome.NOT_APPLIED);
        }
        assertThat(node.requests()).isEmpty();
    }

    @Test
    void aBurstOfCallsHasBoundedConnectionsAndDoesNotDelayRenewals() throws InterruptedException {
        Set<String> begun = ConcurrentHashMap.newKeySet();
        CountDownLatch renewed = new CountDownLatch(1);
        CanvassClient client = client(LONG, node(exchange -> {
            String path = exchange.getRequestURI().getPath();
            if (path.startsWith("/v1/kv/")) {
                begun.add(path);
                return;
            }
            if (path.endsWith("/heartbeat")) {
                renewed.countDown();
            }
            OK.answer(exchange);
        }));
        client.lease(Duration.ofSeconds(16));
        List<CompletableFuture<Written>> burst = IntStream.range(0, 300).mapToObj(i -> client.async().put("k" + i, new byte[0])).toList();
        renewed.await();
        assertThat(begun.size()).isLessThanOrEqualTo(128);
        burst.forEach(call -> call.cancel(true));
    }

    @Test
    void requestsAtOneNodeShareTheirCheck() {
        Semaphore probed = new Semaphore(0);
        Calls calls = new Calls(HttpClient.newBuilder(), new Nodes(List.of(node(exchange -> probed.release()).url())), () -> "", LONG, CallObserver.NONE);
        open.add(0, calls);
        URI route = calls.nodes().inOrder().get(0);
        List<CompletableFuture<Boolean>> checks = IntStream.range(0, 100).mapToObj(i -> calls.probes().isAlive(route)).toList();
        assertThat(checks).allMatch(alive -> !alive.join());
        assertThat(probed.availablePermits()).isLessThanOrEqualTo(3);
    }

    @Test
    void aCallEndsInTimeAlthoughTheTokenSupplierBlocks() {
        CountDownLatch never = new CountDownLatch(1);
        open.add(never::countDown);
        UnavailableException failure;
        Duration timeout = Duration.ofMillis(50);
        // On a slow machine, a short time can end before the first attempt begins.
        do {
            timeout = timeout.multipliedBy(2);
            CanvassClient client = client(CanvassClient.builder().timeout(timeout).token(() -> {
                await(never);
                return "secret";
            }), node(OK));
            failure = catchThrowableOfType(UnavailableException.class, () -> client.put("k", "v"));
        } while (String.valueOf(failure.getMessage()).contains("not sent in time"));
        assertThat(failure).hasMessageContaining("Builder.token");
        assertThat(failure.outcome()).isEqualTo(CanvassException.Outcome.NOT_APPLIED);
    }

    @Test
    void aRenewalUsesTheLastTokenWhileTheSupplierBlocks() throws Exception {
        CountDownLatch never = new CountDownLatch(1);
        AtomicBoolean blocking = new AtomicBoolean();
        CompletableFuture<String> renewal = new CompletableFuture<>();
        CanvassClient client = client(CanvassClient.builder().token(() -> {
            if (blocking.get()) {
                await(never);
            }
            return "secret";
        }), node(exchange -> {
            blocking.set(true);
            if (exchange.getRequestURI().getPath().endsWith("/heartbeat")) {
                renewal.complete(exchange.getRequestHeaders().getFirst("Authorization"));
            }
            OK.answer(exchange);
        }));
        open.add(0, never::countDown);
        client.lease(Duration.ofSeconds(12));
        assertThat(renewal.get(30, TimeUnit.SECONDS)).isEqualTo("Bearer secret");
    }

    @Test
    void aTokenThatHasArrivedLeavesNoTimer() {
        Calls calls = new Calls(HttpClient.newBuilder(), new Nodes(List.of(node(OK).url())), () -> "secret", LONG, CallObserver.NONE);
        open.add(0, calls);
        // While the timer's thread is busy, a task leaves the queue only if it is cancelled.
        CountDownLatch busy = new CountDownLatch(1);
        calls.timer().execute(() -> {
            busy.countDown();
            await(new CountDownLatch(1));
        });
        await(busy);
        calls.tokens().now();
        assertThat(calls.tokens().next(Request.of("PUT", "/v1/locks/l").urgent()).join()).isEqualTo("secret");
        assertThat(calls.timer().getQueue()).isEmpty();
    }

    @Test
    void anUnderscoreInAHostIsNamed() {
        assertThatThrownBy(() -> CanvassClient.of("http://stack_canvass:8080")).hasMessageContainingAll("underscore", "Builder.nodes");
    }
}
