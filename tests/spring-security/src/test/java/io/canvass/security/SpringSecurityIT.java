package io.canvass.security;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.security.autoconfigure.SecurityAutoConfiguration;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.core.Authentication;
import org.springframework.security.crypto.password.PasswordEncoder;
import org.springframework.security.web.SecurityFilterChain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Runs the server's jar with Spring Security, {@link Rules} and the manual's example of a filter. */
@Tag("full")
class SpringSecurityIT {
    private static final Pattern PORT = Pattern.compile(" is up: .*HTTP on port ([0-9]+),");
    private static final HttpClient HTTP = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private static Process node;
    private static Path log;
    private static String base;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        List<String> added = new ArrayList<>();
        for (Class<?> type : List.of(Rules.class, SecurityAutoConfiguration.class, HttpSecurity.class, SecurityFilterChain.class,
                Authentication.class, PasswordEncoder.class)) {
            added.add(Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI()).toString());
        }
        log = folder.resolve("log");
        node = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx256m", "-XX:TieredStopAtLevel=1",
                "-Djava.io.tmpdir=" + folder, "-Dloader.path=" + String.join(",", added), "-cp", System.getProperty("canvass.jar"),
                "org.springframework.boot.loader.launch.PropertiesLauncher", "--spring.main.sources=" + Rules.class.getName(),
                "--server.port=0", "--kv.peer.host=127.0.0.1", "--kv.peer.port=0", "--kv.data-dir=data", "--spring.security.user.password=secret")
                .directory(folder.toFile()).redirectErrorStream(true).redirectOutput(log.toFile()).start();
        await().atMost(Duration.ofMinutes(3)).until(() -> !node.isAlive() || PORT.matcher(Files.readString(log)).find());
        Matcher up = PORT.matcher(Files.readString(log));
        assertThat(up.find()).as(Files.readString(log)).isTrue();
        base = "http://127.0.0.1:" + up.group(1);
        await().atMost(Duration.ofMinutes(1)).until(() -> status(anonymous("GET /readyz", "")) == 200);
    }

    @AfterAll
    static void stop() {
        HTTP.shutdownNow();
        node.destroyForcibly().onExit().join();
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET /v1/kv/app/a", "PUT /v1/kv/app/a", "DELETE /v1/kv/app/a", "GET /v1/kv64/YXBwL2E", "GET /v1/kv?prefix=",
        "GET /v1/watch?prefix=&initial=true", "GET /v1/kv/app/a?wait=1s", "PUT /v1/locks/l?wait=1s", "GET /v1/locks/l/watch", "GET /livez"})
    void anAnonymousCallerIsRefusedAndChangesNothing(String line) throws Exception {
        assertThat(status(user("PUT /v1/kv/app/a", "green"))).isIn(200, 201);

        assertThat(status(anonymous(line, ""))).isEqualTo(401);

        assertThat(send(user("GET /v1/kv/app/a", "")).body()).containsExactly("green");
    }

    @Test
    void aRuleForAPathAppliesToAUser() throws Exception {
        assertThat(status(user("PUT /v1/kv/other", "green"))).isEqualTo(403);
    }

    @Test
    void aRequestThatHasWaitedIsJudgedByItsOwnPath() throws Exception {
        try (Stream<String> watch = send(user("GET /v1/watch?prefix=app/w", "")).body()) {
            Iterator<String> lines = watch.iterator();
            for (String key : List.of("app/w1", "app/w2", "app/w3")) {
                assertThat(status(user("PUT /v1/kv/" + key, "green"))).isEqualTo(201);
                assertThat(Stream.generate(lines::next).anyMatch(line -> line.contains(key))).isTrue();
            }
        }
        assertThat(status(user("GET /v1/kv/app/w1?wait=200ms", "").header("If-None-Match", "*"))).isEqualTo(304);
        assertThat(status(lock("first"))).isEqualTo(201);
        assertThat(status(lock("second"))).isEqualTo(409);
    }

    @Test
    void theFilterOfTheManualIsFoundInANewPackageAndSeesRequests() throws Exception {
        assertThat(Path.of("../../docs/reference/filters.md")).content()
                .contains(Files.readString(Path.of("src/test/java/io/canvass/kv/filters/RegionHeader.java")));
        for (String line : List.of("PUT /v1/kv/app/f", "GET /v1/kv/app/f", "GET /v1/kv/app/missing",
                "GET /v1/watch?prefix=app/f")) {
            HttpResponse<Stream<String>> response = send(user(line, ""));
            response.body().close();
            assertThat(response.headers().firstValue("X-Region")).as(line).contains("eu-1");
        }
    }

    @Test
    void theLogSaysWhyTheFastPathIsOff() {
        assertThat(log).content().contains("The fast path is off, because it does not support the filter springSecurityFilterChain");
    }

    private static HttpRequest.Builder lock(String owner) {
        return user("PUT /v1/locks/l?wait=500ms", "{\"owner\":\"" + owner + "\",\"ttl\":\"9m\"}").header("Content-Type", "application/json");
    }

    private static HttpRequest.Builder user(String line, String body) {
        return anonymous(line, body)
                .header("Authorization", "Basic " + Base64.getEncoder().encodeToString("user:secret".getBytes(StandardCharsets.UTF_8)));
    }

    private static HttpRequest.Builder anonymous(String line, String body) {
        String[] parts = line.split(" ", 2);
        return HttpRequest.newBuilder(URI.create(base + parts[1])).method(parts[0], HttpRequest.BodyPublishers.ofString(body));
    }

    private static int status(HttpRequest.Builder request) throws Exception {
        HttpResponse<Stream<String>> response = send(request);
        response.body().close();
        return response.statusCode();
    }

    private static HttpResponse<Stream<String>> send(HttpRequest.Builder request) throws Exception {
        return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofLines());
    }
}
