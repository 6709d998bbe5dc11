package io.canvass.kv.server;

import io.canvass.kv.api.TestServer;
import io.canvass.kv.api.Wire;
import io.canvass.kv.node.service.Rights;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** With authentication, any plausible host name is accepted. */
@Tag("gate")
class HostHeaderTest {
    private static TestServer server;

    @BeforeAll
    static void start() {
        server = TestServer.guarded();
    }

    @AfterAll
    static void stop() {
        server.stop();
    }

    private int status(String target, String host) {
        return new Wire(server.port())
                .raw("GET " + target + " HTTP/1.1\r\nHost: " + host + "\r\n" + Rights.ADMIN
                        + "\r\nConnection: close\r\n\r\n")
                .status();
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "canvass_backend", "kv_1:8080", "_kv", "kv_", "project_kv_1.network_name:8080", "kv-", "-kv", "kv-.example:80", "kv-1.example.net.",
        "KV", "1", "", "[::1]", "[fd00::1]:8080", "10.0.0.1:", "xn--bcher-kva.example"})
    void unusualHostNamesAreAccepted(String host) {
        assertThat(status("/v1/kv/none", host)).isEqualTo(404);
    }

    @ParameterizedTest
    @ValueSource(strings = {"canvass_backend", "kv_1:8080"})
    void unusualHostNamesAreAcceptedInAnAbsoluteUrl(String host) {
        assertThat(status("http://" + host + "/v1/kv/none", host)).isEqualTo(404);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a b", "a_b/c", "a_b@c", "kv_1:http", "kv_1:80:80", "a_b..c", "[::1", "a_b\u0001"})
    void anInvalidHostIsRejected(String host) {
        assertThat(status("/v1/kv/none", host)).isEqualTo(400);
    }
}
