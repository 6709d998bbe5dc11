package io.canvass.kv.tools.keys.transfer;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.canvass.kv.tools.Kvctl;
import io.canvass.kv.tools.cli.ExitStatus;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** Transfers through a server that fails in the middle of a request. */
@Tag("full")
@Timeout(120)
class BrokenTransferTest {
    private final StringWriter printed = new StringWriter();

    @TempDir
    private Path folder;

    private HttpServer node;

    @BeforeEach
    void start() throws IOException {
        node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        node.start();
    }

    @AfterEach
    void stop() {
        node.stop(0);
    }

    @Test
    void aPartWhoseResponseIsLostIsRepeatedWithItsIdempotencyKey() throws IOException {
        List<String> keys = new CopyOnWriteArrayList<>();
        node.createContext("/v1/txn", BrokenTransferTest::answer);
        node.createContext("/v1/import", exchange -> {
            keys.addAll(exchange.getRequestHeaders().getOrDefault("Idempotency-Key", List.of()));
            if (keys.size() == 1) {
                exchange.close();
            } else {
                answer(exchange);
            }
        });

        Path file = Files.writeString(folder.resolve("keys"), "{\"key\":\"k\",\"value\":\"v\"}");
        assertThat(run("import", file.toString(), "--timeout=100")).as("%s", printed).isZero();
        assertThat(keys).hasSize(2).containsOnly(keys.getFirst());
    }

    @Test
    void anExportWhoseResponseStallsEndsAndLeavesNoFile() {
        node.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, 100);
            exchange.getResponseBody().write('{');
            exchange.getResponseBody().flush();
        });

        assertThat(run("export", "--output=" + folder.resolve("export"), "--timeout=1")).as("%s", printed).isEqualTo(ExitStatus.UNAVAILABLE);
        assertThat(folder).isEmptyDirectory();
    }

    private static void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            exchange.getRequestBody().readAllBytes();
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write("{\"revision\":1}".getBytes(StandardCharsets.UTF_8));
        }
    }

    private int run(String command, String argument, String timeout) {
        PrintWriter out = new PrintWriter(printed, true);
        return Kvctl.run(out, out, command, argument, timeout, "--url=http://127.0.0.1:" + node.getAddress().getPort());
    }
}
