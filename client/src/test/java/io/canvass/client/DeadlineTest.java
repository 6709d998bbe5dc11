package io.canvass.client;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

/** Every write names a time that the cluster reported, and never a later one than an attempt that may have been applied. */
@Timeout(60)
class DeadlineTest {
    private static final FakeNode.Behaviour WRITTEN =
            FakeNode.answers(200, "{\"revision\":7,\"createRevision\":7,\"version\":1,\"lease\":null}");
    private static final FakeNode.Behaviour SINCE_UNKNOWN =
            FakeNode.answers(428, "{\"type\":\"/problems/idempotency-since-unknown\",\"outcome\":\"not-applied\"}");
    private static final FakeNode.Behaviour EXPIRED =
            FakeNode.answers(410, "{\"type\":\"/problems/idempotency-expired\",\"outcome\":\"unknown\"}");

    private static FakeNode.Behaviour at(long timeMillis, FakeNode.Behaviour answer) {
        return exchange -> {
            exchange.getResponseHeaders().add("Kv-Time", Long.toString(timeMillis));
            answer.answer(exchange);
        };
    }

    private static FakeNode inTurn(FakeNode.Behaviour... answers) {
        AtomicInteger next = new AtomicInteger();
        return new FakeNode(exchange -> answers[next.getAndIncrement()].answer(exchange));
    }

    private static CanvassClient client(FakeNode node) {
        return CanvassClient.builder().nodes(node.url()).timeout(Duration.ofSeconds(30)).patience(Duration.ofHours(1)).build();
    }

    private static List<String> times(FakeNode node) {
        return node.requests().stream().map(headers -> headers.getFirst("Idempotency-Since")).toList();
    }

    @Test
    void theFirstWriteAsksForTheTimeAndLaterWritesUseTheLastOne() {
        try (FakeNode node = inTurn(at(100, SINCE_UNKNOWN), at(101, WRITTEN), at(102, WRITTEN)); CanvassClient client = client(node)) {
            client.put("k", "1");
            client.put("k", "2");
            assertThat(times(node)).containsExactly("0", "100", "101");
        }
    }

    @Test
    void aRetryKeepsItsTimeAndEndsWithAnUnknownOutcomeAfterTheDeadline() {
        try (FakeNode node = inTurn(at(100, SINCE_UNKNOWN), FakeNode.disconnects(), at(900_000, EXPIRED), WRITTEN);
                CanvassClient client = client(node)) {
            CanvassException failure = catchThrowableOfType(CanvassException.class, () -> client.put("k", "1"));
            assertThat(failure.type()).isEqualTo("idempotency-expired");
            assertThat(failure.outcome()).isEqualTo(CanvassException.Outcome.UNKNOWN);
            assertThat(times(node)).containsExactly("0", "100", "100");
        }
    }

    @Test
    void aRestoredClusterReplacesTheTime() {
        try (FakeNode node = inTurn(at(500, WRITTEN), at(100, SINCE_UNKNOWN), at(101, WRITTEN)); CanvassClient client = client(node)) {
            client.put("k", "1");
            client.put("k", "2");
            assertThat(times(node)).containsExactly("0", "500", "100");
        }
    }

    @Test
    void aServerThatReportsNoTimeGetsEachWriteOnce() {
        try (FakeNode node = inTurn(WRITTEN, WRITTEN); CanvassClient client = client(node)) {
            client.put("k", "1");
            client.put("k", "2");
            assertThat(times(node)).containsExactly("0", "0");
        }
    }

    @Test
    void aLargeWriteLearnsTheTimeFromARequestThatIsNeverRepeatedWithIt() {
        try (FakeNode node = inTurn(at(100, SINCE_UNKNOWN), at(101, WRITTEN)); CanvassClient client = client(node)) {
            client.put("k", new byte[100_000]);
            assertThat(times(node)).containsExactly("0", "100");
            assertThat(node.requests().get(1).getFirst("Content-Length")).isEqualTo("100000");
        }
    }

    @Test
    void aLargeWriteIsSentEvenIfTheQuestionForTheTimeFails() {
        List<String> requests = new CopyOnWriteArrayList<>();
        FakeNode.Behaviour noLease = FakeNode.answers(404, "{\"type\":\"/problems/lease-not-found\"}");
        try (FakeNode node = new FakeNode(exchange -> {
                    requests.add(exchange.getRequestMethod() + " " + exchange.getRequestURI());
                    (exchange.getRequestMethod().equals("DELETE") ? noLease : WRITTEN).answer(exchange);
                });
                CanvassClient client = client(node)) {
            client.put("k", new byte[100_000]);
            assertThat(requests).containsExactly("DELETE /v1/leases/7fffffffffffffff", "PUT /v1/kv/k");
        }
    }

    @Test
    void anUnknownPathAfterALostAttemptHasAnUnknownOutcome() {
        try (FakeNode node = inTurn(FakeNode.disconnects(), FakeNode.answers(404, "{\"type\":\"/problems/not-found\"}")); CanvassClient client = client(node)) {
            assertThat(catchThrowableOfType(CanvassException.class, () -> client.put("k", "1")).outcome())
                    .isEqualTo(CanvassException.Outcome.UNKNOWN);
        }
    }

    @Test
    void aTimeIsNotUsedOnceEitherLocalClockCallsItOld() {
        ClusterTime time = new ClusterTime();
        Duration age = Duration.ofMinutes(3);
        time.seen(100, new ClusterTime.Moment(0, 0));
        assertThat(time.recent(new ClusterTime.Moment(1, -age.toMillis()))).isEqualTo(100);
        assertThat(time.recent(new ClusterTime.Moment(age.toNanos(), 0))).isEqualTo(ClusterTime.UNKNOWN);
        assertThat(time.recent(new ClusterTime.Moment(0, age.toMillis()))).isEqualTo(ClusterTime.UNKNOWN);
    }
}
