package io.canvass.kv.e2e.faults;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

import io.canvass.kv.e2e.harness.Access;
import io.canvass.kv.e2e.harness.Http;
import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A token for the keys below {@code app/}, from its creation to its revocation, on a {@link Secured} cluster. */
final class RestrictedToken {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final String ROLE = """
            {"rights":[{"right":"read","prefix":"app/"},{"right":"write","prefix":"app/"}]}""";

    private final LocalCluster cluster;
    private final Access access;

    /** Creates the token through a follower. */
    RestrictedToken(LocalCluster cluster) {
        this.cluster = cluster;
        LocalNode node = cluster.others(cluster.awaitLeader()).findFirst().orElseThrow();
        // A new cluster accepts roles only after it knows that all members support them.
        await("a role").atMost(LIMIT).until(() -> node.http().send("PUT", node.url() + "/v1/auth/roles/ci", ROLE).isSuccess());
        Http.Reply made = node.http().send("POST", node.url() + "/v1/auth/tokens", "{\"name\":\"ci\",\"roles\":[\"ci\"]}");
        assertThat(made.status()).as(made.body()).isEqualTo(201);
        access = node.access().withToken(made.json().path("token").asString());
    }

    /** Every node grants the token its rights and no others, and a client without a token gets only the probes. */
    void requireItsRights() {
        try (Http client = new Http(LIMIT, access); Http nobody = new Http(LIMIT, access.withToken(""))) {
            for (LocalNode node : cluster.nodes()) {
                await("the token on " + node).atMost(LIMIT).until(() -> put(client, node, "app/x").isSuccess());
                assertThat(put(client, node, "other").status()).isEqualTo(403);
                assertThat(put(nobody, node, "app/x").status()).isEqualTo(401);
                assertThat(nobody.get(node.url() + "/v1/kv/app/x").status()).isEqualTo(401);
                assertThat(nobody.get(node.url() + "/livez").status()).isEqualTo(200);
                assertThat(nobody.get(node.url() + "/actuator/health/cluster").status()).isEqualTo(401);
            }
        }
    }

    /** Revokes the token. That must end its watch on a follower, and its writes on every node. No log may contain a token. */
    void revoke() throws IOException {
        LocalNode leader = cluster.awaitLeader();
        try (Socket watch = watch(cluster.others(leader).findFirst().orElseThrow())) {
            BufferedReader lines = new BufferedReader(new InputStreamReader(watch.getInputStream(), StandardCharsets.UTF_8));
            assertThat(lines.readLine()).contains(" 200 ");
            assertThat(leader.http().delete(leader.url() + "/v1/auth/tokens/ci").isSuccess()).isTrue();
            assertThat(lines.lines().anyMatch(line -> line.contains("\"revoked\""))).isTrue();
        }
        try (Http client = new Http(LIMIT, access)) {
            // A node may not know of the revocation yet, but the state machine still rejects the write.
            for (LocalNode node : cluster.nodes()) {
                assertThat(put(client, node, "app/late").status()).isIn(401, 403);
            }
        }
        assertThat(leader.http().get(leader.url() + "/v1/kv/app/late").status()).isEqualTo(404);
        for (LocalNode node : cluster.nodes()) {
            assertThat(node.log()).doesNotContain(access.token().substring("cvt_ci.".length()), node.access().token());
        }
    }

    private static Http.Reply put(Http http, LocalNode node, String key) {
        return http.put(node.url() + "/v1/kv/" + key, "v");
    }

    private Socket watch(LocalNode node) throws IOException {
        Socket socket = access.socket();
        socket.connect(new InetSocketAddress("localhost", node.settings().httpPort()));
        socket.setSoTimeout((int) LIMIT.toMillis());
        String request = "GET /v1/watch?prefix=app/ HTTP/1.1\r\nHost: localhost\r\n" + access.header() + "\r\n";
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        return socket;
    }
}
