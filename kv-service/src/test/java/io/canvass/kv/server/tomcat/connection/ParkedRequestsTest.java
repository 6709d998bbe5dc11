package io.canvass.kv.server.tomcat.connection;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

import io.canvass.kv.api.HttpCertificates;
import io.canvass.kv.api.TestServer;
import io.canvass.kv.api.Wire;
import io.canvass.raft.transport.TestAuthority;
import jakarta.servlet.AsyncContext;
import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.WriteListener;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.web.servlet.ServletRegistrationBean;

import static io.canvass.kv.server.tomcat.connection.Clients.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Requests that wait with servlet async. These tests fail if an upgrade of Tomcat changes what {@link TomcatFields} relies on. */
@Timeout(120)
@Tag("full")
class ParkedRequestsTest {
    private static final int MANY = 100;
    /** Cached processors have their buffers, so parking them would free memory. */
    private static final String SMALL_CACHE = "--server.tomcat.processor-cache=1";
    private static final BlockingQueue<AsyncContext> PARKED = new LinkedBlockingQueue<>();

    private static TestServer plain;
    private static TestServer secure;
    private static Wire secureWire;

    private final Clients clients = new Clients();

    /** Reads the body and parks the request. With the query {@code stream}, it first sends the headers and one event. */
    private static final class Parking extends HttpServlet {
        private static final long serialVersionUID = 1;

        @Override
        protected void service(HttpServletRequest request, HttpServletResponse response) throws IOException {
            request.setAttribute("body", new String(request.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
            AsyncContext context = request.startAsync();
            context.setTimeout(0);
            if (!"stream".equals(request.getQueryString())) {
                PARKED.add(context);
                return;
            }
            ServletOutputStream out = response.getOutputStream();
            out.setWriteListener(new WriteListener() {
                private boolean begun;

                @Override
                public void onWritePossible() throws IOException {
                    if (!begun) {
                        begun = true;
                        out.write(new byte[3000]);
                        if (out.isReady()) {
                            out.flush();
                        }
                        PARKED.add(context);
                    }
                }

                @Override
                public void onError(Throwable failure) {
                    context.complete();
                }
            });
        }
    }

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        TestAuthority authority = new TestAuthority("ours");
        plain = TestServer.start(TestServer.SMALL, List.of(new ServletRegistrationBean<>(new Parking(), "/park/*")), SMALL_CACHE);
        secure = TestServer.start(
                TestServer.SMALL,
                List.of(new ServletRegistrationBean<>(new Parking(), "/park/*")),
                new HttpCertificates(folder, authority, authority.issue("localhost")).settings(SMALL_CACHE));
        secureWire = new Wire(secure.port(), HttpCertificates.sockets(authority));
    }

    @AfterAll
    static void stop() {
        plain.stop();
        secure.stop();
    }

    @AfterEach
    void hangUp() throws IOException {
        for (AsyncContext left = PARKED.poll(); left != null; left = PARKED.poll()) {
            left.complete();
        }
        clients.close();
        await().until(() -> Clients.gauge(plain, "kv.http.connections") + Clients.gauge(secure, "kv.http.connections") == 0);
    }

    private static Wire wire(boolean tls) {
        return tls ? secureWire : new Wire(plain.port());
    }

    private static String put(String target, String body) {
        return "PUT " + target + " HTTP/1.1\r\nHost: t\r\nCookie: a=b\r\nX-Name: first\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
    }

    private static void answer(AsyncContext context, String body) throws IOException {
        context.getResponse().getOutputStream().write(body.getBytes(StandardCharsets.US_ASCII));
        context.complete();
    }

    /** No JVM allows changes to the field of a record. */
    @Test
    void aFieldThatCannotBeWrittenCountsAsMissing() {
        assertThat(TomcatFields.find(Wire.class, "port")).isPresent();
        assertThat(TomcatFields.find(Wire.Reply.class, "status")).isEmpty();
    }

    @Test
    void everyFieldOfTomcatIsFound() {
        assertThat(TomcatFields.USABLE).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"poll", "stream"})
    void aParkedRequestHoldsLessThanSixteenKibibytes(String kind) throws IOException {
        assertThat(bytesPerRequest(wire(false), kind)).isBetween(1L, 16L << 10);
    }

    /** The figure includes the client's TLS socket, which is in the same heap. Tomcat's TLS buffers alone are 66 KiB. */
    @Test
    void aParkedRequestWithTlsHoldsNoTlsBuffers() throws IOException {
        assertThat(bytesPerRequest(wire(true), "stream")).isBetween(1L, 40L << 10);
    }

