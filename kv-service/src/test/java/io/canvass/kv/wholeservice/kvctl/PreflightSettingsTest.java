package io.canvass.kv.wholeservice.kvctl;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

import com.sun.net.httpserver.HttpServer;
import io.canvass.kv.tools.Kvctl;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** {@code kvctl preflight --settings}, which reads a file as a node does, and so needs the service's defaults. */
@Tag("full")
class PreflightSettingsTest {
    /** One answer for all requests: a healthy single node with protocol 15, and one identity. */
    private static String node(String url) {
        return """
            {"clusterId":"c","node":"n1","source":{"id":"n1","leads":true},"leader":{"id":"n1","url":"%1$s"},
             "members":[{"id":"n1","role":"LEADER","url":"%1$s","peerProtocol":{"max":15}}],
             "items":[{"name":"job","issuer":"ci","claims":{"project":"shop"}}]}""".formatted(url);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            url: https://ci.example.net                          | 1 | will match nothing. No claim
            url: https://login.example.net/realms/company        | 0 | may begin
            url: https://ci.example.net, single-tenant: true     | 0 | may begin
            url: https://ci.example.net, owner-claims: [project] | 0 | may begin
            url: https://gitlab.com, single-tenant: true         | 2 | many tenants
            url: https://ci.example.net, single-tennant: true    | 2 | single-tenant
            url: [                                               | 2 | The settings are invalid
            """)
    void identitiesAreCheckedAgainstTheNewSettings(String issuer, int status, String words, @TempDir Path folder)
            throws IOException {
        Path file = Files.writeString(folder.resolve("new, next.yaml"),
                "kv: {security: {issuers: {ci: {audience: canvass, " + issuer + "}}}}");
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        String url = "http://127.0.0.1:" + server.getAddress().getPort();
        server.createContext("/", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().write(node(url).getBytes(StandardCharsets.UTF_8));
            }
        });
        server.start();
        StringWriter said = new StringWriter();
        PrintWriter out = new PrintWriter(said, true);
        try {
            assertThat(Kvctl.run(out, out, "preflight", "--url=" + url, "--replicas=1", "--settings=" + file))
                    .as("%s", said).isEqualTo(status);
        } finally {
            server.stop(0);
        }
        assertThat(said.toString()).contains(words);
    }
}
