package io.canvass.kv.console;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.canvass.kv.api.ApiTest;
import io.canvass.kv.api.TestServer;
import io.canvass.kv.api.Wire;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** The console's files and their headers. The pages have browser tests in {@code tests/console}. */
class ConsoleRequestsTest extends ApiTest {
    private static final String LIT = "/ui/lib/lit-html/lit-html.js";
    private static final Pattern IMPORT = Pattern.compile("(?m)^(?:import|export) .* from ['\"](.+)['\"]");

    @ParameterizedTest
    @ValueSource(strings = {LIT, "/ui/lib/lit-html/directives/repeat.js", "/ui/lib/diff.js"})
    void theLibrariesAreServedAsModules(String path) {
        Wire.Reply reply = http.get(path);

        assertThat(reply.status()).isEqualTo(200);
        assertThat(reply.header("Content-Type").orElseThrow()).startsWith("text/javascript");
        assertThat(reply.text()).containsPattern("export ?\\{");
    }

    @Test
    void aLibraryImportsOnlyFilesThatAreServed() {
        Set<String> seen = new HashSet<>();
        Deque<String> waiting = new ArrayDeque<>(List.of("./codemirror__commands.js", "./codemirror__search.js"));
        while (!waiting.isEmpty()) {
            String name = waiting.pop();
            if (seen.add(name)) {
                assertThat(name).startsWith("./");
                Wire.Reply reply = http.get("/ui/lib" + name.substring(1));
                assertThat(reply.status()).as(name).isEqualTo(200);
                IMPORT.matcher(reply.text()).results().forEach(found -> waiting.add(found.group(1)));
            }
        }
        assertThat(seen).contains("./codemirror__view.js", "./marijn__find-cluster-break.js");
    }

    @Test
    void everyFileOfTheConsoleIsServed() throws IOException {
        Path folder = Path.of("src/main/resources/io/canvass/kv/console/ui");
        try (Stream<Path> files = Files.walk(folder)) {
            assertThat(files.filter(Files::isRegularFile)).isNotEmpty().allSatisfy(file ->
                    assertThat(http.get("/ui/" + folder.relativize(file)).body().array()).isEqualTo(Files.readAllBytes(file)));
        }
        assertThat(http.get("/ui/").header("Content-Type").orElseThrow()).startsWith("text/html");
    }

    @Test
    void aFileForbidsFramingAndOtherHosts() {
        Wire.Reply reply = http.get(LIT);

        assertThat(reply.header("Content-Security-Policy").orElseThrow())
                .contains("default-src 'none'", "frame-ancestors 'none'", "base-uri 'none'", "require-trusted-types-for 'script'")
                .doesNotContain("unsafe", "*", "http", "data:");
        assertThat(reply.header("X-Frame-Options")).contains("DENY");
        assertThat(reply.header("X-Content-Type-Options")).contains("nosniff");
        assertThat(reply.header("Kv-Served-By")).as("needs no token, so it names no node").isEmpty();
    }

    @Test
    void aBrowserKeepsAFileOnlyWhileItsContentIsTheSame() {
        Wire.Reply first = http.get(LIT);
        String tag = first.header("ETag").orElseThrow();

        assertThat(first.header("Cache-Control")).contains("no-cache");
        assertThat(http.get(LIT, "If-None-Match: " + tag).status()).isEqualTo(304);
        assertThat(http.get(LIT, "If-None-Match: W/" + tag).status()).isEqualTo(304);
        assertThat(http.get("/ui/lib/diff.js", "If-None-Match: " + tag).status()).isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/ui/missing.js", "/ui/lib", "/ui/lib/lit-html/", "/ui/lib/lit-html/package.json", "/ui//lib/diff.js",
            "/ui/lib/lit-html/directives/../lit-html.js", "/ui/lib/lit-html/directives/%2e%2e/lit-html.js", "/ui/./lib/diff.js",
            "/ui;a/lib/diff.js", "/ui/../ConsoleFiles.class", "/uix"})
    void anyOtherNameIsNotFound(String path) {
        assertProblem(http.get(path), 404, "not-found");
    }

    @Test
    void aBrowserIsLedToTheConsoleByARelativeAddress() {
        for (Wire.Reply reply : new Wire.Reply[] {
            http.get("/ui"), http.get("/", "Sec-Fetch-Dest: document"), http.get("/", "Upgrade-Insecure-Requests: 1")}) {
            assertThat(reply.status()).isEqualTo(302);
            assertThat(reply.header("Location")).contains("ui/");
        }
        assertProblem(http.get("/", "Accept: text/html, */*"), 404, "not-found");
    }

    /** A forwarded port has another number than the node's own, and browsers omit Sec-Fetch-Site for some plain HTTP origins. */
    @ParameterizedTest
    @ValueSource(strings = {"Sec-Fetch-Site: same-origin\r\n", ""})
    void thePageMayWriteThroughAForwardedPort(String site) {
        Wire.Reply reply = http.raw("PUT /v1/kv/a HTTP/1.1\r\nHost: localhost:1234\r\nOrigin: http://localhost:1234\r\n" + site
                + "Content-Length: 1\r\nConnection: close\r\n\r\nx");

        assertThat(reply.status()).as(reply.text()).isEqualTo(201);
    }

    private String check(String extension, String text) {
        return http.raw("POST /ui/check?extension=" + extension + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: "
                + text.length() + "\r\nConnection: close\r\n\r\n" + text).text();
    }

    @Test
    void aTextIsCheckedUpToTheLimits() {
        assertThat(check("yml", "a: 1\n b: 2")).contains("\"verdict\":\"error\",\"line\":2");
        assertThat(check("toml", "a")).contains("'extension' must be");
        String list = "- a\n".repeat(CheckRequests.MAX_BYTES_FOR_WARNINGS / 4);
        assertThat(check("yaml", list)).contains("\"warning\"");
        assertThat(check("yaml", list + "\n")).contains("\"valid\"");
        String line = "a: " + "b".repeat(CheckRequests.MAX_YAML_LINE_CHARS - 3);
        assertThat(check("yaml", line)).contains("\"valid\"");
        assertThat(check("yaml", line + "b")).contains("\"unchecked\"");
        assertThat(check("json", " ".repeat(CheckRequests.MAX_BYTES - 1) + "1")).contains("\"valid\"");
        assertThat(check("json", " ".repeat(CheckRequests.MAX_BYTES) + "1")).contains("body-too-large");
    }

    @Test
    void theSettingRemovesTheConsole() {
        assertThat(new CheckRequests(TestServer.settings("console.enabled=false")).endpoints()).isEmpty();
        assertThat(new ConsoleRequests(TestServer.settings("console.enabled=false"), List::of).endpoints()).isEmpty();
    }
}
