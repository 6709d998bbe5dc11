package io.canvass.kv.e2e.operations;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.canvass.kv.Shell;
import io.canvass.kv.e2e.harness.Repository;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Runs {@code .github/publish} against a mock of Maven Central, with stand-ins for Docker, Helm, gh and sleep. */
@Tag("full")
class PublishScriptTest {
    private static final String API = "/api/v1/publisher/";
    private static final String[] PUBLIC_STEPS = {"docker push", "docker buildx", "helm push", "gh release create"};

    /** The folder "release" is GitHub's release. Like gh, the stand-in keeps a new one a draft until it is complete. */
    private static final String STAND_IN = """
            #!/bin/bash
            cat >/dev/null
            call="${0##*/} $1"
            [ "$1" != release ] || call+=" $2"
            echo "$call" >>calls
            [ "$call" != 'gh release create' ] || { mkdir release && touch draft; } || exit 1
            [ "$call" != "$FAILING" ] || exit 1
            case $call in
                'gh release view') [ -d release ] && ls release | jq -Rn --arg draft "$(find . -name draft)" \
                    '{isDraft: ($draft != ""), assets: [{name: inputs, state: "uploaded"}]}' ;;
                'gh release create') cp "${@:9}" release && rm draft ;;
                'gh release upload') cp "${@:5}" release ;;
                'gh release edit') [ "$4" = --draft=false ] && rm -f draft ;;
            esac
            """;

    private static final String BUILD = """
            mkdir bin
            chmod +x stand-in
            for name in docker helm gh sleep; do ln -s ../stand-in bin/$name; done
            gpg -q --batch --passphrase '' --quick-generate-key "$KEY" ed25519 sign 1d
            mkdir signed && cd signed
            for file in kv-service-1.0.0.jar maven-1.0.0.zip 1.0.0.tgz image-1.0.0-linux-{x86_64,aarch64}.tar.gz; do
                echo "content of $file" >canvass-$file
            done
            sha256sum canvass-* >SHA256SUMS
            gpg -q --armor --detach-sign SHA256SUMS
            gpg --armor --export >KEYS
            """;

    private final Path home;
    private final HttpServer central;
    /** The next answers about the deployment. The last one repeats. */
    private final Queue<String> states = new ConcurrentLinkedQueue<>();
    private volatile boolean published;

    PublishScriptTest(@TempDir Path home) throws IOException {
        this.home = home;
        central = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    }

    @BeforeEach
    void buildARelease() throws IOException {
        central.createContext(API, this::serve);
        central.start();
        assumeTrue(run("type gpg gpgv jq curl sha256sum").exitValue() == 0, "A tool of the script is missing");
        Files.writeString(home.resolve("stand-in"), STAND_IN);
        assertSucceeded(run(BUILD));
    }

    @AfterEach
    void stop() {
        central.stop(0);
        run("gpgconf --kill gpg-agent");
    }

    @Test
    void theReleaseIsAnnouncedAfterCentralHasPublished() throws IOException {
        assertSucceeded(publish("", "PENDING", "VALIDATING", "outage", "VALIDATED", "PUBLISHING", "PUBLISHED"));

        assertThat(calls().subList(0, calls().indexOf("PUBLISHED"))).doesNotContain(PUBLIC_STEPS);
        assertThat(calls()).containsSubsequence(PUBLIC_STEPS).containsOnlyOnce("upload");
        assertReleased();
    }

    @ParameterizedTest
    @ValueSource(strings = {"VALIDATING", "PUBLISHING"})
    void aLateRefusalPublishesNothingAndASecondRunCanSucceed(String before) throws IOException {
        assertNothingPublic(publish("", before, "FAILED"), "The namespace is not verified");

        assertSucceeded(publish("", "PUBLISHED"));
        assertReleased();
    }

    @Test
    void theWaitEndsAndASecondRunFindsThePublishedLibraries() throws IOException {
        assertNothingPublic(publish("", "PUBLISHING"), "has not published deployment d-1");
        published = true;

        assertSucceeded(publish("", "FAILED"));
        assertThat(calls()).doesNotContain("upload");
        assertReleased();
    }

    @Test
    void aWrongTokenIsReported() throws IOException {
        assertNothingPublic(publish("MAVEN_TOKEN=wrong", "PUBLISHED"), "Invalid token");
    }

    @Test
    void aFailedLoginAtTheRegistryUploadsNothing() throws IOException {
        assertThat(publish("FAILING='docker login'", "PUBLISHED").exitValue()).isOne();

        assertThat(calls()).contains("docker login").doesNotContain("upload");
    }

    @ParameterizedTest
    @ValueSource(strings = {"docker push", "helm push", "gh release create"})
    void aSecondRunFinishesWithoutASecondUpload(String failing) throws IOException {
        assertThat(publish("FAILING='" + failing + "'", "PUBLISHED").exitValue()).isOne();
        assertThat(calls()).endsWith(failing);

        assertSucceeded(publish("", "FAILED"));
        assertThat(calls()).contains("docker buildx", "helm push").doesNotContain("upload");
        assertReleased();
    }

