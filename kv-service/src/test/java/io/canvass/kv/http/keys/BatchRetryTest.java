package io.canvass.kv.http.keys;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import io.canvass.kv.api.ApiTest;
import io.canvass.kv.api.Wire;
import io.canvass.kv.http.json.NdjsonLines;
import io.canvass.kv.node.replication.ReplicationException;
import io.canvass.kv.node.replication.ReplicationException.Reason;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Get;
import io.canvass.proto.kv.v1.Idempotency;
import io.canvass.proto.kv.v1.Operation;
import io.canvass.proto.kv.v1.Refused;
import io.canvass.proto.kv.v1.Result;
import io.canvass.proto.kv.v1.Txn;
import io.canvass.raft.core.Bytes;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import static org.assertj.core.api.Assertions.assertThat;

/** A batch or import ends in the state that its lines give in order, whatever fails and however it is retried. */
class BatchRetryTest extends ApiTest {
    private static final String KEY = "Idempotency-Key: deploy";
    private static final String DEPLOY = """
            {"delete":{"prefix":"cfg/"}}
            {"put":{"key":"cfg/a","value":"1"}}
            {"put":{"key":"cfg/b","value":"2"}}
            """;

    @BeforeEach
    void upgrade() {
    }

    /** @param answer gets the number of the write, starting at 0 */
    private void answerWrites(IntFunction<CompletableFuture<Result>> answer) {
        store.answerWritesBy(() -> answer.apply(store.commands().size() - 1));
    }

    private CompletableFuture<Result> applied(int write) {
        return CompletableFuture.completedFuture(store.apply(store.commands().get(write)));
    }

    private void fail(Set<Integer> failing, Reason reason) {
        answerWrites(write -> failing.contains(write)
                ? CompletableFuture.failedFuture(new ReplicationException(reason, ""))
                : applied(write));
    }

    private List<JsonNode> lines(String body, String... headers) {
        return http.post("/v1/batch", NdjsonLines.MEDIA_TYPE, body, headers).text().lines()
                .map(line -> JsonMapper.shared().readTree(line))
                .toList();
    }

    private List<Integer> statuses(String body, String... headers) {
        return lines(body, headers).stream().map(line -> line.path("status").asInt()).toList();
    }

