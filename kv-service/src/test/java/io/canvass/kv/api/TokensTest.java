package io.canvass.kv.api;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

import io.canvass.kv.node.replication.ReplicationException;
import io.canvass.kv.node.service.Rights;
import io.canvass.kv.store.model.Right;
import io.canvass.proto.kv.v1.Result;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests {@code /v1/auth} and {@code /v1/audit}. */
class TokensTest {
    private static TestServer server;
    private static Wire http;

    @BeforeAll
    static void begin() {
        server = TestServer.guarded();
        http = new Wire(server.port());
    }

    @AfterAll
    static void end() {
        server.stop();
    }

    @BeforeEach
    void empty() {
        server.store().reset();
    }

    private static Wire.Reply admin(String method, String target, String body) {
        return http.call(method, target, body.getBytes(StandardCharsets.UTF_8), Rights.ADMIN,
                "Content-Type: application/json");
    }

    private static String makeToken() {
        assertThat(admin("PUT", "/v1/auth/roles/app",
                "{\"rights\":[{\"right\":\"read\",\"prefix\":\"app/\"},{\"right\":\"write\",\"prefix\":\"app/\"}]}").status())
                .isEqualTo(201);
        Wire.Reply made = admin("POST", "/v1/auth/tokens", "{\"name\":\"ci\",\"roles\":[\"app\"],\"ttl\":\"90d\"}");
        assertThat(made.status()).as(made.text()).isEqualTo(201);
        assertThat(made.header("Cache-Control")).contains("no-store");
        return made.json().path("token").asString();
    }

    @Test
    void aTokenInItsOwnHeaderLeavesAuthorizationToAProxy() {
        String token = "Kv-Token: " + makeToken();
        String basic = "Authorization: Basic cmVhZDpyZWFk";
        assertThat(http.put("/v1/kv/app/color", "green", token, basic).status()).isEqualTo(201);
        assertThat(http.put("/v1/kv/other", "green", token, Rights.ADMIN).status()).isEqualTo(403);
        assertThat(http.get("/v1/kv/app/color", token + "x", Rights.ADMIN).status()).isEqualTo(401);
        assertThat(http.get("/v1/kv/app/color", token, token).status()).isEqualTo(401);

        assertThat(http.get("/v1/auth/check", basic, "X-Request-Id: only-a-password").text()).contains("\"accepted\":false", "Kv-Token");
        http.get("/v1/auth/check", basic, token + "x", "X-Request-Id: a-wrong-token");
        assertThat(http.get("/v1/audit?limit=1000", Rights.ADMIN).text()).contains("a-wrong-token").doesNotContain("only-a-password");
    }

    @Test
    void aTokenIsShownOnceAndWorksUntilItIsRevoked() {
        String token = makeToken();
        assertThat(token).matches("cvt_ci\\.[A-Za-z0-9_-]{43}");
        String header = "Authorization: Bearer " + token;
        assertThat(http.put("/v1/kv/app/color", "green", header).status()).isEqualTo(201);
        assertThat(http.put("/v1/kv/other", "green", header).status()).isEqualTo(403);

        JsonNode me = http.get("/v1/auth/whoami", header).json();
        assertThat(me.path("principal").asString()).isEqualTo("token:ci");
        assertThat(me.path("rights").toString()).contains("app/").contains("read").contains("write");

        String secret = token.substring("cvt_ci.".length());
        for (String path : new String[] {"/v1/auth/tokens", "/v1/auth/tokens/ci", "/v1/audit"}) {
            Wire.Reply listed = admin("GET", path, "");
            assertThat(listed.status()).isEqualTo(200);
            assertThat(listed.text()).contains("ci").doesNotContain(secret);
        }
        assertThat(admin("DELETE", "/v1/auth/roles/app", "").status()).isEqualTo(409);
        assertThat(admin("DELETE", "/v1/auth/tokens/ci", "").status()).isEqualTo(200);
        assertThat(http.get("/v1/kv/app/color", header).status()).isEqualTo(401);
        assertThat(admin("DELETE", "/v1/auth/tokens/ci", "").status()).isEqualTo(404);
        assertThat(admin("DELETE", "/v1/auth/roles/app", "").status()).isEqualTo(200);
    }

    @Test
    void aNodeTriesToCatchUpBeforeItShowsAToken() {
        makeToken();
        for (String target : List.of("/v1/auth/tokens", "/v1/auth/tokens/ci/rotate")) {
            int earlier = server.store().commands().size();
            AtomicBoolean tried = new AtomicBoolean();
            server.store().answerReadsBy(() -> {
                if (server.store().commands().size() == earlier) {
                    return CompletableFuture.allOf();
                }
                tried.set(true);
                return CompletableFuture.failedFuture(new ReplicationException(ReplicationException.Reason.NO_QUORUM, "no leader"));
            });

            assertThat(admin("POST", target, target.endsWith("rotate") ? "{}" : "{\"name\":\"next\",\"roles\":[\"app\"]}").text()).contains("cvt_");
            assertThat(tried).as(target).isTrue();
        }
    }

