package io.canvass.kv.server.tomcat.connection;

import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

import io.canvass.kv.api.RawHttp2;
import io.canvass.kv.api.TestServer;
import io.canvass.kv.api.Wire;
import io.canvass.kv.etcd.EtcdNode;
import jakarta.servlet.Filter;
import jakarta.servlet.RequestDispatcher;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.http.HttpServletRequest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static io.canvass.kv.etcd.RawHttp.base64;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tomcat can report a cancelled HTTP/2 stream as the end of its body. No part of a body may pass for the whole. */
@Timeout(120)
@Tag("full")
class Http2BodiesTest {
    private static final String JSON = "application/json";
    private static final String LINES = "application/x-ndjson";
    private static final String ENTRY = "{\"key\":\"a\",\"value\":\"v\"}\n";
    /** A request with this header waits for its reset, which is then {@code recorded} or still {@code hidden}. */
    private static final String RESET = "x-reset";

    private static final BlockingQueue<String> STEPS = new LinkedBlockingQueue<>();

    private static TestServer server;
    private static Wire http;

    @BeforeAll
    static void start() {
        Filter race = (request, response, next) -> {
            String reset = ((HttpServletRequest) request).getHeader(RESET);
            if (reset == null) {
                next.doFilter(request, response);
                return;
            }
            STEPS.add("begun");
            await().until(() -> request.getAttribute(RequestDispatcher.ERROR_EXCEPTION) != null);
            if (reset.equals("hidden")) {
                hideReset(request);
            }
            try {
                next.doFilter(request, response);
            } finally {
                STEPS.add("ended");
            }
        };
        server = TestServer.start(
                TestServer.SMALL, List.of(Clients.smallNode(TestServer.SMALL), race), "--server.http2.enabled=true");
        http = new Wire(server.port());
    }

    /** Tomcat closes the stream first, and sets this attribute a moment later. */
    private static void hideReset(ServletRequest request) {
        request.setAttribute(RequestDispatcher.ERROR_EXCEPTION, "not set yet");
    }

    @AfterAll
    static void stop() {
        server.stop();
    }

    @BeforeEach
    void reset() {
        server.store().reset();
        STEPS.clear();
    }

    private static RawHttp2 request(String line, String... headers) throws IOException {
        String[] parts = line.split(" ", 2);
        return new RawHttp2(server.port(), parts[0], parts[1], headers);
    }

