package io.canvass.client;

import java.net.http.HttpClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

/** Tests failover when nodes hang, reject requests or disappear. */
@Timeout(60)
class FailoverTest {
    private static final String WRITTEN = "{\"revision\":7,\"createRevision\":7,\"version\":1,\"lease\":null}";
    private static final Duration LONG = Duration.ofHours(1);
    private static final String STOPPING =
            "{\"type\":\"/problems/draining\",\"detail\":\"The node stops.\",\"outcome\":\"not-applied\"}";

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

    private CanvassClient client(Duration timeout, FakeNode... nodes) {
        return client(CanvassClient.builder().timeout(timeout), nodes);
    }

    private CanvassClient client(CanvassClient.Builder builder, FakeNode... nodes) {
        CanvassClient client = builder.nodes(Stream.of(nodes).map(FakeNode::url).toArray(String[]::new)).build();
        open.add(client);
        return client;
    }

    /** A client that sends no further request because a response is slow. */
    private CanvassClient patient(FakeNode node) {
        return client(CanvassClient.builder().timeout(LONG).patience(LONG), node);
    }

    /** Its first pause outlasts its timeout. So it gives up between two attempts, because an open one has an unknown outcome. */
    private CanvassClient forOneRound(FakeNode node) {
        HttpClient.Builder http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
        Nodes nodes = new Nodes(List.of(node.url()), LONG);
        CanvassClient client = new CanvassClient(new Calls(http, nodes, () -> "", LONG, CallObserver.NONE, millis -> LONG.toMillis()));
        open.add(client);
        return client;
    }

    private static FakeNode.Behaviour broken(String how) {
        return switch (how) {
            case "hangs" -> FakeNode.hangs();
            case "disconnects" -> FakeNode.disconnects();
            default -> FakeNode.answers(503, STOPPING);
        };
    }

    /** Creates a client for two nodes. The node that receives the first request uses {@code first}. */
    private CanvassClient pair(Duration timeout, FakeNode.Behaviour first, FakeNode.Behaviour second) {
        FakeNode.Behaviour behaviour = FakeNode.byOrder(first, second);
        return client(timeout, node(behaviour), node(behaviour));
    }

    @ParameterizedTest
    @ValueSource(strings = {"hangs", "disconnects", "stops"})
    void aRequestFailsOverToAnotherNode(String how) {
        assertThat(pair(Duration.ofSeconds(20), broken(how), FakeNode.answers(200, WRITTEN)).put("k", "v").revision()).isEqualTo(7);
    }

    @Test
    void aHungNodeGetsOneAttemptWhileTheOtherHasNoLeader() {
        AtomicInteger hung = new AtomicInteger();
        AtomicInteger refused = new AtomicInteger();
        FakeNode.Behaviour behaviour = FakeNode.byOrder(exchange -> hung.incrementAndGet(), exchange ->
                (refused.incrementAndGet() <= 3 ? broken("stops") : FakeNode.answers(200, WRITTEN)).answer(exchange));
        // If the other node seemed hung too, the first would get a second attempt.
        CanvassClient.Builder builder = CanvassClient.builder().timeout(LONG).patience(Duration.ofSeconds(5));
        CanvassClient client = client(builder, node(behaviour), node(behaviour));
        assertThat(client.put("k", "v").revision()).isEqualTo(7);
        assertThat(hung).hasValue(1);
    }

    @Test
    void aShortTimeoutIsSharedAmongTheNodes() {
        Nodes nodes = new Nodes(List.of("http://kv-1", "http://kv-2", "http://kv-3"));
        assertThat(nodes.patience(Duration.ofMillis(900))).hasMillis(300);
        assertThat(nodes.patience(Duration.ofMinutes(1))).hasSeconds(1);
    }

    @Test
    void aRefusalAfterALostAttemptHasAnUnknownOutcome() {
        CanvassClient client = pair(Duration.ofSeconds(20), FakeNode.disconnects(),
                FakeNode.answers(507, "{\"type\":\"/problems/quota-exceeded\",\"outcome\":\"not-applied\"}"));
        assertThat(outcome(client)).isEqualTo(CanvassException.Outcome.UNKNOWN);
    }

