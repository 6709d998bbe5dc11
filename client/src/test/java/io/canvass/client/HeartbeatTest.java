package io.canvass.client;

import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import com.sun.net.httpserver.HttpExchange;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

@Timeout(60)
@Tag("gate")
class HeartbeatTest {
    private static final Duration LONG = Duration.ofHours(1);

    /** The IDs in each request. */
    private final BlockingQueue<List<String>> requests = new LinkedBlockingQueue<>();
    private final BlockingQueue<Boolean> keyed = new LinkedBlockingQueue<>();
    private final FakeNode node = new FakeNode(this::answer);
    private final Calls calls = new Calls(HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1),
            new Nodes(List.of(node.url()), LONG), new Tokens.Fixed(""), LONG, CallObserver.NONE);

    @AfterEach
    void close() {
        calls.close();
        node.close();
    }

    private void answer(HttpExchange exchange) throws IOException {
        String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        List<String> ids = JsonObject.of(Json.read(body)).objects("leases").stream().map(one -> one.text("id")).toList();
        keyed.add(exchange.getRequestHeaders().containsKey("Idempotency-Key"));
        requests.add(ids);
        if (!ids.contains("silent")) {
            String error = "{\"error\":{\"type\":\"/problems/lease-not-found\",\"status\":404}}";
            FakeNode.sends(200, ids.stream().map(id -> id.equals("ended") ? error : "{}")
                    .collect(Collectors.joining(",", "{\"leases\":[", "]}"))).answer(exchange);
        }
    }

    private CompletableFuture<Heartbeat.Standing> renew(String id, Duration left) {
        return calls.heartbeat().renew(new Heartbeat.Item(Map.of("id", id), Optional.empty(), left, false, false))
                .thenApply(Heartbeat.Answer::standing);
    }

    private Renewal renewal(String id, Duration age) {
        return new Renewal(calls, LONG, System.nanoTime() - age.toNanos(),
                left -> renew(id, left).thenApply(standing -> true), CompletableFuture::new).start();
    }

    @Test
    void aHeartbeatWaitsForNoRandomKey() throws InterruptedException {
        renewal("due", Duration.ofMinutes(15));
        assertThat(keyed.take()).isFalse();
    }

    @Test
    void aRenewalThatIsDueTakesAlongThoseThatWillSoonBe() throws InterruptedException {
        renewal("new", Duration.ofMinutes(7));
        renewal("older", Duration.ofMinutes(8));
        renewal("due", Duration.ofMinutes(15));
        assertThat(requests.take()).containsExactlyInAnyOrder("older", "due");
    }

    @ParameterizedTest
    @CsvSource({"1, 1, 1", "100, 1, 1", "101, 1, 2", "1000, 1, 10", "10, 1000, 2", "2, 7000, 2"})
    void aRequestKeepsTheLimitsOfANode(int leases, int length, int expected) {
        List<CompletableFuture<?>> answers = new ArrayList<>();
        IntStream.range(0, leases).forEach(i -> answers.add(renew("a".repeat(length), LONG)));
        calls.heartbeat().wake();
        answers.forEach(CompletableFuture::join);
        assertThat(requests).hasSize(expected);
        assertThat(requests.stream().mapToInt(List::size).sum()).isEqualTo(leases);
    }

    @Test
    void aLeaseThatHasEndedOrIsOutOfTimeFailsNoOther() {
        CompletableFuture<?> ended = renew("ended", LONG);
        CompletableFuture<?> late = renew("silent", Duration.ofMillis(1));
        CompletableFuture<Heartbeat.Standing> healthy = renew("healthy", Duration.ofMinutes(1));
        calls.heartbeat().wake();
        assertThat(healthy.join()).isEqualTo(Heartbeat.Standing.RENEWED);
        assertThat(ended.handle((none, failure) -> Results.reason(failure).type()).join()).isEqualTo("lease-not-found");
        assertThat(late.handle((none, failure) -> Results.reason(failure).type()).join()).isEqualTo("unavailable");
        assertThat(requests).contains(List.of("ended", "healthy"));
    }
}
