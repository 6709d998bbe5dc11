package io.canvass.kv;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import io.canvass.kv.api.Wire;
import io.canvass.kv.etcd.EtcdNode;
import io.canvass.kv.tools.Kvctl;
import io.canvass.raft.transport.Ports;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** One node with the settings that a platform team gives to every Spring Boot service. */
@Tag("full")
@Timeout(180)
class BootSettingsTest {
    private static final String TOKEN = "0123456789abcdef".repeat(4);
    private static final String ADMIN = "Authorization: Bearer " + TOKEN;
    private static EtcdNode node;
    private static Wire http;
    private static Path tokenFile;
    private static String monitor;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        int port = Ports.next();
        tokenFile = Files.writeString(folder.resolve("token"), TOKEN);
        node = EtcdNode.start("server.port=" + port, "kv.security.authentication=true",
                "kv.security.admin-token-file=" + tokenFile, "info.pod.revision=abc",
                "server.servlet.context-path=/kv", "spring.main.lazy-initialization=true",
                "management.endpoints.web.base-path=/manage", "management.endpoints.web.exposure.include=*",
                "management.endpoint.heapdump.access=unrestricted", "management.endpoint.shutdown.access=unrestricted",
                "management.endpoint.health.show-components=always", "management.endpoint.health.probes.enabled=false");
        http = new Wire(port);
        await().atMost(Duration.ofMinutes(1)).until(() -> http.get("/kv/readyz").status() == 200);
        http.put("/kv/v1/auth/roles/m", "{\"rights\":[{\"right\":\"monitor\"}]}", ADMIN,
                "Content-Type: application/json");
        monitor = "Authorization: Bearer " + http
                .json("/kv/v1/auth/tokens", "{\"name\":\"m\",\"roles\":[\"m\"]}", ADMIN)
                .json().required("token").asString();
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "/livez", "/readyz?a=b", "/kv/livez", "/kv/manage/health/liveness", "/kv/manage/health/readiness"
    })
    void aProbeNeedsNoTokenAndShowsOnlyTheStatus(String path) {
        assertThat(http.get(path).text()).isEqualTo("{\"status\":\"UP\"}");
    }

    @Test
    void onlyTheProbesStayAtTheRoot() {
        assertThat(http.call("OPTIONS", "/", new byte[0]).status()).isEqualTo(200);
        for (String path : List.of("/", "/v1/version", "/manage/health", "/livez/../v1/version")) {
            assertThat(http.get(path, ADMIN).status()).as(path).isEqualTo(404);
        }
    }

    @Test
    void theDetailsOfTheHealthNeedTheRightMonitor() {
        assertThat(http.get("/kv/manage/health").status()).isEqualTo(401);
        assertThat(http.get("/kv/manage/health", monitor).text()).contains("\"leader\":", "\"epoch\":", "\"preVote\":");
    }

    @Test
    void theRightMonitorOnlyReads() {
        String logger = "/kv/manage/loggers/boot.settings.test";
        String off = "{\"configuredLevel\":\"OFF\"}";
        assertThat(http.json(logger, off, monitor).status()).isEqualTo(403);
        assertThat(http.json("/kv/manage/shutdown", "{}", monitor).status()).isEqualTo(403);
        assertThat(http.get("/kv/manage/heapdump", monitor).status()).isEqualTo(403);
        assertThat(http.get(logger, monitor).text()).doesNotContain("OFF");

        assertThat(http.json(logger, off, ADMIN).status()).isEqualTo(204);
        assertThat(http.get(logger, monitor).text()).contains("OFF");
    }

    @Test
    void thePreflightPasses() {
        StringWriter out = new StringWriter();
        assertThat(Kvctl.run(new PrintWriter(out, true), new PrintWriter(out, true), "preflight", "--replicas=1",
                "--url=" + node.httpUrl() + "/kv", "--token-file=" + tokenFile)).as("%s", out).isZero();
        assertThat(http.get("/kv/v1/version", monitor).text()).contains("\"podRevision\":\"abc\"");
    }

    @Test
    void linksIncludeTheContextPath() {
        for (String name : List.of("a", "b")) {
            http.put("/kv/v1/kv/" + name, "1", ADMIN);
            String lease = http.json("/kv/v1/leases", "{\"ttl\":\"10m\"}", ADMIN).header("Location").orElseThrow();
            assertThat(http.get(lease, ADMIN).status()).isEqualTo(200);
        }
        for (String list : List.of("/kv/v1/kv?prefix=&limit=1", "/kv/v1/leases?limit=1")) {
            String link = http.get(list, ADMIN).header("Link").orElseThrow();
            assertThat(http.get(link.substring(1, link.indexOf('>')), ADMIN).status()).as(link).isEqualTo(200);
        }
    }

    @Test
    void theDescriptionOfTheApiIncludesTheContextPath() {
        assertThat(http.get("/kv/v3/api-docs").json().requiredAt("/servers/0/url").asString()).isEqualTo("/kv");
    }

    @Test
    void aWaitEndsUnderTheContextPath() {
        String tag = http.put("/kv/v1/kv/waited", "1", ADMIN).header("ETag").orElseThrow();
        assertThat(http.get("/kv/v1/kv/waited?wait=100ms", ADMIN, "If-None-Match: " + tag).status()).isEqualTo(304);
    }

    @Test
    void aBeanThatNothingInjectsIsCreated() {
        assertThat(node.hasCreated("carrierThreads")).isTrue();
    }
}
