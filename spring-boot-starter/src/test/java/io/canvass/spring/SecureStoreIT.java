package io.canvass.spring;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

import io.canvass.client.Auth;
import io.canvass.client.CanvassAdmin;
import io.canvass.client.CanvassClient;
import io.canvass.client.Entry;
import io.canvass.client.WriteOption;
import io.canvass.test.CanvassServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** A separate node, with HTTPS and authentication. */
@Timeout(300)
@Tag("full")
class SecureStoreIT {
    static class App {}

    @ImportAutoConfiguration(SslAutoConfiguration.class)
    static class AppWithBundles {}

    /** A key store with a self-signed certificate. */
    private static Path newKeys(Path folder, String name) throws IOException, InterruptedException {
        Path keys = folder.resolve(name + ".p12");
        Process keytool = new ProcessBuilder(System.getProperty("java.home") + "/bin/keytool", "-genkeypair",
                "-J-XX:TieredStopAtLevel=1", "-keyalg", "EC", "-alias", "own", "-dname", "CN=" + name,
                "-ext", "san=ip:127.0.0.1", "-keystore", keys.toString(), "-storepass", "test-only").start();
        assertThat(keytool.waitFor()).isZero();
        return keys;
    }

    private static KeyStore.PrivateKeyEntry entry(Path keys) throws IOException, GeneralSecurityException {
        char[] password = "test-only".toCharArray();
        return (KeyStore.PrivateKeyEntry) KeyStore.getInstance(keys.toFile(), password)
                .getEntry("own", new KeyStore.PasswordProtection(password));
    }

    private static String pem(String type, byte[] bytes) {
        return "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n"
                .formatted(type, Base64.getMimeEncoder().encodeToString(bytes));
    }

    private static String certificate(KeyStore.PrivateKeyEntry entry) throws GeneralSecurityException {
        return pem("CERTIFICATE", entry.getCertificate().getEncoded());
    }

