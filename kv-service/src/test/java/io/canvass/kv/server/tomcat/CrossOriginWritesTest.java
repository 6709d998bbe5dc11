package io.canvass.kv.server.tomcat;

import java.util.List;
import java.util.Set;

import io.canvass.kv.api.ApiTest;
import io.canvass.kv.api.TestServer;
import io.canvass.kv.api.Wire;
import io.canvass.kv.node.security.OriginRule;
import io.canvass.kv.node.service.Rights;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("gate")
class CrossOriginWritesTest {
    private static TestServer server;
    private static Wire http;

    @BeforeAll
    static void start() {
        server = TestServer.start(
                TestServer.settings("security.trusted-origins=https://App.example"),
                "--management.server.port=0",
                "--management.server.address=127.0.0.1");
        http = new Wire(server.port());
    }

    @AfterAll
    static void stop() {
        server.stop();
    }

    @ParameterizedTest
    @CsvSource({
        // Sec-Fetch-Site, Origin, Host, allowed
        ",                              , kv.example,       true",
        "same-origin, https://kv.example, backend:8080,     true",
        "none,                          , localhost:8081,   true",
        "same-site,   http://localhost:1, localhost:8081,   false",
        "cross-site,                    , localhost:8081,   false",
        "cross-site, https://app.example, localhost:8081,   true",
        ",        https://other.example , localhost:8081,   false",
        ",                          null, localhost:8081,   false",
        ",         http://localhost:8082, localhost:8081,   false",
        ",         http://localhost:8081, LOCALHOST:8081,   true",
        ",         http://127.0.0.1:8081, 127.0.0.1:8081,   true",
        ",             http://[::1]:8081, [::1]:8081,       true",
        ",            https://kv.example, kv.example,       true",
        ",           http://kv.example:1, kv.example:1,     true"
    })
    void theRuleFollowsTheBrowsersHeaders(
            @Nullable String site, @Nullable String origin, String host, boolean allowed) {
        assertThat(new OriginRule(Set.of("https://app.example")).allows(site, origin, host)).isEqualTo(allowed);
    }

    /** The first two requests would take the fast path without the header. */
    @ParameterizedTest
    @ValueSource(strings = {"PUT /v1/kv/a", "DELETE /v1/kv/a", "POST /v1/counters/c?add=1", "POST /v1/txn", "POST /v1/cluster/leader",
        "POST /actuator/health", "PATCH /anything"})
    void aWriteForAnotherSiteIsRefusedAndChangesNothing(String request) {
        server.store().reset();
        for (String header : List.of("Origin: https://other.example", "Sec-Fetch-Site: cross-site")) {
            Wire.Reply reply = http.raw(request + " HTTP/1.1\r\nHost: localhost\r\n" + header + "\r\nContent-Length: 0\r\n\r\n");
            ApiTest.assertProblem(reply, 403, "cross-origin");
            assertThat(reply.json().path("outcome").asString()).isEqualTo("not-applied");
        }
        assertThat(server.store().commands()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://localhost:8000", "http://proxy", "http://10.0.0.1:8000", "http://app.example:8000"})
    void theConsoleWritesThroughAProxyThatReplacesTheHost(String page) {
        server.store().reset();
        String origin = "Origin: " + page;
        ApiTest.assertProblem(http.put("/v1/kv/a", "x", origin), 403, "cross-origin");
        ApiTest.assertProblem(
                http.put("/v1/kv/a", "x", origin, "Kv-Console: 1", "Sec-Fetch-Site: cross-site"), 403, "cross-origin");
        assertThat(http.put("/v1/kv/a", "x", origin, "Kv-Console: 1").status()).isEqualTo(201);
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://rebound.example", "null"})
    void behindSuchAProxyAnUnknownOriginNeedsAuthentication(String page) {
        ApiTest.assertProblem(http.put("/v1/kv/a", "x", "Origin: " + page, "Kv-Console: 1"), 403, "cross-origin");
        TestServer guarded = TestServer.guarded();
        try {
            assertThat(new Wire(guarded.port()).put("/v1/kv/a", "x", "Origin: " + page, "Kv-Console: 1", Rights.ADMIN))
                    .returns(201, Wire.Reply::status);
        } finally {
            guarded.stop();
        }
    }

    @Test
    void noPreflightIsGranted() {
        for (String path : List.of("/", "/v1/kv/a", "/v1/txn", "/actuator/health")) {
            Wire.Reply reply = http.call("OPTIONS", path, new byte[0],
                    "Origin: http://other.example", "Access-Control-Request-Method: POST", "Access-Control-Request-Headers: kv-console");
            assertThat(reply.header("Access-Control-Allow-Origin")).as(path).isEmpty();
        }
    }

    @Test
    void theManagementPortRefusesThemToo() {
        Wire management = new Wire(server.managementPort());
        ApiTest.assertProblem(management.json("/actuator/health", "{}", "Sec-Fetch-Site: cross-site"), 403, "cross-origin");
    }

    @Test
    void readsAndTheWritesOfOwnAndTrustedPagesPass() {
        assertThat(http.put("/v1/kv/own", "x", "Sec-Fetch-Site: same-origin").status()).isEqualTo(201);
        assertThat(http.put("/v1/kv/trusted", "x", "Sec-Fetch-Site: cross-site", "Origin: https://app.example").status()).isEqualTo(201);
        assertThat(http.get("/v1/kv/own", "Sec-Fetch-Site: cross-site").text()).isEqualTo("x");
    }
}