    @Test
    void onlyTheHashOfATokenIsStored() {
        String secret = makeToken().substring("cvt_ci.".length());
        assertThat(server.store().commands().toString()).doesNotContain(secret);
        assertThat(server.store().store().auth().principals().toString()).doesNotContain(secret);
    }

    @Test
    void namesMustBeUniqueAndRolesMustExist() {
        makeToken();
        assertThat(admin("POST", "/v1/auth/tokens", "{\"name\":\"ci\",\"roles\":[\"app\"]}").status()).isEqualTo(409);
        assertThat(admin("POST", "/v1/auth/tokens", "{\"name\":\"x\",\"roles\":[\"none\"]}").status()).isEqualTo(404);
        assertThat(admin("PUT", "/v1/auth/certificates/ci", "{\"certificate\":\"dns:x\",\"roles\":[\"app\"]}").status())
                .isEqualTo(404);
    }

    @Test
    void malformedRequestsChangeNothing() {
        for (String body : new String[] {
            "{\"rights\":[]}", "{\"rights\":[{\"right\":\"rule\"}]}", "{\"rights\":[{\"right\":\"read\"}]}",
            "{\"rights\":[{\"right\":\"backup\",\"prefix\":\"a\"}]}",
            "{\"rights\":[{\"right\":\"read\",\"prefix\":\"" + "x".repeat(9000) + "\"}]}", "{}", "[]", "nothing"
        }) {
            assertThat(admin("PUT", "/v1/auth/roles/r", body).status()).as(body).isEqualTo(400);
        }
        assertThat(admin("PUT", "/v1/auth/roles/-r", "{\"rights\":[{\"right\":\"admin\"}]}").status()).isEqualTo(400);
        assertThat(server.store().commands()).isEmpty();
    }

    @Test
    void aLongStringInARoleOrADeclarationNamesItsOwnLimit() {
        String rights = "\"rights\":[{\"right\":\"read\",\"prefix\":\"" + "x".repeat(16_385) + "\"}]";
        for (Wire.Reply reply : List.of(
                admin("PUT", "/v1/auth/roles/r", "{" + rights + "}"),
                admin("POST", "/v1/auth/apply", "{\"roles\":[{\"name\":\"r\"," + rights + "}]}"))) {
            assertThat(reply.status()).isEqualTo(400);
            assertThat(reply.text()).contains("has more than 16384 characters");
        }
    }

    @Test
    void theAuditLogRecordsChangesAndDenials() {
        String reader = new Rights(server.store()).token("reader", Rights.grant(Right.READ, "a"));
        long before = admin("GET", "/v1/audit", "").json().path("newest").asLong();
        http.get("/v1/kv/b", reader);
        http.get("/v1/kv/b");
        admin("PUT", "/v1/auth/roles/r", "{\"rights\":[{\"right\":\"admin\"}]}");
        http.put("/v1/kv/b", "not told: it is a write of keys", Rights.ADMIN);
        // An audit entry may be written just after its response.
        JsonNode items = await().until(
                () -> admin("GET", "/v1/audit?after=" + before, "").json().path("items"), found -> found.size() >= 3);
        assertThat(items.size()).isEqualTo(3);
        assertThat(items.get(0).path("principal").asString()).isEqualTo("token:reader");
        assertThat(items.get(0).path("event").asString()).isEqualTo("refused");
        assertThat(items.get(0).path("detail").asString()).contains("'read' on the key 'b'");
        assertThat(items.get(1).path("principal").asString()).isEqualTo("nobody");
        assertThat(items.get(2).path("event").asString()).isEqualTo("changed");
        assertThat(items.get(2).path("principal").asString()).isEqualTo("file:admin");
        assertThat(items.get(2).path("path").asString()).isEqualTo("/v1/auth/roles/r");
        assertThat(items.get(2).path("status").asInt()).isEqualTo(201);
    }

    @Test
    void theAuditLogCanBeReadAfterSequenceZero() {
        assertThat(admin("GET", "/v1/audit?after=0", "").status()).isEqualTo(200);
    }

    @Test
    void anUnauthenticatedCallerLearnsNothingAboutTheCluster() {
        for (Wire.Reply reply : new Wire.Reply[] {http.get("/v1/kv/a"), http.get("/v1/cluster"), http.put("/v1/kv/a", "1")}) {
            assertThat(reply.status()).isEqualTo(401);
            assertThat(reply.text()).doesNotContain("kv-1", "kv-2", "epoch", "leader");
            assertThat(reply.headers().keySet()).doesNotContain("kv-served-by", "kv-leader", "kv-epoch");
            assertThat(reply.header("Kv-Request-Id")).isPresent();
        }
    }