    private static void cancelAfter(String part, RawHttp2 request) throws Exception {
        try (request) {
            request.withPart(part);
            assertThat(STEPS.take()).isEqualTo("begun");
            request.cancel();
            assertThat(STEPS.take()).isEqualTo("ended");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            PUT /v1/kv/a      | text/plain           | half
            PUT /v1/kv64/YQ   | text/plain           | half
            POST /v1/import   | application/x-ndjson | {"key":"a","value":"v"}
            POST /v1/import   | application/x-ndjson | {"export":1}\\n{"key":"a","value":"v"}\\n
            POST /v1/batch    | application/x-ndjson | {"put":{"key":"a","value":"v"}
            POST /v1/txn      | application/json     | {"then":[{"put":{"key":"a","value":"v"}}]
            POST /v1/counters/a | application/json   | {"add":1
            """)
    void aCancelledBodyChangesNothingWithOrWithoutALength(String line, String type, String part) throws Exception {
        String sent = part.replace("\\n", "\n");
        cancelAfter(sent, request(line, RESET, "hidden", "content-type", type));
        assertThat(server.store().commands()).as("without a length").isEmpty();

        cancelAfter(sent, request(line, RESET, "hidden", "content-type", type, "content-length", "1000"));
        assertThat(server.store().commands()).as("with a length").isEmpty();
    }

    /** An empty body needs no length, so only Tomcat's record of the reset shows that this one is not meant. */
    @Test
    void aValueThatIsCancelledBeforeItsFirstByteIsNotStored() throws Exception {
        cancelAfter("", request("PUT /v1/kv/a", RESET, "recorded"));

        assertThat(server.store().commands()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 100, 16_000})
    void aValueNeedsALength(int bytes) throws IOException {
        String value = "v".repeat(bytes);

        RawHttp2.Reply refused = request("PUT /v1/kv/a").withBody(value);
        assertThat(refused.status()).isEqualTo(411);
        assertThat(refused.text()).contains("length-required", "not-applied", "Content-Length", "HTTP/1.1");
        assertThat(server.store().commands()).isEmpty();

        assertThat(request("PUT /v1/kv/a", "content-length", "" + bytes).withBody(value).status()).isEqualTo(201);
        assertThat(http.get("/v1/kv/a").text()).isEqualTo(value);
    }

    @Test
    void anImportNeedsALengthUnlessItIsAnExport() throws IOException {
        assertThat(request("POST /v1/import", "content-type", LINES).withBody(ENTRY).status()).isEqualTo(411);
        assertThat(server.store().commands()).isEmpty();

        assertThat(request("POST /v1/import", "content-type", LINES, "content-length", "" + ENTRY.length())
                .withBody(ENTRY).text()).contains("\"imported\":1");
        assertThat(request("POST /v1/import", "content-type", LINES).withBody(http.get("/v1/export?prefix=a").text()))
                .returns(200, RawHttp2.Reply::status);
    }

    @Test
    void requestsWithoutABodyNeedNoLength() throws IOException {
        assertThat(request("PUT /v1/kv/a").withoutBody().status()).isEqualTo(201);
        assertThat(request("PUT /v1/kv/a").withBody("").status()).isEqualTo(200);
        assertThat(request("POST /v1/counters/c?add=1", "content-type", JSON).withoutBody().status()).isIn(200, 201);
        assertThat(request("DELETE /v1/kv/a").withoutBody().status()).isEqualTo(200);
    }

    @Test
    void jsonAndBatchesNeedNoLength() throws IOException {
        String put = "{\"put\":{\"key\":\"a\",\"value\":\"v\"}}";

        assertThat(request("POST /v1/counters/c", "content-type", JSON).withBody("{\"add\":1}").status())
                .isIn(200, 201);
        assertThat(request("POST /v1/txn", "content-type", JSON).withBody("{\"then\":[" + put + "]}").status())
                .isEqualTo(200);
        assertThat(request("POST /v1/batch", "content-type", LINES).withBody(put + "\n" + put).text()).hasLineCount(2);
        assertThat(server.store().commands()).hasSize(4);
    }

    @Test
    void http11NeedsNoLength() {
        String chunked = "PUT /v1/kv/a HTTP/1.1\r\nHost: t\r\nTransfer-Encoding: chunked\r\n\r\n1\r\nv\r\n0\r\n\r\n";

        assertThat(http.raw(chunked).status()).isEqualTo(201);
    }

    /** The etcd port sees the true end of a stream. */
    @Test
    void theEtcdPortNeedsNoLengthAndRefusesAPart() throws IOException {
        int port = EtcdNode.shared().etcdPort();
        String put = "{\"key\":\"" + base64("http2-bodies") + "\",\"value\":\"dg==\"";

        assertThat(new RawHttp2(port, "POST", "/v3/kv/put").withBody(put).status()).isEqualTo(400);
        assertThat(new RawHttp2(port, "POST", "/v3/kv/put").withBody(put + "}").status()).isEqualTo(200);
    }

    @Test
    void aMigrationStepNeedsALength() throws IOException {
        try (EtcdNode node = EtcdNode.start("server.http2.enabled=true")) {
            int port = URI.create(node.httpUrl()).getPort();
            for (String step : List.of("keys", "users", "check-users", "copy")) {
                assertThat(new RawHttp2(port, "POST", "/v1/migration/" + step, "content-type", "application/x-protobuf")
                        .withBody("\n\0").status()).as(step).isEqualTo(411);
            }
        }
    }
}
