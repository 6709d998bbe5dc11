package io.canvass.kv.e2e.load;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

import com.sun.net.httpserver.HttpExchange;
import io.canvass.kv.Shell;
import io.canvass.kv.e2e.harness.Http;
import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.e2e.harness.Repository;
import io.canvass.kv.e2e.harness.Secured;
import io.canvass.kv.node.maintenance.backup.archive.ForwardProxy;
import io.canvass.kv.node.security.TestIssuer;
import io.canvass.raft.transport.Ports;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.config.YamlPropertiesFactoryBean;
import org.springframework.core.io.ByteArrayResource;

import static org.assertj.core.api.Assertions.assertThat;

/** JWTs on three nodes with TLS. The provider goes down last, so that the tests can share the cluster. */
@Tag("full")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SignInIT {
    @AutoClose
    private static final TestIssuer ISSUER = new TestIssuer();

    private static final Secured SECURED = new Secured();
    private static final int PROXY_PORT = Ports.next();
    private static final Path PROXY_LOGIN = wrongLogin();

    @RegisterExtension
    static final LocalCluster CLUSTER = LocalCluster.in(SECURED, 3, ISSUER.settings(Stream.concat(
                    githubSettings(),
                    Stream.of("--kv.security.issuers.github.ca-file=" + ISSUER.ca(), "--kv.raft.election-timeout=5s",
                            "--kv.security.issuers.far.url=" + ISSUER.url(), "--kv.security.issuers.far.audience=far",
                            "--kv.security.issuers.far.ca-file=" + ISSUER.ca(),
                            "--kv.security.issuers.far.proxy=http://127.0.0.1:" + PROXY_PORT,
                            "--kv.security.issuers.far.proxy-credentials-file=" + PROXY_LOGIN,
                            "--kv.request.timeout=15s", LocalCluster.RARE_HEARTBEATS))
            .toArray(String[]::new)));

    private static Path wrongLogin() {
        try {
            Path file = Files.writeString(Files.createTempFile("proxy-", ".txt"), "canvass:hunter2");
            file.toFile().deleteOnExit();
            return file;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Stream<String> githubSettings() {
        String text = github("kv:").replaceAll("https://\\S+", ISSUER.url());
        YamlPropertiesFactoryBean yaml = new YamlPropertiesFactoryBean();
        yaml.setResources(new ByteArrayResource(text.getBytes(StandardCharsets.UTF_8)));
        return Objects.requireNonNull(yaml.getObject()).entrySet().stream().map(setting -> "--" + setting);
    }

    /** The block of the manual's recipe that begins with this text. */
    private static String github(String start) {
        try {
            return Files.readString(Repository.root().resolve("docs/operate/sign-in.md"))
                    .replaceFirst("(?s).*## GitHub Actions.*?```\\w+\n(" + start + ".*?)```.*", "$1");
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
        Files.writeString(folder.resolve("access.yaml"), github("identities:") + """
                name: deploy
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
                github("KVCTL_TOKEN")));

        assertThat(result.err()).contains("refs/heads/feature' is valid, but matches no identity");
        assertThat(result.out()).containsPattern("deploy +github +\\{\"event_name\":\"push\",.* shop-editor");
        assertThat(node.http().get(node.url() + "/v1/kv/shop/config/a.yaml?history=true").body())
                .contains("\"github/repo:example/config:ref:refs/heads/main\"");
    }

    @Test
    @Order(2)
    void aNodeReadsKeysThroughAProxyWithAPassword(@TempDir Path folder) throws IOException {
        LocalNode node = CLUSTER.awaitLeader();
        String token = ISSUER.sign(ISSUER.claims("ann").audience("far"));
        Function<HttpExchange, String> keys = Objects.requireNonNull(ISSUER.routes.get("/keys"));
        ISSUER.routes.put("/keys", call ->
                call.getRequestHeaders().containsKey("Proxy-Authorization") ? "" : keys.apply(call));
        try (ForwardProxy proxy = new ForwardProxy(folder, PROXY_PORT);
                Http http = new Http(LocalNode.START_LIMIT, node.access().withToken(token))) {
            assertThat(http.get(node.url() + "/v1/auth/whoami").status()).isEqualTo(503);
            Files.writeString(PROXY_LOGIN, Files.readString(proxy.credentials()));
            assertThat(http.get(node.url() + "/v1/auth/whoami").body()).contains("'far/ann' is valid");
            assertThat(proxy.log()).contains("CONNECT localhost");
        }
        assertThat(node.log()).contains("through the proxy 127.0.0.1:" + PROXY_PORT).doesNotContain("hunter2");
        assertThat(node.http().get(node.url() + "/actuator/prometheus").body())
                .containsPattern("kv_auth_issuer_keys_age_seconds\\{.*issuer=\"far\".*} \\d");
    }

    @Test
    @Order(3)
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