    private static void replace(Path file, String text) throws IOException {
        Files.move(Files.writeString(file.resolveSibling("next"), text), file, StandardCopyOption.ATOMIC_MOVE);
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void aRunningApplicationFollowsItsTokenFileAndItsClientCertificate(@TempDir Path folder, CapturedOutput output)
            throws Exception {
        KeyStore.PrivateKeyEntry first = entry(newKeys(folder, "node"));
        KeyStore.PrivateKeyEntry second = entry(newKeys(folder, "second"));
        Path trusted = Files.writeString(folder.resolve("ca.crt"), certificate(first) + certificate(second));
        Path own = Files.createDirectory(folder.resolve("own"));
        replace(own.resolve("crt"), certificate(first));
        replace(own.resolve("key"), pem("PRIVATE KEY", first.getPrivateKey().getEncoded()));
        Path adminToken = Files.writeString(folder.resolve("token"), UUID.randomUUID().toString());
        try (CanvassServer server = CanvassServer.start(
                "server.ssl.bundle=node",
                "server.ssl.client-auth=want",
                "spring.ssl.bundle.pem.node.keystore.certificate="
                        + Files.copy(own.resolve("crt"), folder.resolve("node.crt")).toUri(),
                "spring.ssl.bundle.pem.node.keystore.private-key="
                        + Files.copy(own.resolve("key"), folder.resolve("node.key")).toUri(),
                "spring.ssl.bundle.pem.node.truststore.certificate=" + trusted.toUri(),
                "kv.security.authentication=true",
                "kv.security.admin-token-file=" + adminToken)) {
            Function<Object, ConfigurableApplicationContext> start = tokenFile -> Applications.start(
                    AppWithBundles.class,
                    "spring.config.import=optional:canvass:app/",
                    "spring.ssl.bundle.watch.file.quiet-period=100ms",
                    "spring.ssl.bundle.pem.store.reload-on-update=true",
                    "spring.ssl.bundle.pem.store.keystore.certificate=" + own.resolve("crt"),
                    "spring.ssl.bundle.pem.store.keystore.private-key=" + own.resolve("key"),
                    "spring.ssl.bundle.pem.store.truststore.certificate=" + trusted,
                    "canvass.nodes=" + server.url().replace("http:", "https:"),
                    "canvass.ssl-bundle=store",
                    "canvass.token-file=" + tokenFile);
            assertThatThrownBy(() -> start.apply(folder.resolve("missing")).close())
                    .hasMessageContaining("canvass.token-file");
            try (var operator = start.apply(adminToken.toUri())) {
                CanvassAdmin admin = operator.getBean(CanvassClient.class).admin();
                admin.putRole("app", List.of(Auth.Right.admin()));
                Path token = folder.resolve("app.token");
                replace(token, admin.createToken("app", List.of("app"), Optional.empty()).secret());
                try (var app = start.apply(token)) {
                    replace(token, admin.rotateToken("app", Duration.ZERO, Optional.empty()).secret());
                    assertFollowsTheStore(app, "green");
                }
                admin.putCertificate("first", "cn:node", List.of("app"), Optional.empty());
                admin.putCertificate("second", "cn:second", List.of("app"), Optional.empty());
                try (var app = start.apply("")) {
                    assertFollowsTheStore(app, "blue");
                    replace(own.resolve("key"), pem("PRIVATE KEY", second.getPrivateKey().getEncoded()));
                    // Both applications use these files.
                    await().forever().until(() -> output.getAll().split("does not match its cert", -1).length > 2);
                    assertFollowsTheStore(app, "yellow");
                    replace(own.resolve("crt"), certificate(second));
                    CanvassAdmin asked = app.getBean(CanvassClient.class).admin();
                    await().forever().until(() -> asked.whoAmI().principal().contains("second"));
                    admin.deleteCertificate("first");
                    assertFollowsTheStore(app, "red");
                }
            }
        }
    }

    @Test
    void anInstanceThatMayNotReportIsStaleAndFollowsTheStore(@TempDir Path folder) throws Exception {
        String token = UUID.randomUUID().toString();
        try (CanvassServer server = CanvassServer.start("kv.security.authentication=true",
                "kv.security.admin-token-file=" + Files.writeString(folder.resolve("token"), token));
                CanvassClient operator = CanvassClient.builder().nodes(server.url()).token(token).build()) {
            operator.put("app/color", "red");
            operator.admin().putRole("app", List.of(Auth.Right.read("app/")));
            try (var app = Applications.start(App.class, "spring.config.import=canvass:app/",
                    "canvass.config.report=true", "canvass.nodes=" + server.url(), "canvass.token="
                            + operator.admin().createToken("app", List.of("app"), Optional.empty()).secret())) {
                StoredFolder.awaitStale(app, "Cannot report on app/");
                operator.put("app/color", "green");
                await().forever().until(() -> "green".equals(app.getEnvironment().getProperty("color")));
            }
        }
    }

    @Test
    void oneRightImportsReportsAndKeepsHealthUp(@TempDir Path folder) throws Exception {
        String token = UUID.randomUUID().toString();
        try (CanvassServer server = CanvassServer.start("kv.security.authentication=true",
                "kv.security.admin-token-file=" + Files.writeString(folder.resolve("token"), token));
                CanvassClient operator = CanvassClient.builder().nodes(server.url()).token(token).build()) {
            operator.put("app/color", "red");
            operator.admin().putRole("app", List.of(Auth.Right.report("app/")));
            try (var app = Applications.start(App.class, "spring.config.import=canvass:app/",
                    "canvass.config.report=true", "canvass.nodes=" + server.url(), "canvass.token="
                            + operator.admin().createToken("web", List.of("app"), Optional.empty()).secret())) {
                await().atMost(Duration.ofMinutes(1)).until(() -> StoredFolder.health(app).startsWith("UP")
                        && operator.list(".canvass-folders/app/instances/web/").findAny().isPresent());
            }
        }
    }

    @Test
    void anInstanceWhoseReportIsRefusedRunsAndLeavesANoteForPush(@TempDir Path folder) throws Exception {
        String token = UUID.randomUUID().toString();
        try (CanvassServer server = CanvassServer.start("kv.security.authentication=true",
                "kv.security.admin-token-file=" + Files.writeString(folder.resolve("token"), token));
                CanvassClient operator = CanvassClient.builder().nodes(server.url()).token(token).build()) {
            operator.put("app/color", "red");
            operator.admin().putRole("app", List.of(Auth.Right.report("app/")));
            String secret = operator.admin().createToken("web", List.of("app"), Optional.empty()).secret();
            Supplier<ConfigurableApplicationContext> start = () -> Applications.start(App.class,
                    "spring.config.import=canvass:app/", "canvass.config.report=true", "canvass.nodes=" + server.url(),
                    "canvass.token=" + secret);
            String reports = ".canvass-folders/app/instances/web/";
            try (var early = start.get(); var leak = CanvassClient.builder().nodes(server.url()).token(secret).build()) {
                Entry report = await().atMost(Duration.ofMinutes(1)).until(() -> operator.list(reports)
                        .filter(one -> one.text().contains("\"found\":{\"app/\":1}")).findAny(), Optional::isPresent).get();
                long left = (256L << 20) - 1024 - report.key().length() - report.value().length;
                for (int i = 0; left > 0; i++) {
                    String key = ".canvass-folders/app%2F" + i + "/instances/web/a";
                    int size = (int) Math.min(left, 256 << 10);
                    leak.put(key, new byte[size - 1024 - key.length()], WriteOption.ttl(Duration.ofHours(1)));
                    left -= size;
                }
                try (var late = start.get()) {
                    StoredFolder.awaitStale(late, "would take more than 256 MiB");
                    await().atMost(Duration.ofMinutes(1)).until(() -> operator.get(reports + "refused").isPresent());
                    operator.put("app/color", "green");
                    await().forever().until(() -> "green".equals(late.getEnvironment().getProperty("color")));
                }
                // The note has taken the space that the first instance needs to write its report again.
                operator.delete(report.key());
                StoredFolder.awaitStale(early, "would take more than 256 MiB");
            }
        }
    }

    private static void assertFollowsTheStore(ConfigurableApplicationContext app, String color) {
        app.getBean(CanvassClient.class).put("app/color", color);
        await().forever().until(() -> color.equals(app.getEnvironment().getProperty("color")));
    }

    @Test
    void aWrongCertificateOrTokenStopsEvenAnOptionalImport(@TempDir Path folder) throws Exception {
        Path keys = newKeys(folder, "node");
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
