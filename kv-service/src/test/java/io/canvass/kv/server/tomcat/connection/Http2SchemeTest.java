package io.canvass.kv.server.tomcat.connection;

import java.io.IOException;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

import io.canvass.kv.api.RawHttp2;
import io.canvass.kv.api.TestServer;
import jakarta.servlet.Filter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** A proxy that ends TLS passes on its client's scheme, {@code https}, over a plain connection. */
@Tag("full")
class Http2SchemeTest {
    @ParameterizedTest
    @CsvSource({"none, http false", "native, https true"})
    void itIsServedAndOnlyATrustedHeaderMakesItSecure(String forwarding, String expected) throws IOException {
        Queue<String> seen = new ConcurrentLinkedQueue<>();
        Filter observer = (request, response, next) -> {
            seen.add(request.getScheme() + " " + request.isSecure());
            next.doFilter(request, response);
        };
        TestServer server = TestServer.start(TestServer.SMALL, List.of(Clients.smallNode(TestServer.SMALL), observer),
                "--server.http2.enabled=true", "--server.forward-headers-strategy=" + forwarding);
        try {
            assertThat(status(server, ":authority", "localhost")).isEqualTo(200);
            assertThat(status(server, "x-forwarded-proto", "https")).isEqualTo(200);
            assertThat(status(server, ":authority", "page.example.org")).isEqualTo(403);

            assertThat(seen).containsExactly("http false", expected);
        } finally {
            server.stop();
        }
    }

    private static int status(TestServer server, String header, String value) throws IOException {
        return new RawHttp2(server.port(), "GET", "/v1/kv?prefix=a", ":scheme", "https", header, value)
                .withoutBody()
                .status();
    }
}
