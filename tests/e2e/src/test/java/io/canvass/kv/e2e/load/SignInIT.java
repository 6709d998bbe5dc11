package io.canvass.kv.e2e.load;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import io.canvass.kv.Shell;
import io.canvass.kv.e2e.harness.Http;
import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.e2e.harness.Repository;
import io.canvass.kv.e2e.harness.Secured;
import io.canvass.kv.security.TestIssuer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** JWTs on three nodes with TLS. The provider goes down last, so that the tests can share the cluster. */
@Tag("gate")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SignInIT {
    @AutoClose
    private static final TestIssuer ISSUER = new TestIssuer();

    private static final Secured SECURED = new Secured();

    @RegisterExtension
    static final LocalCluster CLUSTER = LocalCluster.in(SECURED, 3, ISSUER.settings(Stream.concat(
                    github("properties").replaceAll("https://\\S+", ISSUER.url()).lines().map("--"::concat),
                    Stream.of("--kv.security.issuers.github.ca-file=" + ISSUER.ca(), "--kv.raft.election-timeout=5s",
                            "--kv.request.timeout=15s", LocalCluster.RARE_HEARTBEATS))
            .toArray(String[]::new)));

    private static String github(String language) {
        try {
            return Files.readString(Repository.root().resolve("docs/operate/sign-in.md"))
                    .replaceFirst("(?s).*## GitHub Actions.*?```" + language + "\n(.*?)```.*", "$1");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    @Order(1)
    void theManualsJobPushesOnlyFromTheMainBranch(@TempDir Path folder) throws IOException {
        ISSUER.routes.put("/job", call -> {
            String ref = "refs/heads/"
                    + String.valueOf(call.getRequestHeaders().getFirst("Authorization")).substring(7);
            return "{\"value\":\"" + ISSUER.sign(ISSUER.claims("repo:example/config:ref:" + ref)
                    .audience(call.getRequestURI().getQuery().replaceFirst(".*&audience=", ""))
                    .claim("repository", "example/config").claim("repository_owner_id", "65")
                    .claim("ref", ref).claim("event_name", "push")) + "\"}";
        });
        LocalNode node = CLUSTER.awaitLeader();
        Files.writeString(folder.resolve("ca.crt"), SECURED.authority.pem());
        Files.writeString(Files.createDirectory(folder.resolve("config")).resolve("a.yaml"), "a: 1\n");
        Files.writeString(folder.resolve("access.yaml"), github("yaml") + """
                roles:
                  - {name: shop-editor, rights: [{right: read, prefix: shop/}, {right: write, prefix: shop/}]}
                """);
        String script = """
                export PATH="$1/bin:$PATH" KVCTL_URL=$2 KVCTL_CA=ca.crt KVCTL_TOKEN=$3 CURL_CA_BUNDLE=$4
                ACTIONS_ID_TOKEN_REQUEST_URL=$5/job?api-version=2.0
                kvctl access apply access.yaml
                kvctl identity list
                for ACTIONS_ID_TOKEN_REQUEST_TOKEN in main feature; do eval "$6"; done
                """;
        Shell.Result result = Shell.run(folder, LocalNode.START_LIMIT, List.of("bash", "-ec", script, "-",
                Repository.root().toString(), node.url(), node.access().token(), ISSUER.ca().toString(), ISSUER.url(),
                github("bash")));

        assertThat(result.err()).contains("refs/heads/feature' is valid, but matches no identity");
        assertThat(result.out()).containsPattern("deploy +github +\\{\"event_name\":\"push\",.* shop-editor");
        assertThat(node.http().get(node.url() + "/v1/kv/shop/config/a.yaml?history=true").body())
                .contains("\"github/repo:example/config:ref:refs/heads/main\"");
    }

    @Test
    @Order(2)
    void noRequestFailsWhileTheProviderChangesItsKeyAndGoesDownAndANodeRestarts() {
        JwtLoad.admitShop(CLUSTER);
        LocalNode restarted = CLUSTER.others(CLUSTER.awaitLeader()).findFirst().orElseThrow();
        List<LocalNode> others = CLUSTER.others(restarted).toList();
        String old = ISSUER.token("ann");
        try (JwtLoad writes = new JwtLoad(others, 4, "PUT /v1/kv/k", () -> ISSUER.token("bob"));
                JwtLoad reads = new JwtLoad(others, 2, "GET /v1/kv/k", () -> old)) {
            writes.awaitMore(50);
            ISSUER.publish(TestIssuer.rsaKey());
            CLUSTER.nodes().forEach(node -> requireAccepted(node, ISSUER.token("ann")));
            ISSUER.close();
            restarted.kill();
            restarted.start();
            restarted.awaitReady();
            requireAccepted(restarted, old);
            requireAccepted(restarted, ISSUER.token("ann"));
            writes.awaitMore(50);
            System.out.println(writes.requireOnly(200) + " writes with a new token each, and " + reads.requireOnly(200)
                    + " reads with a token of the old key. None failed.");
        }
        assertThat(CLUSTER.nodes()).noneMatch(node -> node.log().contains("eyJ"));
    }

    private static void requireAccepted(LocalNode node, String token) {
        try (Http http = new Http(LocalNode.START_LIMIT, node.access().withToken(token))) {
            Http.Reply reply = http.get(node.url() + "/v1/kv/k");
            assertThat(reply.status()).as(reply.body()).isEqualTo(200);
            assertThat(http.get(node.url() + "/actuator/info").body()).contains("'company/ann' lacks");
        }
    }
}