    /** Each connection first sends a request with more headers and a chunked body, which must leave nothing behind. */
    private long bytesPerRequest(Wire wire, String kind) throws IOException {
        String earlier = String.join("\r\n", "POST /v1/none HTTP/1.1", "Host: t", "Cookie: a=b; c=d", "A: 1", "B: 2", "C: 3",
                "Transfer-Encoding: chunked", "", "1", "x", "0", "", "");
        long before = 0;
        for (int i = 1; i <= 2 * MANY; i++) {
            Socket socket = clients.open(wire, "");
            // Otherwise each TLS handshake waits 40 ms for an acknowledgement.
            socket.setTcpNoDelay(true);
            Clients.send(socket, earlier);
            assertThat(Clients.reply(socket).status()).isEqualTo(404);
            Clients.send(socket, put("/park/a?" + kind, "{}"));
            if (i == MANY) {
                await().until(() -> PARKED.size() == MANY);
                before = Clients.liveBytes();
            }
        }
        await().until(() -> PARKED.size() == 2 * MANY);
        return (Clients.liveBytes() - before) / MANY;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theRequestCanBeReadAndTheResponseWrittenAfterParking(boolean tls) throws Exception {
        Socket socket = clients.open(wire(tls), "");
        for (int size : List.of(0, 1, 100, 8192, 8193, 100_000)) {
            Clients.send(socket, put("/park/a%20b?c=d", "sent"));
            AsyncContext context = PARKED.take();
            HttpServletRequest request = (HttpServletRequest) context.getRequest();
            assertThat(List.of(request.getRequestURI(), request.getQueryString(), request.getHeader("x-name"), request.getProtocol(),
                            request.getCookies()[0].getValue(), request.getAttribute("body")))
                    .containsExactly("/park/a%20b", "c=d", "first", "HTTP/1.1", "b", "sent");
            ((HttpServletResponse) context.getResponse()).setHeader("X-Long", "h".repeat(7000));
            answer(context, "x".repeat(size));

            Wire.Reply reply = Clients.reply(socket);
            assertThat(reply.text()).isEqualTo("x".repeat(size));
            assertThat(reply.header("X-Long")).contains("h".repeat(7000));
            assertThat(reply.header("Content-Length").isPresent()).as("a body of %d bytes is buffered", size).isEqualTo(size <= 8192);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void pipelinedRequestsAreServedInOrder(boolean tls) throws Exception {
        String trailer = "PUT /park/3 HTTP/1.1\r\nHost: t\r\nTransfer-Encoding: chunked\r\n\r\n1\r\nc\r\n0\r\nX-Sum: 1\r\n\r\n";
        String large = "d".repeat(20_000);
        Socket socket = clients.open(wire(tls), put("/park/1", "a") + get("/park/2") + trailer + put("/park/4", large));
        for (String body : List.of("a", "", "c", large, "late")) {
            AsyncContext context = PARKED.take();
            if (body.equals(large)) {
                Clients.send(socket, put("/park/5", "late"));
            }
            answer(context, "<" + context.getRequest().getAttribute("body") + ">");
            assertThat(Clients.reply(socket).text()).isEqualTo("<" + body + ">");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStreamSurvivesManyFlushesFromAnotherThread(boolean tls) throws Exception {
        Socket socket = clients.open(wire(tls), get("/park/a"));
        AsyncContext context = PARKED.take();
        StringBuilder sent = new StringBuilder();
        for (int i = 0; i < 200; i++) {
            String event = Integer.toString(i).repeat(i % 50 == 0 ? 4000 : i);
            context.getResponse().getOutputStream().write(event.getBytes(StandardCharsets.US_ASCII));
            context.getResponse().getOutputStream().flush();
            sent.append(event);
        }
        context.complete();
        assertThat(Clients.reply(socket).text()).isEqualTo(sent.toString());
    }

    /** Tomcat copies what a client does not take. Together, these copies exceed the budget of any heap that tests use. */
    @Test
    void streamsThatAreNotReadAreClosedWhenTheirOutputExceedsTheBudget() throws Exception {
        byte[] event = new byte[32 << 20];
        Socket first = clients.open(wire(false), get("/park/a?stream"));
        PARKED.take().getResponse().getOutputStream().write(event);
        for (int i = 0; i < 16 && Clients.refusals(plain, BoundedEndpoint.SLOW_CLIENTS) == 0; i++) {
            clients.open(wire(false), get("/park/a?stream"));
            PARKED.take().getResponse().getOutputStream().write(event);
        }
        assertThat(Clients.readToEnd(first)).isLessThan(event.length);
        clients.close();
        await().until(() -> Clients.gauge(plain, "kv.http.slow.clients") == 0);
    }
}