    private static String puts(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> "{\"put\":{\"key\":\"k" + i + "\",\"value\":\"\"}}\n")
                .collect(Collectors.joining());
    }

    private long revisionOf(String key) {
        return store.get(Bytes.ofUtf8(key)).value().orElseThrow().modRevision();
    }

    @ParameterizedTest
    @CsvSource({"NO_QUORUM, 503", "OUTCOME_UNKNOWN, 504", "OVERLOADED, 503"})
    void aLineThatFailedDoesNotRunAfterItsSuccessors(Reason reason, int status) {
        http.put("/v1/kv/cfg/old", "0");
        fail(Set.of(1), reason);

        assertThat(statuses(DEPLOY, KEY)).containsExactly(status, 424, 424);
        assertThat(statuses(DEPLOY, KEY)).containsExactly(200, 201, 201);
        store.apply(store.commands().get(1));

        assertThat(store.contents()).as("after a late copy of the first line").isEqualTo(Map.of("cfg/a", "1", "cfg/b", "2"));
    }

    @Test
    void linesInFlightWaitForALineThatFailed() {
        fail(Set.of(1), Reason.OUTCOME_UNKNOWN);

        List<JsonNode> first = lines(puts(4), KEY);

        assertThat(first.stream().map(line -> line.path("status").asInt())).containsExactly(201, 504, 424, 424);
        assertThat(first.getLast().path("outcome").asString()).isEqualTo("not-applied");
        assertThat(first.getLast().path("retryable").asBoolean()).isTrue();
        assertThat(store.contents()).containsOnlyKeys("k0");
        assertThat(statuses(puts(4), KEY)).containsOnly(201);
    }

    @Test
    void linesThatOvertakeAnotherAreSentAgainInOrder() {
        int lines = 5 * BatchRun.MAX_IN_FLIGHT;
        CompletableFuture<Result> overtaken = new CompletableFuture<>();
        answerWrites(write -> {
            CompletableFuture<Result> result = write == 0 ? overtaken : applied(write);
            if (write == 2) {
                overtaken.complete(store.apply(store.commands().getFirst()));
            }
            return result;
        });

        assertThat(statuses(puts(lines), KEY)).hasSize(lines).containsOnly(201);
        assertThat(IntStream.range(0, lines).mapToObj(i -> revisionOf("k" + i)).toList()).isSorted();
        assertThat(store.commands()).as("only the lines in flight are repeated").hasSizeLessThanOrEqualTo(lines + BatchRun.MAX_IN_FLIGHT);
    }

    @Test
    void aForbiddenLineStopsNoOtherAndCannotRunAfterThem() {
        Result forbidden = Result.newBuilder().setRefused(Refused.newBuilder().setReason(Refused.Reason.FORBIDDEN)).build();
        answerWrites(write -> write == 0 ? CompletableFuture.completedFuture(forbidden) : applied(write));

        assertThat(statuses(DEPLOY, KEY)).containsExactly(403, 201, 201);
        assertThat(statuses(DEPLOY, KEY)).containsExactly(410, 201, 201);
        assertThat(store.contents()).containsOnlyKeys("cfg/a", "cfg/b");
    }

    @Test
    void aLineWhoseLoginEndedInTheLogIsUnauthenticated() {
        Refused ended = Refused.newBuilder().setReason(Refused.Reason.FORBIDDEN).setLoginEnded(true).build();
        answerWrites(_ -> CompletableFuture.completedFuture(Result.newBuilder().setRefused(ended).build()));

        assertThat(statuses(DEPLOY, KEY)).startsWith(401);
    }

    @Test
    void withoutAKeyOnlyLinesThatDependOnTheFailedLineAreHeldBack() {
        fail(Set.of(0), Reason.OUTCOME_UNKNOWN);

        assertThat(statuses("""
                {"put":{"key":"a/1","value":"1"}}
                {"put":{"key":"a/1","value":"2"}}
                {"get":{"key":"a/1"}}
                {"put":{"key":"b","value":"1"}}
                {"delete":{"prefix":"a/"}}
                {"put":{"key":"a/2","value":"1"}}
                {"get":{"key":"b"}}
                """)).containsExactly(504, 424, 424, 201, 424, 424, 200);
    }

    @Test
    void aRetriedImportSkipsTransactionsWhoseResultsWereDiscarded() {
        String body = IntStream.range(0, 600).mapToObj(i -> "{\"key\":\"k" + i + "\",\"value\":\"1\"}\n").collect(Collectors.joining());
        fail(Set.of(1), Reason.OUTCOME_UNKNOWN);
        assertOutcome(http.post("/v1/import", NdjsonLines.MEDIA_TYPE, body, KEY), "unknown");
        http.put("/v1/kv/k0", "later");
        evictLargeResults();

        Wire.Reply again = http.post("/v1/import", NdjsonLines.MEDIA_TYPE, body, KEY);

        assertThat(again.status()).as(again.text()).isEqualTo(200);
        assertThat(again.json().path("imported").asInt()).isEqualTo(600);
        assertThat(http.get("/v1/kv/k0").text()).isEqualTo("later");
        assertThat(http.get("/v1/kv/k599").text()).isEqualTo("1");
    }

    private void evictLargeResults() {
        store.seed(Bytes.ofUtf8("large"), new byte[1_000_000]);
        Txn.Builder read = Txn.newBuilder();
        IntStream.range(0, 8).forEach(_ -> read.addThen(
                Operation.newBuilder().setGet(Get.newBuilder().setKey(ByteString.copyFromUtf8("large")))));
        for (int i = 0; i < 10; i++) {
            ByteString key = ByteString.copyFromUtf8("read" + i);
            store.apply(Command.newBuilder().setTxn(read).setIdempotency(Idempotency.newBuilder().setKey(key).setDigest(key)).build());
        }
    }

    @Test
    void aBatchHasNoDeadline() {
        assertProblem(http.post("/v1/batch", NdjsonLines.MEDIA_TYPE, DEPLOY, KEY, "Idempotency-Since: 1"), 400, "invalid-request");
        assertProblem(http.post("/v1/import", NdjsonLines.MEDIA_TYPE, "", KEY, "Idempotency-Since: 1"), 400, "invalid-request");
    }
}
