package io.canvass.kv.wholeservice.node;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import io.canvass.client.CanvassClient;
import io.canvass.client.CanvassException;
import io.canvass.client.WriteOption;
import io.canvass.kv.api.ApiTest;
import io.canvass.kv.api.Wire;
import io.canvass.kv.node.replication.LeaseLimit;
import io.canvass.kv.node.replication.ReplicationException;
import io.canvass.kv.node.service.Pending;
import io.canvass.kv.node.service.Refusal;
import io.canvass.kv.node.service.Repeat;
import io.canvass.kv.node.service.Writes;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.LeaseGrant;
import io.canvass.proto.kv.v1.MigratedKey;
import io.canvass.proto.kv.v1.MigrationStep;
import io.canvass.proto.kv.v1.Put;
import io.canvass.proto.kv.v1.Result;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

@Tag("gate")
class LeaseBudgetTest extends ApiTest {
    private static final String JSON = "Content-Type: application/json";
    private static final String TTL = "{\"ttl\":\"1h\"}";
    private static final String COUNT = "{\"add\":1,\"ttl\":\"1h\"}";
    private static final Command GRANT =
            Command.newBuilder().setLeaseGrant(LeaseGrant.newBuilder().setTtlMillis(60_000)).build();

    private void limit(int leases) {
        server.bean(LeaseLimit.class).announced(new LeaseLimit.Budget("kv-3", leases));
    }

    @AfterEach
    void noLimit() {
        limit(0);
    }

    private static String owner(String name) {
        return "{\"owner\":\"" + name + "\",\"ttl\":\"1h\"}";
    }

