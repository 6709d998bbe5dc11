package io.canvass.kv.wholeservice.kvctl;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.canvass.kv.CanvassApplication;
import io.canvass.kv.Shell;
import io.canvass.kv.api.ApiTest;
import io.canvass.kv.api.Wire;
import io.canvass.kv.tools.Kvctl;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Retries;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** Runs {@code kvctl export} through a proxy that changes the node's stream. */
@Tag("full")
@Timeout(120)
class BrokenExportTest extends ApiTest {
    private static final int KEYS = 2200;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private final List<String> asked = new CopyOnWriteArrayList<>();
    private UnaryOperator<String> change = stream -> stream;
    private boolean stalls;

    private void fill(String keySuffix) {
        String lines = IntStream.range(0, KEYS)
                .mapToObj(i -> "{\"key\":\"%04d%s\",\"value\":\"%s\"}\n"
                        .formatted(i, keySuffix, i % 9 == 0 ? "\\u007f\\n\\u00fc" : "v".repeat(200)))
                .collect(Collectors.joining());
        Wire.Reply reply = http.call("POST", "/v1/import", lines.getBytes(UTF_8), "Content-Type: application/x-ndjson");
        assertThat(reply.status()).as(reply.text()).isEqualTo(200);
    }

    private int export() throws IOException {
        return withProxy(url -> Kvctl.run(
                new PrintWriter(out), new PrintWriter(err, true), "export", "--timeout=" + (stalls ? 5 : 100), url));
    }

    /** @param command receives the option with the proxy's URL */
    private <T> T withProxy(Function<String, T> command) throws IOException {
        HttpServer proxy = HttpServer.create(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", this::forward);
        proxy.start();
        try {
            return command.apply("--url=http://127.0.0.1:" + proxy.getAddress().getPort());
        } finally {
            proxy.stop(0);
        }
    }

    private void forward(HttpExchange exchange) throws IOException {
        String target = exchange.getRequestURI().toString();
        asked.add(target);
        Wire.Reply reply = http.get(target);
        boolean streams = target.startsWith("/v1/export");
        exchange.sendResponseHeaders(reply.status(), 0);
        exchange.getResponseBody().write((streams ? change.apply(reply.text()) : reply.text()).getBytes(UTF_8));
        exchange.getResponseBody().flush();
        if (!(streams && stalls)) {
            exchange.close();
        }
    }

    private void assertExported() throws IOException {
        assertThat(export()).as("%s", err).isZero();
        String expected = http.get("/v1/export").text().replace("\u007f", "\\u007f");
        assertThat(out.toString().equals(expected)).as("the export equals the node's, after %s", asked).isTrue();
    }

    private static String cut(String stream, int percent) {
        return stream.substring(0, stream.length() * percent / 100);
    }

    @Test
    void anIntactStreamNeedsNoFurtherPage() throws IOException {
        fill("");
        assertExported();
        assertThat(asked).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 10, 50, 99})
    void pagesContinueAfterTheLastKeyOfAStreamThatIsCut(int percent) throws IOException {
        fill("");
        change = stream -> cut(stream, percent);
        assertExported();
        assertThat(asked.subList(2, asked.size())).isNotEmpty().allMatch(target -> target.contains("&after64="));
    }

    @ParameterizedTest
    @ValueSource(strings = {"an error", "no last line", "a login page", "another revision", "a long line", "silence",
        "long keys"})
    void pagesBringTheRestAfterAnyObstacle(String obstacle) throws IOException {
        fill(obstacle.equals("long keys") ? "k".repeat(1021) : "");
        stalls = obstacle.equals("silence");
        change = stream -> switch (obstacle) {
            case "an error" -> stream.replace("{\"key\":\"2000", "{\"error\":{}}\n{\"key\":\"2000");
            case "no last line" -> stream.substring(0, stream.indexOf("{\"end\""));
            case "a login page" -> "<html>\n</html>\n";
            case "another revision" -> stream.replaceFirst("revision\":", "revision\":1").replace("vv", "ww");
            case "a long line" -> stream.replace("{\"key\":\"2000", "{\"key\":\"2000" + "x".repeat(3 << 20));
            default -> cut(stream, 70);
        };
        assertExported();
    }

    @ParameterizedTest
    @CsvSource({"-o file, true", "> file, true", "'', false"})
    @EnabledOnOs(OS.LINUX)
    void aTerminalShowsTheProgressUnlessItShowsTheKeys(String output, boolean shown, @TempDir Path folder)
            throws IOException {
        fill("");
        change = stream -> {
            // The line appears after a second.
            Retries.sleep(Duration.ofMillis(1100));
            return stream;
        };
        Shell.Result result = withProxy(url -> Shell.run(folder, Duration.ofMinutes(1), List.of(
                "env", "CLASSPATH=" + System.getProperty("java.class.path"), "script", "-qec",
                "'" + Path.of(System.getProperty("java.home"), "bin", "java") + "' -XX:TieredStopAtLevel=1 "
                        + CanvassApplication.class.getName() + " export --timeout=100 " + url + " " + output,
                "/dev/null")));

        assertThat(result.exitValue()).as(result.err()).isZero();
        assertThat(Pattern.compile("Exporting: \\d+%").matcher(result.out()).find()).isEqualTo(shown);
        if (shown) {
            assertThat(Files.readAllLines(folder.resolve("file"))).hasSize(KEYS + 2);
        }
    }

    @Test
    void aStreamThatHasLostALineFailsWithoutALastLine() throws IOException {
        fill("");
        change = stream -> stream.replaceFirst("\\{\"key\":\"2000.*\n", "");
        assertThat(export()).isEqualTo(ExitStatus.UNAVAILABLE);
        assertThat(err.toString()).contains("Discard the output");
        assertThat(out.toString().contains("\"end\":true")).isFalse();
    }
}