    @Test
    void aReleaseThatWasMadeWithItsTagGetsTheFiles() throws IOException {
        Files.createDirectory(home.resolve("release"));

        assertSucceeded(publish("", "PUBLISHED"));
        assertReleased();
    }

    @Test
    void aCompleteReleaseIsLeftAlone() throws IOException {
        assertSucceeded(publish("", "PUBLISHED"));

        assertSucceeded(publish("", "FAILED"));
        assertThat(calls()).containsExactly("gh release view");
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "echo >>canvass-1.0.0.tgz",
        "rm canvass-1.0.0.tgz",
        "touch install.sh",
        "echo >>canvass-1.0.0.tgz; sha256sum canvass-* >SHA256SUMS",
        "gpg -q --batch --passphrase '' --quick-generate-key other@example.net ed25519 sign 1d;"
                + " gpg --yes --armor --detach-sign --local-user other@example.net SHA256SUMS; gpg --export >KEYS"
    })
    void filesThatTheKeyHasNotSignedAreNotPublished(String change) throws IOException {
        assertSucceeded(run("cd signed; " + change));

        assertNothingPublic(publish("", "PUBLISHED"), "publish: SHA256SUMS");
        assertThat(calls()).isEmpty();
    }

    private void serve(HttpExchange exchange) throws IOException {
        String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        if (!"Bearer token".equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
            answer(exchange, 401, "Invalid token");
            return;
        }
        switch (exchange.getRequestMethod() + " " + exchange.getRequestURI().toString().substring(API.length())) {
            case "GET published?namespace=io.canvass&name=canvass-parent&version=1.0.0" ->
                    answer(exchange, 200, "{\"published\":" + published + "}");
            case "POST upload?publishingType=AUTOMATIC" -> {
                log("upload");
                answer(exchange, body.contains("content of maven-1.0.0.zip") ? 201 : 400, "d-1");
            }
            case "POST status?id=d-1" -> serveStatus(exchange, states.size() > 1 ? states.remove() : states.element());
            default -> answer(exchange, 404, "Not found");
        }
    }

    private void serveStatus(HttpExchange exchange, String state) throws IOException {
        log(state);
        published = state.equals("PUBLISHED");
        switch (state) {
            case "outage" -> answer(exchange, 502, "<html>Bad gateway</html>");
            case "FAILED" -> answer(exchange, 200,
                    "{\"deploymentState\":\"FAILED\",\"errors\":{\"common\":[\"The namespace is not verified\"]}}");
            default -> answer(exchange, 200, "{\"deploymentState\":\"" + state + "\"}");
        }
    }

    private static void answer(HttpExchange exchange, int status, String body) throws IOException {
        try (exchange) {
            exchange.sendResponseHeaders(status, 0);
            exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
        }
    }

    private void log(String call) throws IOException {
        Files.writeString(home.resolve("calls"), call + "\n", StandardOpenOption.APPEND);
    }

    /** What the last run did, in order. */
    private List<String> calls() throws IOException {
        return Files.readAllLines(home.resolve("calls"));
    }

    private void assertNothingPublic(Shell.Result result, String message) throws IOException {
        assertThat(result.exitValue()).as("%s", result).isOne();
        assertThat(result.err()).contains(message);
        assertThat(calls()).doesNotContain(PUBLIC_STEPS);
    }

    private void assertReleased() {
        assertThat(home.resolve("draft")).doesNotExist();
        assertSucceeded(run("cd release; gpg --verify SHA256SUMS.asc; grep aarch64 SHA256SUMS; sha256sum -c *SUMS"));
    }

    private static void assertSucceeded(Shell.Result result) {
        assertThat(result.exitValue()).as("%s", result).isZero();
    }

    private Shell.Result publish(String variables, String... answers) {
        states.clear();
        states.addAll(List.of(answers));
        return run(": >calls; " + variables + " \"$0\" 1.0.0 signed");
    }

    /** Keeps the script away from the developer's keys and logins. */
    private Shell.Result run(String script) {
        String upload = "http://127.0.0.1:" + central.getAddress().getPort() + API + "upload?publishingType=AUTOMATIC";
        return Shell.run(home, Duration.ofMinutes(5), List.of("env", "-i", "HOME=" + home, "GNUPGHOME=" + home,
                "PATH=" + home.resolve("bin") + ":" + System.getenv("PATH"), "KEY=trial@example.net",
                "IMAGE=registry.invalid/team/canvass", "REGISTRY_USER=user", "REGISTRY_PASSWORD=password",
                "MAVEN_UPLOAD_URL=" + upload, "MAVEN_TOKEN=token",
                "bash", "-ec", script, Repository.root().resolve(".github/publish").toString()));
    }
}