    private static String puts(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> "{\"put\":{\"key\":\"t" + i + "\",\"value\":\"v\",\"ttl\":\"1h\"}}")
                .collect(Collectors.joining(",", "[", "]"));
    }

    private static void assertRefused(Wire.Reply reply) {
        assertProblem(reply, 507, "lease-budget-exceeded");
        assertOutcome(reply, "not-applied");
        assertThat(reply.json().path("property").asString()).isEqualTo("capacity.leases");
        assertThat(reply.json().path("detail").asString()).contains("the heap of kv-3", "capacity.leases");
    }

    private static Wire.Reply accepted(Wire.Reply reply) {
        assertThat(reply.status()).as(reply.text()).isBetween(200, 204);
        return reply;
    }

    @Test
    void everyWayToANewLeaseIsRefusedBeforeItIsProposed() {
        limit(1);
        String lease = accepted(http.json("/v1/leases", TTL)).json().required("id").asString();
        accepted(http.put("/v1/kv/plain", "v"));
        accepted(http.put("/v1/kv/shared?lease=" + lease, "v"));
        List<Command> before = store.commands();

        assertRefused(http.json("/v1/leases", TTL));
        assertRefused(http.json("/v1/leases", TTL, "Idempotency-Key: \"new\""));
        for (String key : List.of("new", "plain", "shared")) {
            assertRefused(http.put("/v1/kv/" + key + "?ttl=1h", "v"));
        }
        assertRefused(http.json("/v1/counters/new", COUNT));
        assertRefused(http.json("/v1/txn", "{\"then\":" + puts(1) + "}"));
        assertRefused(http.json("/v1/txn", "{\"else\":" + puts(1) + "}"));
        assertRefused(http.put("/v1/locks/new", owner("a"), JSON));
        assertRefused(http.put("/v1/locks/new?wait=1s", owner("a"), JSON));
        assertRefused(http.put("/v1/elections/new", "{\"candidate\":\"a\",\"ttl\":\"1h\"}", JSON));
        String line = "{\"put\":{\"key\":\"new\",\"value\":\"v\",\"ttl\":\"1h\"}}\n";
        assertThat(http.post("/v1/batch", "application/x-ndjson", line).text())
                .contains("lease-budget-exceeded", "\"status\":507");

        assertThat(store.commands()).isEqualTo(before);
    }

    /** A restore, or a restart with a smaller heap, can leave more leases than the budget. */
    @ParameterizedTest
    @ValueSource(ints = {1, 5})
    void renewalsReleasesAndOtherWritesGoOnAtAndAboveTheLimit(int limit) {
        String lease = accepted(http.json("/v1/leases", TTL)).json().required("id").asString();
        accepted(http.put("/v1/kv/session?ttl=1h", "v"));
        accepted(http.json("/v1/txn", "{\"then\":" + puts(1) + "}"));
        accepted(http.json("/v1/counters/rate", COUNT));
        String tag = accepted(http.put("/v1/locks/held", owner("a"), JSON)).header("ETag").orElseThrow();
        limit(limit);
        assertRefused(http.json("/v1/leases", TTL));

        accepted(http.json("/v1/leases/" + lease + "/keepalive", ""));
        accepted(http.put("/v1/kv/session?ttl=2h", "w"));
        accepted(http.json("/v1/txn", "{\"then\":" + puts(1) + "}"));
        accepted(http.json("/v1/counters/rate", COUNT));
        accepted(http.put("/v1/locks/held", owner("a"), JSON));
        accepted(http.put("/v1/kv/plain", "v"));
        accepted(http.put("/v1/kv/attached?lease=" + lease, "v"));
        accepted(http.put("/v1/locks/attached", "{\"owner\":\"a\",\"lease\":\"" + lease + "\"}", JSON));

        accepted(http.delete("/v1/locks/held", "If-Match: " + tag));
        accepted(http.delete("/v1/leases/" + lease));
        accepted(http.delete("/v1/kv?prefix=t"));
        accepted(http.delete("/v1/kv/session"));
        accepted(http.delete("/v1/kv/rate"));
        accepted(http.json("/v1/leases", TTL));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 7})
    void aTransactionMayFillTheBudgetButNotExceedIt(int limit) {
        limit(limit);

        assertRefused(http.json("/v1/txn", "{\"then\":" + puts(limit + 1) + "}"));
        accepted(http.json("/v1/txn", "{\"then\":" + puts(limit) + ",\"else\":" + puts(limit) + "}"));

        Wire.Reply refused = http.json("/v1/leases", TTL);
        assertRefused(refused);
        assertThat(refused.json().path("limit").asInt()).isEqualTo(limit);
        assertThat(refused.json().path("actual").asInt()).isEqualTo(limit);
    }

    @Test
    void theRetryOfTheLastGrantGetsItsResult() {
        limit(1);
        // The leader marks a command in this way.
        store.answerWritesBy(() -> {
            Command.Builder marked = store.commands().getLast().toBuilder();
            marked.getIdempotencyBuilder().setGuaranteed(true);
            return CompletableFuture.completedFuture(store.apply(marked.build()));
        });
        Wire.Reply first = accepted(http.json("/v1/leases", TTL, "Idempotency-Key: \"last\""));

        Wire.Reply retry = accepted(http.json("/v1/leases", TTL, "Idempotency-Key: \"last\""));

        assertThat(retry.json().required("id")).isEqualTo(first.json().required("id"));
    }

    @Test
    void aClientDoesNotTakeTheRefusalOfARetryForTheResultOfTheFirstAttempt() {
        store.apply(GRANT);
        store.answerWritesBy(() -> {
            limit(1);
            return CompletableFuture.failedFuture(
                    new ReplicationException(ReplicationException.Reason.OUTCOME_UNKNOWN, "Still in flight"));
        });

        try (CanvassClient client = CanvassClient.of("http://localhost:" + server.port())) {
            assertThatThrownBy(() -> client.put("session", "v", WriteOption.ttl(Duration.ofHours(1))))
                    .hasMessageContaining("capacity.leases")
                    .isInstanceOfSatisfying(CanvassException.class,
                            e -> assertThat(e.outcome()).isEqualTo(CanvassException.Outcome.UNKNOWN));
        }
    }

    @Test
    void aNodeThatLagsCatchesUpBeforeItRefusesARenewal() {
        limit(1);
        store.apply(GRANT);
        store.answerReadsBy(() -> {
            Put.Builder missed = Put.newBuilder().setKey(ByteString.copyFromUtf8("session")).setTtlMillis(60_000);
            store.apply(Command.newBuilder().setPut(missed).build());
            return CompletableFuture.completedFuture(null);
        });

        accepted(http.put("/v1/kv/session?ttl=1h", "v"));
    }

    @Test
    void writesInFlightCountUntilTheyEnd() {
        limit(2);
        Writes writes = server.bean(Writes.class);
        CompletableFuture<Result> slow = new CompletableFuture<>();
        store.answerWritesBy(() -> slow);
        Pending<Result> first = writes.begin(GRANT, Repeat.UNSAFE);
        writes.begin(GRANT, Repeat.UNSAFE);
        assertRefused(http.json("/v1/leases", TTL));

        slow.completeExceptionally(new ReplicationException(ReplicationException.Reason.NO_QUORUM, "No leader"));
        assertThatThrownBy(first::get).isInstanceOf(Refusal.class).hasMessageContaining("No leader");
        store.answerWritesBy(() -> CompletableFuture.completedFuture(store.apply(store.commands().getLast())));

        accepted(http.json("/v1/txn", "{\"then\":" + puts(2) + "}"));
    }

    @Test
    void aMigrationCountsEachLeaseOnce() {
        limit(2);
        accepted(step(1, MigrationStep.newBuilder().setClaim(
                MigrationStep.Claim.newBuilder().setSource(1).setRevision(100))));
        accepted(step(2, MigrationStep.newBuilder().setCopy(MigrationStep.Copy.newBuilder().setRevision(100))));

        accepted(step(3, load("a", 7, 7, 8)));
        accepted(step(4, load("b", 8, 0)));
        assertRefused(step(5, load("c", 7, 9)));
    }

    private static MigrationStep.Builder load(String prefix, long... leases) {
        MigrationStep.Load.Builder load = MigrationStep.Load.newBuilder();
        for (long lease : leases) {
            load.addKey(MigratedKey.newBuilder().setKey(ByteString.copyFromUtf8(prefix + load.getKeyCount()))
                    .setCreateRevision(2).setModRevision(2).setVersion(1).setLease(lease));
        }
        return MigrationStep.newBuilder().setLoad(load);
    }

    private Wire.Reply step(int sequence, MigrationStep.Builder step) {
        String kind = step.hasClaim() ? "claim" : step.hasCopy() ? "copy" : "load";
        byte[] body = step.setSession(1).setSequence(sequence).build().toByteArray();
        return http.call("POST", "/v1/migration/" + kind, body, "Content-Type: application/x-protobuf");
    }
}
