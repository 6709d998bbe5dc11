package io.canvass.spring;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.function.BiFunction;

import io.canvass.client.CanvassClient;
import io.canvass.test.CanvassServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ConfigurableApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** A separate node, with HTTPS and authentication. */
@Timeout(300)
@Tag("promise")
class SecureStoreIT {
    static class App {}

    @Test
    void aWrongCertificateOrTokenStopsEvenAnOptionalImport(@TempDir Path folder) throws Exception {
        Path keys = folder.resolve("node.p12");
        Process keytool = new ProcessBuilder(System.getProperty("java.home") + "/bin/keytool", "-genkeypair", "-keyalg", "EC",
                "-dname", "CN=node", "-ext", "san=ip:127.0.0.1", "-keystore", keys.toString(), "-storepass", "test-only").start();
        assertThat(keytool.waitFor()).isZero();
        String token = UUID.randomUUID().toString();
        try (CanvassServer server = CanvassServer.start(
                "server.ssl.bundle=node",
                "spring.ssl.bundle.jks.node.keystore.location=" + keys.toUri(),
                "spring.ssl.bundle.jks.node.keystore.password=test-only",
                "kv.security.authentication=true",
                "kv.security.admin-token-file=" + Files.writeString(folder.resolve("token"), token))) {
            BiFunction<String, String, ConfigurableApplicationContext> start = (bundle, secret) -> Applications.start(
                    App.class,
                    "spring.config.import=optional:canvass:app/",
                    "spring.ssl.bundle.jks.store.truststore.location=" + keys.toUri(),
                    "spring.ssl.bundle.jks.store.truststore.password=test-only",
                    "canvass.nodes=" + server.url().replace("http:", "https:"),
                    "canvass.ssl-bundle=" + bundle,
                    "canvass.token=" + secret);
            assertThatThrownBy(() -> start.apply("", token).close()).hasMessageContaining("canvass.ssl-bundle");
            assertThatThrownBy(() -> start.apply("store", "wrong").close()).hasMessageContaining("canvass.token");
            try (var app = start.apply("store", token)) {
                app.getBean(CanvassClient.class).put("app/color", "green");
                await().forever().until(() -> "green".equals(app.getEnvironment().getProperty("color")));
            }
        }
    }
}
