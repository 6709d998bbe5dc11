package io.canvass.kv.api;

import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

import io.canvass.kv.node.service.Rights;
import io.canvass.kv.server.tomcat.HeaderTimeouts;
import io.canvass.kv.store.model.Right;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;

/** The actuator on a separate port has the same protection as on the main port. */
@Timeout(120)
@Tag("full")
class ManagementPortTest {
    private static final HeaderTimeouts HEADS = new HeaderTimeouts(Duration.ofSeconds(2), new SimpleMeterRegistry());

    private static TestServer server;
    private static Wire main;
    private static Wire management;

    @BeforeAll
    static void begin() {
        HEADS.start();
        server = TestServer.guarded(List.of(HEADS), "--management.server.port=0", "--management.server.address=127.0.0.1");
        main = new Wire(server.port());
        management = new Wire(server.managementPort());
    }

    @AfterAll
    static void end() {
        server.stop();
        HEADS.close();
    }

    @Test
    void probesOnTheMainPortNeedNoToken() {
        assertThat(server.managementPort()).isNotEqualTo(server.port());
        assertThat(main.get("/livez").status()).isEqualTo(200);
        assertThat(main.get("/readyz").status()).isNotIn(401, 403, 404);
    }

    @Test
    void bootsProbesNeedNoTokenAndOpenNothingElse() {
        for (String group : List.of("liveness", "readiness")) {
            assertThat(management.get("/actuator/health/" + group).text()).isEqualTo("{\"status\":\"UP\"}");
        }
        for (String path : List.of("", "cluster", "ping", "liveness/livenessState", "liveness/../ping", "ping/liveness",
                "ping;/liveness", "livenessState", "ping?path=liveness")) {
            assertThat(management.get("/actuator/health/" + path).status()).as(path).isEqualTo(401);
        }
        assertThat(management.get("/actuator/health/liveness?path=diskSpace").text()).doesNotContain("details");
    }

    @Test
    void theActuatorPortRequiresAuthentication() {
        Rights rights = new Rights(server.store());
        String monitor = rights.token("ops", Rights.grant(Right.MONITOR, ""));
        String reader = rights.token("app", Rights.grant(Right.READ, ""));
        for (String path : List.of("/actuator", "/actuator/health", "/actuator/info")) {
            assertThat(management.get(path).status()).as(path).isEqualTo(401);
            assertThat(management.get(path, reader).status()).as(path).isEqualTo(403);
            assertThat(management.get(path, monitor).status()).as(path).isIn(200, 503);
        }
        // The main port does not serve the actuator.
        assertThat(main.get("/actuator/health", monitor).status()).isEqualTo(404);
        // The actuator port does not serve the API, even to an admin.
        assertThat(management.put("/v1/kv/a", "x", Rights.ADMIN).status()).isIn(403, 404);
        assertThat(server.store().contents()).doesNotContainKey("a");
    }

    @Test
    void endpointsThatChangeTheNodeOrDumpMemoryAreNotExposed() {
        for (String endpoint : List.of("heapdump", "threaddump", "shutdown", "loggers", "loggers/ROOT", "env", "configprops",
                "restart", "refresh", "sbom", "mappings", "beans")) {
            for (String method : List.of("GET", "POST")) {
                assertThat(management.call(method, "/actuator/" + endpoint, new byte[0], Rights.ADMIN).status())
                        .as(method + " " + endpoint)
                        .isIn(403, 404, 405);
            }
        }
    }

    @Test
    void tomcatErrorsOnTheActuatorPortAreProblems() throws IOException {
        for (Wire wire : List.of(main, management)) {
            String request = "GET /actuator/health HTTP/1.1\r\nHost: a b\r\n";
            ApiTest.assertProblem(wire.raw(request + Rights.ADMIN + "\r\n\r\n"), 400, "invalid-request");
            assertThat(wire.raw(request + "\r\n").text()).contains("/problems/invalid-request").doesNotContain("kv-1");
            assertThat(wire.raw("no request line at all\r\n\r\n").text()).contains("/problems/").doesNotContain("kv-1");
        }
    }

    @Test
    void aMalformedQueryIsAClientError() {
        for (String query : List.of("?a=%ff", "?a=%zz", "?%c0%ae=1", "?a=%", "?=a")) {
            assertThat(main.get("/livez" + query).status()).as(query).isEqualTo(400);
            ApiTest.assertProblem(management.get("/actuator/info" + query, Rights.ADMIN), 400, "invalid-request");
            assertThat(management.get("/actuator/info" + query).status()).as(query).isEqualTo(401);
        }
        assertThat(main.get("/livez?a=%c3%a4").status()).isEqualTo(200);
    }

    @Test
    void theActuatorPortHasAHeaderTimeout() throws Exception {
        try (Socket slow = management.connect()) {
            OutputStream out = slow.getOutputStream();
            out.write("GET /actuator/health HTTP/1.1\r\nHost: t\r\nX-Slow: ".getBytes(StandardCharsets.US_ASCII));
            slow.setSoTimeout(50);
            int read = 0;
            while (read == 0) {
                try {
                    out.write('x');
                    read = slow.getInputStream().read();
                } catch (SocketTimeoutException _) {
                    // The connection is still open.
                } catch (SocketException _) {
                    read = -1;
                }
            }
            assertThat(read).isEqualTo(-1);
        }
    }
}
