package io.canvass.kv.http.keys;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.canvass.client.AuthoredVersion;
import io.canvass.client.CanvassClient;
import io.canvass.client.Entry;
import io.canvass.client.KeyVersion;
import io.canvass.kv.api.TestServer;
import io.canvass.kv.api.Wire;
import io.canvass.kv.node.config.Capacity;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.replication.ReplicationException;
import io.canvass.kv.node.replication.ReplicationException.Reason;
import io.canvass.kv.node.service.LocalStore;
import io.canvass.kv.node.service.Rights;
import io.canvass.kv.store.model.Right;
import io.canvass.proto.kv.v1.Command;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Who wrote a key and when: in the history, the recent changes and the audit log. */
class AuthorsTest {
    private static final String TIME = "\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{3}Z";
    private static final String NDJSON = "application/x-ndjson";
    private static final KvProperties SETTINGS = TestServer.settings("security.audit-writes=true");
    private static final TestServer SERVER = TestServer.guarded(SETTINGS, Capacity.of(SETTINGS));

    private final LocalStore store = SERVER.store();
    private final Wire http = new Wire(SERVER.port());
    private String alice = "";

    @AfterAll
    static void stop() {
        SERVER.stop();
    }

    @BeforeEach
    void reset() {
        store.reset();
        alice = new Rights(store).token("alice", Rights.grant(Right.READ, "app/"), Rights.grant(Right.WRITE, "app/"));
    }

    private List<JsonNode> versions() {
        return List.copyOf(http.get("/v1/kv/app/a?history=true", alice).json().required("items").values());
    }

    @Test
    void everyKindOfWriteHasItsAuthorAndTheWallClocksTime() {
        store.passTime(Duration.ofDays(400));
        Instant start = Instant.now().minusSeconds(1);
        http.put("/v1/kv/app/a", "1", Rights.ADMIN);
        http.delete("/v1/kv/app/a", alice);
        http.json("/v1/txn", "{\"then\":[{\"put\":{\"key\":\"app/a\",\"value\":\"1\"}}]}", alice);
        http.post("/v1/import", NDJSON, "{\"key\":\"app/a\",\"value\":\"2\"}\n", alice);
        http.post("/v1/batch", NDJSON, "{\"put\":{\"key\":\"app/a\",\"value\":\"3\"}}\n", alice);
        http.json("/v1/counters/app/a", "{\"add\":1}", alice);
        http.delete("/v1/kv?prefix=app/", alice);
        String lease = http.json("/v1/leases", "{\"ttl\":\"30s\"}", alice).json().required("id").asString();
        http.put("/v1/kv/app/a?lease=" + lease, "4", alice);
        http.delete("/v1/leases/" + lease, Rights.ADMIN);

        List<JsonNode> versions = versions();
        assertThat(versions).map(version -> version.required("author").asString()).containsExactly(
                "file:admin", "alice", "alice", "alice", "alice", "alice", "alice", "alice", "file:admin");
        assertThat(versions).map(version -> version.required("time").asString()).allSatisfy(time -> {
            assertThat(time).matches(TIME);
            assertThat(Instant.parse(time)).isBetween(start, Instant.now().plusSeconds(1));
        });
        try (CanvassClient client = CanvassClient.builder()
                .nodes("http://localhost:" + SERVER.port())
                .token(alice.substring(alice.lastIndexOf(' ') + 1))
                .build()) {
            AuthoredVersion newest = client.authoredHistory("app/a").getFirst();
            assertThat(newest.author()).contains("file:admin");
            assertThat(newest.time()).contains(Instant.parse(versions.getFirst().required("time").asString()));
            // Released programs may have this pattern, which must keep compiling.
            assertThat(client.history("app/a").getFirst()).matches(version ->
                    version instanceof KeyVersion(long revision, Optional<Entry> value)
                            && revision == newest.revision() && value.isEmpty());
        }
    }

