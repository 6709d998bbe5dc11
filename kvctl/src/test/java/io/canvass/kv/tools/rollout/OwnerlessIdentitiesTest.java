package io.canvass.kv.tools.rollout;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

import com.sun.net.httpserver.HttpServer;
import io.canvass.kv.tools.cli.ClusterClient;
import io.canvass.kv.tools.cli.Credentials;
import io.canvass.kv.tools.rollout.Preflight.Check;
import io.canvass.kv.tools.rollout.Preflight.Subject;
import io.canvass.kv.tools.rollout.Preflight.Verdict;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import static org.assertj.core.api.Assertions.assertThat;

/** The check against the responses of a node with protocol 14. */
class OwnerlessIdentitiesTest {
    private static final String POD = "'kubernetes.io.serviceaccount.name':'shop'";

    private static String identity(String name, String claims, String advice) {
        String warning = advice.isEmpty() ? "" : ",'warning':'Other tenants of the issuer can match it, because no"
                + " claim names the owner. Also require " + advice + ".'";
        return "{'name':'" + name + "','issuer':'ci','claims':{" + claims + "},'expiresAt':null" + warning + "}";
    }

    private static String page(String... identities) {
        return "{'items':[" + String.join(",", identities) + "],'more':false}";
    }

    private static List<Check> check(int oldestProtocol, int status, String... pages) throws IOException {
        Iterator<String> rest = List.of(pages).iterator();
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/v1/auth/identities", exchange -> {
            byte[] body = rest.next().replace('\'', '"').getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.start();
        JsonNode cluster = JsonMapper.shared().readTree("""
                {"members":[{"peerProtocol":{"max":15}},{"peerProtocol":{"max":%d}}]}""".formatted(oldestProtocol));
        URI url = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
        Credentials none = new Credentials(Optional.empty(), Optional.empty());
        try (ClusterClient node = new ClusterClient(url, Duration.ofMinutes(1), none)) {
            return OwnerlessIdentities.check(node, cluster, Instant.parse("2030-01-01T00:00:00Z"));
        } finally {
            server.stop(0);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'a_later_claim':'a'                          | repository_owner_id        | repository_owner_id
            'ref':'main'                                 | project_id or namespace_id | namespace_id
            'environment':'production'                   | ""                         | the ID of the owner
            'environment':'production','project':'shop'  | ""                         | the ID of the owner
            """)
    void anIdentityWithoutAnOwnerFailsOnAnyPage(String claims, String advice, String remedy) throws IOException {
        String first = page(identity("a", "'groups':'shop'", "")).replace("false", "true");
        assertThat(check(14, 200, first, page(identity("job", claims, advice)))).singleElement().satisfies(check -> {
            assertThat(check.verdict()).isEqualTo(Verdict.FAILED);
            assertThat(check.subject()).isEqualTo(Subject.PLAN);
            assertThat(check.detail()).contains("'job' will match nothing", remedy);
        });
    }

    @Test
    void identitiesThatKeepWorkingOrHaveExpiredPass() throws IOException {
        assertThat(check(14, 200, page(
                identity("fork", "'source_project_id':'7','ref':'main'", "project_id or namespace_id"),
                identity("job", "'repository_id':'7','ref':'main'", ""),
                identity("past", "'ref':'main'", "repository_owner_id").replace("null", "'2029-12-31T00:00:00Z'"))))
                .isEmpty();
    }

    @Test
    void anAccountOfAllNamespacesPassesOnceItHasASuccessor() throws IOException {
        String pods = identity("pods", POD, "kubernetes.io.namespace");
        String successor = identity("all", POD + ",'kubernetes.io.namespace':'*'", "");
        assertThat(check(14, 200, page(successor, pods))).isEmpty();
        assertThat(check(14, 200, page(successor.replace("shop", "cart"), pods))).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {401, 403, 503})
    void aCallerThatCannotListIdentitiesLearnsThatTheyWereNotChecked(int status) throws IOException {
        assertThat(check(14, status, "{'detail':'Refused.'}")).singleElement().satisfies(check -> {
            assertThat(check.verdict()).isEqualTo(Verdict.WARNING);
            assertThat(check.detail()).contains("not checked", "admin's token", "Refused.");
        });
    }

    @Test
    void anUpgradedClusterAndOneWithoutIdentitiesPass() throws IOException {
        assertThat(check(15, 200, page(identity("job", "'ref':'main'", "")))).isEmpty();
        assertThat(check(13, 404, "{}")).isEmpty();
    }
}
