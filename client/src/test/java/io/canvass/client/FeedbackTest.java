package io.canvass.client;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import com.sun.net.httpserver.HttpExchange;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.canvass.client.SocketPoolTest.await;
import static org.assertj.core.api.Assertions.assertThat;

/** A slow cluster gets no more work than a fast one, a hung node fails no call, and clients stay spread. */
@Timeout(120)
@Tag("gate")
class FeedbackTest {
    private static final Duration LONG = Duration.ofHours(1);
    /** The time that a renewal has with a TTL of 10 s. */
    private static final Duration RENEWAL_TIME = Duration.ofMillis(5500);
    private static final FakeNode.Behaviour OK = FakeNode.answers(200, "{}");

    private final AtomicLong clock = new AtomicLong();
    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private final List<Node> nodes = List.of(new Node(), new Node(), new Node());

    private final class Node {
        private final Set<InetSocketAddress> connections = ConcurrentHashMap.newKeySet();
        private volatile FakeNode.Behaviour behaviour = OK;
        private final FakeNode server = new FakeNode(exchange -> {
            connections.add(exchange.getRemoteAddress());
            behaviour.answer(exchange);
        });

        Node() {
            open.push(server);
        }
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable one : open) {
            one.close();
        }
    }

    private Calls client(Duration patience) {
        List<String> urls = nodes.stream().map(node -> node.server.url()).toList();
        Nodes routes = new Nodes(urls, patience, InetAddress::getAllByName, clock::get);
        Calls calls = new Calls(HttpClient.newBuilder(), routes, new Tokens.Fixed(""), LONG, CallObserver.NONE);
        open.push(calls);
        return calls;
    }

    private static Request renewal() {
        return Request.of("PUT", "/v1/heartbeat").urgent();
    }

    private static void renew(Calls calls) {
        assertThat(calls.send(renewal()).join().status()).isEqualTo(200);
    }

    private Node nodeAt(Calls calls, int place) {
        String url = calls.nodes().inOrder().get(place).toString();
        return nodes.stream().filter(node -> node.server.url().equals(url)).findAny().orElseThrow();
    }

    private static void answerSlowly(HttpExchange exchange) throws IOException {
        try {
            Thread.sleep(50);
        } catch (InterruptedException e) {
            throw new InterruptedIOException();
        }
        OK.answer(exchange);
    }

    @Test
    void aSlowAnswerRaisesThePatienceForHalfAMinute() {
        nodes.forEach(node -> node.behaviour = FeedbackTest::answerSlowly);
        Calls calls = client(Duration.ofMillis(20));

        renew(calls);
        assertThat(calls.nodes().patience().now()).isGreaterThanOrEqualTo(Duration.ofMillis(50));

        clock.addAndGet(Patience.LIMIT.toNanos());
        assertThat(calls.nodes().patience().now()).hasMillis(20);
    }

    @Test
    void oneAnswerWithinThePatienceDoesNotRaiseIt() {
        Patience patience = new Patience(Nodes.PATIENCE, clock::get);
        patience.took(Nodes.PATIENCE.toNanos());

        assertThat(patience.now()).isEqualTo(Nodes.PATIENCE);
    }

    @Test
    void fastAnswersLowerThePatienceAgain() {
        Patience patience = new Patience(Nodes.PATIENCE, clock::get);
        patience.took(LONG.toNanos());
        assertThat(patience.now()).isEqualTo(Patience.LIMIT);

        LongStream.range(0, 13).forEach(patience::took);
        assertThat(patience.now()).isEqualTo(Nodes.PATIENCE);
    }

    @Test
    void aSlowClusterGetsOneRequestForEachRenewalOnOneConnection() {
        nodes.forEach(node -> node.behaviour = FeedbackTest::answerSlowly);
        Calls calls = client(Duration.ofMillis(1));

        for (int i = 0; i < 12; i++) {
            // A busy machine adds to the nodes' delay.
            calls.nodes().patience().took(Patience.LIMIT.toNanos());
            renew(calls);
        }

        assertThat(nodes).map(node -> node.server.requests().size()).containsExactlyInAnyOrder(12, 0, 0);
        assertThat(nodes).map(node -> node.connections.size()).containsExactlyInAnyOrder(1, 0, 0);
    }

    /** When each attempt of a renewal begins if no node answers, in milliseconds. */
    private List<Long> attemptsAfterLatency(long millis) {
        return attemptsAfterLatency(millis, renewal());
    }

    private List<Long> attemptsAfterLatency(long millis, Request request) {
        Calls calls = client(Nodes.PATIENCE);
        for (int answers = 0; answers < 2; answers++) {
            calls.nodes().patience().took(Duration.ofMillis(millis).toNanos());
        }
        Attempts attempts = new Attempts(calls, request, RENEWAL_TIME);
        List<Long> starts = new ArrayList<>();
        for (long left = RENEWAL_TIME.toNanos(); left > 0; left -= attempts.silenceNanos(left)) {
            attempts.begin();
            starts.add(RENEWAL_TIME.minusNanos(left).toMillis());
        }
        return starts;
    }

    @ParameterizedTest
    @ValueSource(longs = {100, 900, 1500, 2500})
    void aSecondAttemptWaitsForTheUsualLatency(long millis) {
        assertThat(attemptsAfterLatency(millis).get(1)).isGreaterThan(millis);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 100, 1500, 2500, 60_000})
    void everyNodeHasASecondForARenewalWhateverTheLatencyWas(long millis) {
        assertThat(attemptsAfterLatency(millis).get(2)).isLessThanOrEqualTo(RENEWAL_TIME.toMillis() - 1000);
    }

    @Test
    void aSecondSilentNodeDoublesTheWait() {
        assertThat(attemptsAfterLatency(5)).startsWith(0L, 1000L, 3000L);
    }

    @Test
    void aRegisteredKeyGivesItsNodeTwoSecondsAndStillReachesEveryNode() {
        assertThat(attemptsAfterLatency(5, renewal().background())).startsWith(0L, 2000L, 3750L);
    }

    @Test
    void aRegisteredKeyKeepsOneConnectionToEachSilentNodeWhileAWatchWorks() throws InterruptedException {
        AtomicInteger unanswered = new AtomicInteger();
        nodes.forEach(node -> node.behaviour = exchange -> {
            if (exchange.getRequestMethod().equals("GET")) {
                FakeNode.streams("{\"event\":\"connected\",\"revision\":1}\n").answer(exchange);
            } else {
                unanswered.incrementAndGet();
            }
        });
        Calls calls = client(Duration.ofMillis(20));
        Watch watch = Watch.ofKeys(calls, WatchTarget.prefix("a"), (revision, changes) -> {});

        for (int i = 0; i < 2; i++) {
            assertThat(calls.send(renewal().background(), Duration.ofSeconds(1))).failsWithin(LONG);
        }
        assertThat(unanswered).hasValueLessThanOrEqualTo(nodes.size());

        CompletableFuture<Reply> waiting = calls.send(renewal().background());
        watch.close();
        clock.addAndGet(Patience.LIMIT.toNanos());
        await(() -> unanswered.get() > nodes.size());
        waiting.cancel(true);
    }

    /** The first node streams, and leaves each other request unanswered. */
    private Calls clientOfBusyNode() {
        Calls calls = client(Duration.ofMillis(20));
        // A watch that is slow to start would move on.
        calls.nodes().patience().took(Patience.LIMIT.toNanos());
        nodeAt(calls, 0).behaviour = exchange -> {
            if (exchange.getRequestMethod().equals("GET")) {
                clock.addAndGet(Patience.LIMIT.toNanos());
                FakeNode.streams("{\"event\":\"connected\",\"revision\":1}\n").answer(exchange);
            }
        };
        open.push(Watch.ofKeys(calls, WatchTarget.prefix("a"), (revision, changes) -> {}));
        LongStream.range(0, 40).forEach(calls.nodes().patience()::took);
        return calls;
    }

    @Test
    void aRegisteredKeyStaysWithABusyNodeUntilItsWatchMissesAnEvent() throws InterruptedException {
        Calls calls = clientOfBusyNode();

        CompletableFuture<Reply> waiting = calls.send(renewal().background());
        Thread.sleep(500);
        assertThat(waiting).as("another node has been asked").isNotDone();

        clock.addAndGet(WatchStream.PROGRESS.multipliedBy(2).toNanos());
        assertThat(waiting.join().status()).isEqualTo(200);
    }

    @Test
    void aLockDoesNotStayWithABusyNode() {
        renew(clientOfBusyNode());
    }

    /** Only the request's connection may be silent. */
    @ParameterizedTest
    @ValueSource(longs = {3750, 7500, 45_000})
    void aRegisteredKeyLeavesABusyNodeWhileTheOthersHaveTime(long millis) {
        Calls calls = client(Nodes.PATIENCE);
        Attempts attempts = new Attempts(calls, renewal().background(), Duration.ofMillis(millis));
        Attempts.Attempt first = attempts.begin();
        calls.nodes().patience().streamed(first.route());
        long turns = nodes.size() * attempts.patience().toNanos();

        assertThat(attempts.busyNanos(first, turns + 1)).isOne();
        assertThat(attempts.busyNanos(first, turns)).isZero();
    }

    @Test
    void aHungNodeFailsNoCallAndAddsNoPatience() {
        Duration patience = Duration.ofMillis(200);
        Calls calls = client(patience);
        for (int i = 0; i < nodes.size(); i++) {
            clock.addAndGet(Patience.LIMIT.toNanos());
            Node hung = nodeAt(calls, 0);
            hung.behaviour = FakeNode.hangs();
            long beganNanos = System.nanoTime();

            renew(calls);

            long afterFirstNanos = System.nanoTime() - beganNanos - patience.toNanos();
            assertThat(calls.nodes().patience().measuredNanos()).isLessThanOrEqualTo(2 * afterFirstNanos);
            assertThat(nodeAt(calls, 0)).isNotEqualTo(hung);
            hung.behaviour = OK;
        }
    }

    @Test
    void anUploadLeavesASilentNodeOnlyWhenAnotherOneAnswers() throws Exception {
        Calls calls = client(Duration.ofMillis(10));
        CompletableFuture<HttpExchange> asked = new CompletableFuture<>();
        nodeAt(calls, 0).behaviour = FakeNode.hangs();
        nodeAt(calls, 1).behaviour = asked::complete;

        CompletableFuture<Boolean> alive = calls.probes().isAlive(calls.nodes().inOrder().get(0));
        HttpExchange other = asked.get();
        Thread.sleep(100);
        assertThat(alive).isNotDone();

        OK.answer(other);
        assertThat(alive.get()).isFalse();
    }

    private static List<URI> routesOf(List<Calls> fleet) {
        return fleet.stream().map(calls -> calls.nodes().inOrder().get(0)).toList();
    }

    @Test
    void clientsSpreadAgainAfterARollingRestart() throws InterruptedException {
        List<Calls> fleet = Stream.generate(() -> client(LONG)).limit(90).toList();
        List<URI> before = routesOf(fleet);
        for (Node node : nodes) {
            node.behaviour = FakeNode.disconnects();
            fleet.forEach(FeedbackTest::renew);
            node.behaviour = OK;
        }
        // Two thirds are expected on one node. Chance exceeds this limit once in a billion runs.
        List<URI> after = routesOf(fleet);
        assertThat(after).allMatch(route -> Collections.frequency(after, route) < 85);
        fleet.forEach(FeedbackTest::renew);
        assertThat(routesOf(fleet)).as("before the return is due").isEqualTo(after);

        clock.addAndGet(Duration.ofMillis(2 * Spread.RETURN_MILLIS).toNanos());
        fleet.forEach(FeedbackTest::renew);

        await(() -> routesOf(fleet).equals(before));
        assertThat(Set.copyOf(before)).hasSize(nodes.size());
    }

    @Test
    void noCallReturnsToANodeThatIsNotReady() throws InterruptedException {
        Calls calls = client(LONG);
        Node home = nodeAt(calls, 0);
        AtomicInteger renewals = new AtomicInteger();
        home.behaviour = exchange -> {
            renewals.addAndGet(exchange.getRequestMethod().equals("PUT") ? 1 : 0);
            FakeNode.foreign(503, "{}").answer(exchange);
        };
        renew(calls);

        for (int probes = 1; probes <= 3; probes++) {
            clock.addAndGet(Duration.ofMillis(2 * Spread.RETURN_MILLIS).toNanos());
            renew(calls);
            int requests = 1 + probes;
            await(() -> home.server.requests().size() >= requests);
        }

        assertThat(renewals).hasValue(1);
    }

    @Test
    void pausesHaveJitter() {
        Calls calls = client(LONG);

        assertThat(LongStream.range(0, 100).map(i -> calls.pauseMillis(1000)).distinct().boxed().toList())
                .hasSizeGreaterThan(10)
                .allMatch(millis -> millis >= 500 && millis <= 1500);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 5, 3600})
    void retryAfterCountsForUpToFiveSeconds(int seconds) {
        var headers = HttpHeaders.of(
                Map.of("Retry-After", List.of(Integer.toString(seconds))), (name, value) -> true);

        assertThat(Backoff.millis(1, Optional.of(new Reply(429, headers, new byte[0]))))
                .isEqualTo(1000L * Math.min(seconds, 5));
    }

    @Test
    void theJdksLimitOnConnectingFollowsThePatience() {
        Calls calls = client(Nodes.PATIENCE);
        calls.nodes().patience().took(Duration.ofSeconds(6).toNanos());
        assertThat(calls.connections().http().connectTimeout()).contains(Duration.ofSeconds(12));

        clock.addAndGet(Patience.LIMIT.toNanos());
        assertThat(calls.connections().http().connectTimeout()).contains(Nodes.CONNECT_TIMEOUT);
    }
}