    @Test
    void theNextNodeWaitsForALockOnlyForTheRestOfTheTime() {
        List<String> queries = new CopyOnWriteArrayList<>();
        CanvassClient client = patient(node(exchange -> {
            queries.add(String.valueOf(exchange.getRequestURI().getQuery()));
            (queries.size() == 1 ? broken("stops") : FakeNode.answers(200, "{\"token\":1}")).answer(exchange);
        }));
        client.lock("l").acquire(Duration.ofMinutes(1)).orElseThrow().close();
        assertThat(Long.parseLong(queries.get(1).replaceAll("\\D", ""))).isLessThan(Long.parseLong(queries.get(0).replaceAll("\\D", "")));
    }

    @Test
    void aBrokenWaitGivesUpItsPlaceBeforeItWaitsAgain() {
        List<String> requests = new CopyOnWriteArrayList<>();
        CanvassClient client = patient(node(exchange -> {
            requests.add(exchange.getRequestMethod() + Objects.toString(exchange.getRequestHeaders().getFirst("If-Match"), ""));
            String queue = "{\"token\":1,\"waiting\":[{\"owner\":\"other\",\"token\":2},{\"owner\":\"me\",\"token\":3}]}";
            (requests.size() == 1 ? FakeNode.disconnects() : FakeNode.answers(200, queue)).answer(exchange);
        }));
        client.lock("l").owner("me").acquire(Duration.ofMinutes(1)).orElseThrow().close();
        assertThat(requests).startsWith("PUT", "GET", "DELETE\"3\"", "PUT");
    }

    @Test
    void aRepeatedWriteHasTheSameIdempotencyKey() {
        AtomicInteger attempts = new AtomicInteger();
        FakeNode broken = node(exchange ->
                (attempts.incrementAndGet() == 1 ? FakeNode.disconnects() : FakeNode.answers(200, WRITTEN)).answer(exchange));
        client(Duration.ofSeconds(20), broken).put("k", "v");
        assertThat(broken.requests()).hasSizeGreaterThan(1);
        assertThat(broken.requests().stream().map(headers -> headers.getFirst("Idempotency-Key")).distinct())
                .hasSize(1)
                .doesNotContainNull();
    }

    @Test
    void anUnansweredWriteHasAnUnknownOutcome() {
        CanvassClient client = client(Duration.ofMillis(300), node(FakeNode.hangs()));
        assertThat(outcome(client)).isEqualTo(CanvassException.Outcome.UNKNOWN);
    }

    @Test
    void aWriteThatEveryNodeRefusedWasNotApplied() {
        CanvassClient client = forOneRound(node(FakeNode.answers(503, STOPPING)));
        assertThat(outcome(client)).isEqualTo(CanvassException.Outcome.NOT_APPLIED);
    }

    @Test
    void aWriteToNodesThatDoNotListenWasNotApplied() {
        FakeNode gone = node(FakeNode.hangs());
        gone.close();
        CanvassClient client = forOneRound(gone);
        UnavailableException failure = catchThrowableOfType(UnavailableException.class, () -> client.put("k", "v"));
        assertThat(failure.outcome()).isEqualTo(CanvassException.Outcome.NOT_APPLIED);
        assertThat(failure).hasMessageContaining(gone.url());
    }

    private static CanvassException.Outcome outcome(CanvassClient client) {
        return catchThrowableOfType(UnavailableException.class, () -> client.put("k", "v")).outcome();
    }

    @Test
    void aFailedConditionIsNotRepeated() {
        FakeNode node = node(FakeNode.answers(
                412, "{\"type\":\"/problems/precondition-failed\",\"detail\":\"No.\",\"current\":{\"revision\":9,\"exists\":true}}"));
        PreconditionFailedException refused = catchThrowableOfType(
                PreconditionFailedException.class,
                () -> patient(node).put("k", "v", WriteOption.ifRevision(3)));
        assertThat(refused.currentRevision()).isEqualTo(9);
        assertThat(node.requests()).hasSize(1);
        assertThat(node.requests().get(0).getFirst("If-Match")).isEqualTo("\"3\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {"kv-1:8080", "", "ftp://kv-1", "http://", "http://kv 1", "http://kv-1:port", "http://kv-1:99999", "http://kv-1?a"})
    void anInvalidNodeUrlIsRejected(String url) {
        assertThatThrownBy(() -> CanvassClient.of(url)).hasMessageContaining("http://kv-1:8080");
    }
}
