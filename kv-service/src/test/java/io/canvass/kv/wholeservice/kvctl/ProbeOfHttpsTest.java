package io.canvass.kv.wholeservice.kvctl;

import java.io.IOException;
import java.nio.file.Path;

import io.canvass.kv.api.HttpCertificates;
import io.canvass.kv.api.TestServer;
import io.canvass.kv.tools.ProbeInternals;
import io.canvass.raft.transport.TestAuthority;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

/** The health check works over HTTPS with any client authentication setting. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("full")
class ProbeOfHttpsTest {
    private static final int PATIENCE_MILLIS = 60_000;

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"http", "https"})
    void aPrivateCaAndADifferentHostNameAreAccepted(String scheme, CapturedOutput output) throws IOException {
        TestServer server = start("want");
        try {
            assertThat(ProbeInternals.ask(scheme + "://127.0.0.1:" + server.port() + "/livez", PATIENCE_MILLIS)).isTrue();
            assertThat(output).contains("https://127.0.0.1:" + server.port() + "/livez answers 200 {\"status\":\"UP\"}");
            assertThat(ProbeInternals.ask(scheme + "://127.0.0.1:" + server.port() + "/not/there", PATIENCE_MILLIS)).isFalse();
        } finally {
            server.stop();
        }
    }

    @Test
    void aNodeThatRequiresClientCertificatesCountsAsHealthy(CapturedOutput output) throws IOException {
        TestServer server = start("need");
        try {
            assertThat(ProbeInternals.ask("http://127.0.0.1:" + server.port() + "/livez", PATIENCE_MILLIS)).isTrue();
            assertThat(output).contains("is running, but its readiness is unknown");
        } finally {
            server.stop();
        }
    }

    private TestServer start(String clientAuthentication) throws IOException {
        TestAuthority authority = new TestAuthority("nodes");
        HttpCertificates files = new HttpCertificates(folder, authority, authority.issue("kv-1"));
        return TestServer.guarded(files.settings("--server.ssl.client-auth=" + clientAuthentication));
    }
}
