package io.canvass.kv.tools.keys;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

import com.sun.net.httpserver.HttpServer;
import io.canvass.kv.tools.Kvctl;
import io.canvass.kv.tools.cli.ExitStatus;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;

@Timeout(120)
class WatchCommandTest {
    @Test
    void deletionsThatWereCompactedArePrintedOnce() throws IOException {
        assertThat(watch("""
                {"event":"item","key":"kept","value":"1","revision":1}
                {"event":"item","key":"missed","value":"1","revision":2}
                {"event":"item","key":"seen","value":"1","revision":3}
                {"event":"synced","revision":3}
                {"event":"change","revision":4,"changes":[{"type":"delete","key":"seen"},{"type":"put","key":"new","value":"1"}]}
                {"event":"compacted","compactRevision":8}
                """, """
                {"event":"item","key":"kept","value":"1","revision":1}
                {"event":"synced","revision":9}
                {"event":"compacted","compactRevision":20}
                """, """
                {"event":"synced","revision":21}
                """))
                .filteredOn(line -> line.contains("deleted"))
                .containsExactly(
                        "{\"revision\":4,\"key\":\"seen\",\"deleted\":true}",
                        "{\"revision\":9,\"key\":\"missed\",\"deleted\":true}",
                        "{\"revision\":9,\"key\":\"new\",\"deleted\":true}",
                        "{\"revision\":21,\"key\":\"kept\",\"deleted\":true}");
    }

    @Test
    void binaryKeysAndValuesArePrintedInBase64() throws IOException {
        assertThat(watch("""
                {"event":"item","key64":"_w","value64":"/w==","revision":1}
                {"event":"synced","revision":1}
                {"event":"change","revision":2,"changes":[{"type":"delete","key64":"_w"}]}
                """))
                .containsExactly(
                        "{\"revision\":1,\"key64\":\"_w\",\"value64\":\"/w==\"}",
                        "{\"revision\":2,\"key64\":\"_w\",\"deleted\":true}");
    }

    /** Returns the printed lines. The node sends one stream for each connection, and then refuses the watch. */
    private static List<String> watch(String... streams) throws IOException {
        Queue<String> left = new ConcurrentLinkedQueue<>(List.of(streams));
        HttpServer node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        node.createContext("/v1/watch", exchange -> {
            try (exchange) {
                String stream = left.poll();
                String body = stream == null
                        ? "{\"type\":\"/problems/forbidden\",\"detail\":\"Revoked.\",\"outcome\":\"not-applied\",\"requestId\":\"1\"}"
                        : "{\"event\":\"connected\"}\n" + stream;
                exchange.getResponseHeaders().set("Kv-Request-Id", "1");
                exchange.sendResponseHeaders(stream == null ? 403 : 200, 0);
                exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
            }
        });
        node.start();
        try {
            StringWriter out = new StringWriter();
            String url = "http://127.0.0.1:" + node.getAddress().getPort();
            assertThat(Kvctl.run(new PrintWriter(out, true), new PrintWriter(new StringWriter()), "watch", "--initial", "", "--url", url))
                    .isEqualTo(ExitStatus.REFUSED);
            return out.toString().lines().toList();
        } finally {
            node.stop(0);
        }
    }
}