    @Test
    void errorsBeforeAuthenticationNameTheClusterOnlyToCallersWithAToken() {
        for (String path : new String[] {"/nothing", "/problems/nothing", "/v1/kv/a%zz"}) {
            Wire.Reply reply = http.get(path);
            assertThat(reply.status()).as(path).isIn(400, 404);
            assertThat(reply.text()).doesNotContain("kv-1", "epoch", "leader");
            assertThat(reply.headers().keySet()).doesNotContain("kv-served-by", "kv-leader", "kv-epoch");
        }
        String token = new Rights(server.store()).token("reader", Rights.grant(Right.READ, ""));
        assertThat(http.get("/nothing", token).text()).contains("epoch", "leader");
    }

    @Test
    void removingTheLastAdminReturnsAWarning() {
        Rights rights = new Rights(server.store());
        String root = rights.token("root", Rights.grant(Right.ADMIN, ""));
        String second = rights.token("second", Rights.grant(Right.ADMIN, ""));
        assertThat(http.delete("/v1/auth/tokens/second", root).json().has("warning")).isFalse();
        assertThat(second).isNotEmpty();
        Wire.Reply last = http.delete("/v1/auth/tokens/root", root);
        assertThat(last.status()).isEqualTo(200);
        assertThat(last.json().path("warning").asString()).contains("'admin'", "kv.security.admin-token-file");

        rights.token("root", Rights.grant(Right.ADMIN, ""));
        Wire.Reply role = admin("PUT", "/v1/auth/roles/root", "{\"rights\":[{\"right\":\"monitor\"}]}");
        assertThat(role.json().has("warning")).isTrue();
        assertThat(admin("PUT", "/v1/auth/roles/other", "{\"rights\":[{\"right\":\"monitor\"}]}").json().has("warning"))
                .as("there was none before")
                .isFalse();
    }

    @Test
    void theWriteRightAllowsADryRunOfARangeDelete() {
        Rights rights = new Rights(server.store());
        String writer = rights.token("writer", Rights.grant(Right.WRITE, "app/"));
        http.put("/v1/kv/app/a", "1", writer);
        assertThat(http.delete("/v1/kv?prefix=app/&dry-run=true", writer).json().path("wouldDelete").asInt()).isEqualTo(1);
        assertThat(http.delete("/v1/kv?prefix=a&dry-run=true", writer).status()).isEqualTo(403);
        assertThat(http.get("/v1/kv?prefix=app/", writer).status()).isEqualTo(403);
    }

    @Test
    void anImportNamesTheLineWhoseKeyMayNotBeWritten() {
        Rights rights = new Rights(server.store());
        String writer = rights.token("writer", Rights.grant(Right.WRITE, "app/"));
        String lines = "{\"key\":\"app/a\",\"value\":\"\"}\n";
        Wire.Reply reply = http.post(
                "/v1/import", "application/x-ndjson", lines + lines.replace("/a", "/b") + lines.replace("app/a", "other") + lines, writer);
        assertThat(reply.status()).isEqualTo(403);
        assertThat(reply.json().path("line").asInt()).isEqualTo(3);
        assertThat(reply.json().path("detail").asString()).startsWith("At line 3 ").contains("'other'");
    }

    @Test
    void callersWithTheSameIdempotencyKeyDoNotDisturbEachOther() throws Exception {
        Rights rights = new Rights(server.store());
        String one = rights.token("one", Rights.grant(Right.WRITE, ""));
        String other = rights.token("other", Rights.grant(Right.WRITE, ""));
        CompletableFuture<Result> held = new CompletableFuture<>();
        CountDownLatch begun = new CountDownLatch(1);
        server.store().answerWritesBy(() -> {
            begun.countDown();
            return held;
        });
        CompletableFuture<Wire.Reply> first =
                CompletableFuture.supplyAsync(() -> http.put("/v1/kv/a", "1", one, "Idempotency-Key: k"));
        assertThat(begun.await(60, TimeUnit.SECONDS)).isTrue();
        server.store().answerWritesBy(() -> CompletableFuture.failedFuture(
                new ReplicationException(ReplicationException.Reason.NO_QUORUM, "")));
        assertThat(http.put("/v1/kv/a", "1", one, "Idempotency-Key: k").status()).isEqualTo(409);
        assertThat(http.put("/v1/kv/a", "1", other, "Idempotency-Key: k").status()).as("not 409").isEqualTo(503);
        held.completeExceptionally(new ReplicationException(ReplicationException.Reason.NO_QUORUM, ""));
        assertThat(first.get(60, TimeUnit.SECONDS).status()).isEqualTo(503);
    }
}