    @Test
    void aRetryIsRecognisedAlthoughItsTimeDiffers() {
        assertThat(http.put("/v1/kv/app/a", "1", alice, "Idempotency-Key: \"k\"").status()).isEqualTo(201);

        assertThat(http.put("/v1/kv/app/a", "1", alice, "Idempotency-Key: \"k\"").status()).isEqualTo(201);

        assertThat(store.commands()).map(Command::hasAuthorship).containsExactly(true, true);
        assertThat(versions()).hasSize(1);
    }

    @Test
    void theRecentChangesOfAPrefixHaveNoValues() {
        http.put("/v1/kv/app/a", "secret", alice);
        http.put("/v1/kv/other", "1", Rights.ADMIN);
        http.delete("/v1/kv/app/a", Rights.ADMIN);

        String changes = http.get("/v1/changes?prefix=app/", alice).text();
        assertThat(changes.replaceAll(TIME, "T")).isEqualToIgnoringWhitespace("""
                {"revision":3,"compactRevision":0,"items":[
                {"type":"delete","key":"app/a","revision":3,"author":"file:admin","time":"T"},
                {"type":"put","key":"app/a","revision":1,"version":1,"author":"alice","time":"T"}],"more":false}""");
        assertThat(http.get("/v1/changes?prefix=app/&limit=1", alice).json().required("more").asBoolean()).isTrue();
        assertThat(http.get("/v1/changes", alice).status()).isEqualTo(403);
        assertThat(http.get("/v1/changes?prefix=app/&limit=1001", alice).status()).isEqualTo(400);
    }

    @Test
    void theAuditLogNamesTheKeysOfTheBranchThatRan() {
        assertThat(audited(http.json("/v1/txn", """
                {"if":[{"key":"app/a","exists":false}],
                 "then":[{"put":{"key":"app/a b\\n*","value":"secret"}},{"get":{"key":"app/read"}},
                         {"delete":{"prefix":"app/old/"}}],
                 "else":[{"delete":{"key":"app/else"}}]}""", alice)))
                .contains("\"keys\":[\"app/a%20b%0A%2A\",\"app/old/*\"],\"keyCount\":2,\"revision\":1")
                .doesNotContain("secret");
        assertThat(audited(http.delete("/v1/kv?start=app/a&end=app/b", alice)))
                .contains("\"keys\":[\"[app/a,app/b)\"],\"keyCount\":1,\"revision\":2");
        assertThat(audited(http.put("/v1/kv/app/a", "1", alice, "If-Match: \"9\""))).doesNotContain("revision");
    }

    @Test
    void theAuditLogNamesTheFirstKeysOfAnImportAndCountsTheRest() {
        String lines = IntStream.range(0, 300)
                .mapToObj(i -> "{\"key\":\"app/" + i + "\",\"value\":\"\"}\n")
                .collect(Collectors.joining());

        assertThat(audited(http.post("/v1/import", NDJSON, lines, alice)))
                .contains("\"keys\":[\"app/0\",", "\"app/19\"],\"keyCount\":300,\"revision\":" + store.revision());
    }

    @Test
    void theAuditLogNamesTheKeysOfATransactionWhoseOutcomeIsUnknown() {
        store.answerWritesBy(() -> CompletableFuture.failedFuture(
                new ReplicationException(Reason.OUTCOME_UNKNOWN, "late")));

        assertThat(audited(http.json("/v1/txn", "{\"then\":[{\"delete\":{\"key\":\"app/a\"}}]}", alice)))
                .contains("\"status\":504", "\"keys\":[\"app/a\"]")
                .doesNotContain("revision");
    }

    private String audited(Wire.Reply reply) {
        String id = reply.header("Kv-Request-Id").orElseThrow();
        return await().until(() -> http.get("/v1/audit?limit=1000", Rights.ADMIN).json().required("items").valueStream()
                .filter(entry -> entry.required("requestId").asString().equals(id))
                .findFirst(), Optional::isPresent).orElseThrow().toString();
    }
}
