package io.canvass.kv.wholeservice.node;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import javax.net.ssl.SSLSocket;

import io.canvass.kv.api.HttpCertificates;
import io.canvass.kv.etcd.EtcdNode;
import io.canvass.kv.node.security.tls.HttpBundles;
import io.canvass.raft.transport.Ports;
import io.canvass.raft.transport.TestAuthority;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.mock.env.MockEnvironment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Each port of a node offers exactly what its settings allow. */
@Tag("full")
class TlsLimitsTest {
    private static final String AES_256 = "TLS_AES_256_GCM_SHA384";
    private static final String AES_128 = "TLS_AES_128_GCM_SHA256";
    private static final String OF_TLS_12 = "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256";
    private static final List<String> TRIED = List.of(
            AES_256, AES_128, "TLS_CHACHA20_POLY1305_SHA256", OF_TLS_12, "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA");

    @TempDir
    private Path folder;

    private final TestAuthority authority = new TestAuthority("ours");
    private final int management = Ports.next();

    @Test
    void theManualsLimitsApplyToAllPortsAlsoAfterAReload() throws IOException {
        Matcher block = Pattern.compile("(?s)## Limit TLS versions and ciphers\n.*?```yaml\n(.*?)```")
                .matcher(Files.readString(Path.of("../docs/operate/tls.md")));
        assertThat(block.find()).isTrue();
        Path limits = Files.writeString(folder.resolve("limits.yaml"), block.group(1));
        HttpCertificates files = files();
        try (EtcdNode node = start(files, "--spring.config.additional-location=" + limits)) {
            List<Integer> ports = List.of(http(node), node.etcdPort(), management);
            assertThat(ports).map(port -> accepted(port, authority)).containsOnly(List.of(AES_256));
            TestAuthority next = new TestAuthority("next");
            files.write(next.issue("localhost"));
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> ports.stream().noneMatch(port -> accepted(port, next).isEmpty()));
            assertThat(ports).map(port -> accepted(port, next)).containsOnly(List.of(AES_256));
        }
    }

    @Test
    void portsThatShareABundleKeepItsLimitsAndTheirOwn() throws IOException {
        try (EtcdNode node = start(files(),
                "--spring.ssl.bundle.pem.http.options.ciphers=" + AES_128 + "," + OF_TLS_12,
                "--server.ssl.enabled-protocols=all,-TLSv1.2",
                "--management.server.ssl.bundle=http",
                "--management.server.ssl.ciphers=ECDHE-ECDSA-AES128-GCM-SHA256:ECDHE-ECDSA-AES128-SHA")) {
            assertThat(accepted(http(node), authority)).containsExactly(AES_128);
            assertThat(accepted(node.etcdPort(), authority)).containsExactly(AES_128);
            assertThat(accepted(management, authority)).containsExactly(OF_TLS_12);
        }
    }

    @Test
    void settingsWithoutEffectCauseWarnings() {
        MockEnvironment settings = new MockEnvironment().withProperty("server.ssl.bundle", "http");
        assertThat(HttpBundles.warnings(settings)).isEmpty();
        settings.withProperty("server.ssl.trust-store", "ca.p12").withProperty("server.ssl.protocol", "TLSv1.3")
                .withProperty("management.server.ssl.ciphers", AES_256);
        assertThat(HttpBundles.warnings(settings)).map(warning -> warning.substring(0, warning.indexOf(' ')))
                .containsExactly("server.ssl.trust-store", "server.ssl.protocol", "management.server.ssl");
    }

    private HttpCertificates files() throws IOException {
        return new HttpCertificates(folder, new TestAuthority("clients"), authority.issue("localhost"));
    }

    private EtcdNode start(HttpCertificates files, String... limits) {
        List<String> all = new ArrayList<>(List.of(files.settings(limits)));
        all.addAll(List.of("--management.server.port=" + management, "--management.server.address=127.0.0.1"));
        return EtcdNode.start(all.toArray(String[]::new));
    }

    private static int http(EtcdNode node) {
        return URI.create(node.httpUrl()).getPort();
    }

    private static List<String> accepted(int port, TestAuthority trusted) {
        return TRIED.stream().filter(cipher -> {
            try (SSLSocket socket = (SSLSocket) HttpCertificates.sockets(trusted).createSocket("localhost", port)) {
                socket.setEnabledCipherSuites(new String[] {cipher});
                socket.startHandshake();
                return true;
            } catch (IOException _) {
                return false;
            }
        }).toList();
    }
}
