package io.canvass.kv.api;

import java.nio.charset.StandardCharsets;

import io.canvass.kv.node.service.Rights;
import io.canvass.kv.store.model.Right;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.LeaseGrant;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Lease ownership, and the owner's rights over attached keys and locks. */
class LeaseOwnersTest {
    private static final String JSON = "Content-Type: application/json";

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
    void aRoleOfATeam() {
        server.store().reset();
        new Rights(server.store()).role("team", Rights.grant(Right.WRITE, "team/"), Rights.grant(Right.LOCK, "team/"));
    }

    private static Wire.Reply call(String method, String target, String body, String... headers) {
        String[] all = new String[headers.length + 1];
        System.arraycopy(headers, 0, all, 0, headers.length);
        all[headers.length] = JSON;
        return http.call(method, target, body.getBytes(StandardCharsets.UTF_8), all);
    }

    /** Creates a token through the API and returns its header. */
    private static String token(String name) {
        return header(call("POST", "/v1/auth/tokens", "{\"name\":\"" + name + "\",\"roles\":[\"team\"]}", Rights.ADMIN), 201);
    }

    private static String header(Wire.Reply made, int status) {
        assertThat(made.status()).as(made.text()).isEqualTo(status);
        return "Authorization: Bearer " + made.json().path("token").asString();
    }

    private static String lease(String... headers) {
        return call("POST", "/v1/leases", "{\"ttl\":\"1h\"}", headers).json().path("id").asString();
    }

    private static int keepAlive(String lease, String header) {
        return call("POST", "/v1/leases/" + lease + "/keepalive", "", header).status();
    }

    @Test
    void aNewTokenWithTheNameOfARevokedOneDoesNotInheritItsLeases() {
        String first = token("ci");
        String lease = lease(first);
        assertThat(keepAlive(lease, first)).isEqualTo(200);
        assertThat(http.delete("/v1/auth/tokens/ci", Rights.ADMIN).status()).isEqualTo(200);
        String second = token("ci");
        assertThat(keepAlive(lease, second)).isEqualTo(404);
        assertThat(http.get("/v1/leases/" + lease, second).status()).isEqualTo(404);
        assertThat(http.delete("/v1/leases/" + lease, second).status()).isEqualTo(404);
        assertThat(keepAlive(lease(second), second)).isEqualTo(200);
        assertThat(http.get("/v1/leases/" + lease, Rights.ADMIN).status()).isEqualTo(200);
    }

    @Test
    void aLeaseListsAndDeletesOnlyWhatItsOwnerMayAccess() {
        String owner = token("ci");
        String keys = lease(owner);
        String locks = lease(owner);
        assertThat(http.put("/v1/kv/team/a?lease=" + keys, "1", owner).status()).isEqualTo(201);
        assertThat(call("PUT", "/v1/locks/team/l", "{\"owner\":\"o\",\"lease\":\"" + locks + "\"}", owner).status())
                .isEqualTo(201);
        assertThat(http.get("/v1/leases/" + keys + "?keys=true", owner).text()).contains("team/a");

        new Rights(server.store()).role("team", Rights.grant(Right.WRITE, "other/"), Rights.grant(Right.LOCK, "other/"));
        Wire.Reply listed = http.get("/v1/leases/" + keys + "?keys=true", owner);
        ApiTest.assertProblem(listed, 403, "forbidden");
        assertThat(listed.text()).doesNotContain("team/a");
        for (String lease : new String[] {keys, locks}) {
            ApiTest.assertProblem(http.delete("/v1/leases/" + lease, owner), 403, "forbidden");
        }
        assertThat(server.store().contents()).containsKey("team/a");
        assertThat(http.get("/v1/locks/team/l", Rights.ADMIN).status()).isEqualTo(200);
        assertThat(http.delete("/v1/leases/" + keys, Rights.ADMIN).json().path("removed").asInt()).isEqualTo(1);
    }

    @Test
    void aTokenThatIsRotatedKeepsItsLeasesAndHasTwoSecretsForAWhile() {
        String before = token("ci");
        String lease = lease(before);
        String after = header(call("POST", "/v1/auth/tokens/ci/rotate", "", Rights.ADMIN), 200);
        assertThat(keepAlive(lease, before)).isEqualTo(200);
        assertThat(keepAlive(lease, after)).isEqualTo(200);
        assertThat(http.get("/v1/auth/tokens/ci", Rights.ADMIN).json().path("previousExpiresAt").asString()).isNotBlank();

        String last = header(call("POST", "/v1/auth/tokens/ci/rotate", "{\"overlap\":\"300ms\"}", Rights.ADMIN), 200);
        assertThat(keepAlive(lease, last)).isEqualTo(200);
        await().until(() -> keepAlive(lease, after) == 401 && keepAlive(lease, before) == 401);
        assertThat(keepAlive(lease, last)).isEqualTo(200);
    }

    @Test
    void onlyTokensCanBeRotated() {
        ApiTest.assertProblem(call("POST", "/v1/auth/tokens/none/rotate", "", Rights.ADMIN), 404, "principal-not-found");
        call("PUT", "/v1/auth/certificates/web", "{\"certificate\":\"dns:web\",\"roles\":[\"team\"]}", Rights.ADMIN);
        ApiTest.assertProblem(call("POST", "/v1/auth/tokens/web/rotate", "", Rights.ADMIN), 404, "principal-not-found");
        ApiTest.assertProblem(
                call("POST", "/v1/auth/tokens/web/rotate", "{\"overlap\":\"soon\"}", Rights.ADMIN), 400, "invalid-request");
    }

    /** A lease has no owner if it was created while authentication was off. */
    @Test
    void leasesWithoutAnOwnerSurviveEnablingAuthentication() {
        long id = server.store()
                .apply(Command.newBuilder()
                        .setLeaseGrant(LeaseGrant.newBuilder().setTtlMillis(60_000))
                        .build())
                .getLease()
                .getId();
        String lease = Long.toHexString(id);
        String client = token("ci");
        assertThat(keepAlive(lease, client)).isEqualTo(200);
        assertThat(http.put("/v1/kv/team/a?lease=" + lease, "1", client).status()).isEqualTo(201);
        assertThat(call("PUT", "/v1/locks/team/l", "{\"owner\":\"o\",\"lease\":\"" + lease + "\"}", client).status())
                .isEqualTo(201);
        assertThat(http.put("/v1/kv/other?lease=" + lease, "1", Rights.ADMIN).status()).isEqualTo(201);
        ApiTest.assertProblem(http.delete("/v1/leases/" + lease, client), 403, "forbidden");
        assertThat(keepAlive(lease, new Rights(server.store()).token("reader", Rights.grant(Right.READ, "")))).isEqualTo(403);
    }
}
