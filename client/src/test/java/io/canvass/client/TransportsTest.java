package io.canvass.client;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.Socket;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToIntFunction;

import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import static io.canvass.client.RawServer.sends;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

/** The client's own sockets and the JDK's HTTP client behave alike. */
@Timeout(60)
@ParameterizedClass
@EnumSource
@Tag("full")
class TransportsTest {
    private static final String OK = "HTTP/1.1 200 OK|Kv-Request-Id: 1|Kv-Revision: 7|";
    static final String RESULT = OK + "Content-Length: 14||{\"revision\":7}";
    private static final Duration LONG = Duration.ofHours(1);
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    private static SSLContext tls;

    private final Transport transport;
    private final Deque<AutoCloseable> open = new ArrayDeque<>();

    enum Transport {
        OWN_SOCKETS,
        JDK
    }

    TransportsTest(Transport transport) {
        this.transport = transport;
    }

    @BeforeAll
    static void createCertificate(@TempDir Path folder) throws Exception {
        tls = RawServer.selfSigned(folder.resolve("node.p12"));
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable one : open) {
            one.close();
        }
    }

    private <T extends AutoCloseable> T opened(T one) {
        open.push(one);
        return one;
    }

    private RawServer server(RawServer.Script script) {
        return opened(new RawServer(script));
    }

    private CanvassClient client(Duration patience, String... urls) {
        CanvassClient.Builder builder = CanvassClient.builder().nodes(urls).sslContext(tls).timeout(LONG).patience(patience);
        return opened((transport == Transport.JDK ? builder.jdkHttpClientOnly() : builder).build());
    }

    /** Its calls run out of time in their first pause. */
    private CanvassClient clientOfOneRound(String... urls) {
        Calls calls = new Calls(HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1), new Nodes(List.of(urls), LONG), () -> "", LONG,
                CallObserver.NONE, millis -> LONG.toMillis());
        if (transport == Transport.JDK) {
            calls.sockets().turnOff();
        }
        return opened(new CanvassClient(calls));
    }

    /** The first server or connection to get a request follows the script, and the others work. */
    private static RawServer.Script first(ToIntFunction<Socket> port, RawServer.Script script) {
        AtomicInteger first = new AtomicInteger();
        return (request, socket) -> {
            first.compareAndSet(0, port.applyAsInt(socket));
            (first.get() == port.applyAsInt(socket) ? script : sends(RESULT)).answer(request, socket);
        };
    }

    private static String response(String start, String body) {
        return "HTTP/1.1 " + start + "|Content-Length: " + body.length() + "||" + body;
    }

    static List<String> foreignResponses() {
        String problem = " Error|Content-Type: application/problem+json";
        return List.of(
                response("200 OK", "<html>"),
                response("200 OK|Content-Type: application/json", "{}"),
                "HTTP/1.1 204 No Content||",
                response("302 Found|Location: /login", ""),
                response("400 Bad Request", "<html>"),
                response("401 Unauthorized", "<html>"),
                response("403 Forbidden", "<html>"),
                response("404 Not Found|Kv-Cluster-Id: echoed", "404 page not found"),
                response("404" + problem, "{\"type\":\"/problems/key-not-found\"}"),
                response("407 Proxy Authentication Required", ""),
                response("429 Too Many Requests", ""),
                response("500" + problem, "{\"type\":\"about:blank\"}"),
                response("500" + problem + "|Kv-Request-Id: kept", "{\"type\":\"about:blank\"}"),
                response("503" + problem, "{\"type\":\"/problems/busy\",\"outcome\":\"not-applied\"}"));
    }

    @ParameterizedTest
    @MethodSource("foreignResponses")
    void aForeignResponseIsAFailedRoute(String response) {
        RawServer.Script script = first(Socket::getLocalPort, sends(response));
        RawServer one = server(script);
        RawServer other = server(script);
        CanvassClient client = client(LONG, one.url(), other.url());

        assertThat(client.put("k", "v").revision()).isEqualTo(7);
        assertThat(client.get("k")).isPresent();
        assertThat(List.of(one.count(""), other.count(""))).containsExactlyInAnyOrder(1L, 2L);
        assertThat(client.clusterId()).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("foreignResponses")
    void aUrlThatIsNotCanvassIsNamedAndLeavesAWriteUnknown(String response) {
        String url = server(sends(response)).url();
        CanvassClient client = clientOfOneRound(url, server(sends(response)).url());

        assertThat(catchThrowableOfType(CanvassException.class, () -> client.put("k", "v")).outcome()).isEqualTo(CanvassException.Outcome.UNKNOWN);
        assertThatThrownBy(() -> clientOfOneRound(url).get("k"))
                .hasMessageContainingAll(url + ": the response with HTTP status " + response.substring(9, 12) + " is not from Canvass", "Builder.nodes");
    }

    /** The client's timeout is longer than the test's. */
    @ParameterizedTest
    @ValueSource(ints = {413, 414, 431})
    void aRequestThatIsTooLargeForAProxyIsOfferedOnlyToTheOtherUrls(int status) {
        RawServer.Script refusal = sends(response(status + " Too Large", "<html>"));
        RawServer proxy = server(refusal);
        CanvassException failure =
                catchThrowableOfType(CanvassException.class, () -> client(LONG, proxy.url()).put("k", "v"));

        assertThat(failure).isNotInstanceOf(UnavailableException.class).hasMessageContaining("too large for a proxy");
        assertThat(failure.type()).isEqualTo("http-" + status);
        assertThat(failure.outcome()).isEqualTo(CanvassException.Outcome.NOT_APPLIED);
        assertThat(proxy.count("PUT")).isEqualTo(1);
        Batch batch = client(LONG, proxy.url()).batch().put("k", "v");
        assertThat(catchThrowableOfType(CanvassException.class, batch::run).outcome())
                .isEqualTo(CanvassException.Outcome.UNKNOWN);
        assertThatThrownBy(() -> client(LONG, proxy.url()).watch("k", (revision, changes) -> {}))
                .hasMessageContaining("too large for a proxy");

        RawServer starting = server(sends(response("503 Unavailable|Content-Type: application/problem+json",
                "{\"type\":\"/problems/starting\",\"outcome\":\"not-applied\"}")));
        assertThatThrownBy(() -> client(LONG, proxy.url(), starting.url()).put("k", "v"))
                .hasMessageContaining("too large for a proxy");

        RawServer.Script once = first(Socket::getLocalPort, refusal);
        assertThat(client(LONG, server(once).url(), server(once).url()).put("k", "v").revision()).isEqualTo(7);
    }

    /** The client's timeout is longer than the test's. */
    @ParameterizedTest
    @ValueSource(strings = {"HTTP/1.1 200 OK|Content-Length: 6||<html>", "HTTP/1.1 302 Found|Content-Length: 0||", "SSH-2.0-server|$"})
    void urlsOfAnotherServiceAreNamedBeforeTheTimeout(String response) {
        CanvassClient client = client(LONG, server(sends(response)).url(), server(sends(response)).url());

        assertThat(catchThrowableOfType(UnavailableException.class, () -> client.put("k", "v")).outcome()).isEqualTo(CanvassException.Outcome.UNKNOWN);
        assertThatThrownBy(() -> client.watch("k", (revision, changes) -> {})).hasMessageContainingAll("http://127.0.0.1:", "not from Canvass");
    }

    @Test
    void aRedirectIsNamedWithoutSecretsAndNotFollowed() {
        RawServer target = server(sends(RESULT));
        RawServer proxy = server(sends(response("307 Moved|Location: " + target.url().replace("//", "//me:secret@") + "/login?state=secret", "")));

        assertThatThrownBy(() -> clientOfOneRound(proxy.url()).get("k")).hasMessageContaining(target.url() + "/login").hasMessageNotContaining("secret");
        assertThat(target.connections()).isZero();
    }

    @Test
    void plainHttpOnANodesTlsPortIsReportedAtOnce() {
        RawServer node = server(sends("HTTP/1.1 400 |Content-Type: text/plain||Bad Request|This combination of host and port requires TLS.|$"));
        CanvassException failure = catchThrowableOfType(CanvassException.class, () -> client(LONG, node.url()).put("k", "v"));

        assertThat(failure).hasMessageContaining("https://");
        assertThat(failure.outcome()).isEqualTo(CanvassException.Outcome.NOT_APPLIED);
    }

    @Test
    void anEndlessErrorWithoutARequestIdIsNotReadToItsEnd() {
        String endless = "HTTP/1.1 400 |Content-Type: text/plain||" + "x".repeat(2 * Arrival.MAX_UNMARKED_BYTES);

        assertThat(client(LONG, server(first(Socket::getPort, sends(endless))).url()).get("k")).isPresent();
    }

    @Test
    void withSeveralUrlsAMissingRouteCostsNoFurtherConnections() {
        RawServer.Script missing = sends(response("404 Not Found", "404 page not found"));
        RawServer proxy = server(missing);
        CanvassClient client = clientOfOneRound(proxy.url(), server(missing).url());
        for (int i = 0; i < 20; i++) {
            assertThatThrownBy(() -> client.get("k")).isInstanceOf(UnavailableException.class);
        }

        // The JDK may return a connection to its pool only after the next call has begun.
        assertThat(proxy.connections()).isLessThan(10);
    }

    @Test
    void aProxyMayHaveTriedAnotherNodeBeforeTheOneThatFailed() {
        RawServer proxy = server(sends(response("503 Unavailable|Server: nginx|Kv-Request-Id: 1",
                "{\"type\":\"/problems/no-quorum\",\"outcome\":\"not-applied\",\"requestId\":\"1\"}")));

        assertThat(catchThrowableOfType(CanvassException.class, () -> clientOfOneRound(proxy.url()).put("k", "v")).outcome())
                .isEqualTo(CanvassException.Outcome.UNKNOWN);
    }

    @Test
    void aStartingNodeIsCanvass() {
        RawServer node = server(sends(response(
                "503 Unavailable|Content-Type: application/problem+json", "{\"type\":\"/problems/starting\",\"outcome\":\"not-applied\"}")));

        assertThat(catchThrowableOfType(CanvassException.class, () -> clientOfOneRound(node.url()).put("k", "v")).outcome())
                .isEqualTo(CanvassException.Outcome.NOT_APPLIED);
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "HTTP/1.1 404 Not Found|Content-Length: 1||x",
        "HTTP/1.1 404 Not Found|Content-Length: 0||",
        "HTTP/1.1 404 Not Found|Transfer-Encoding: chunked||0||",
        "HTTP/1.1 200 OK|Transfer-Encoding: chunked||7|endless|",
        "SSH-2.0-server|$",
        OK + "Content-Length: 14||{\"rev$"
    })
    void behindOneUrlTheNextAttemptUsesAnotherConnection(String response) {
        assertThat(client(LONG, server(first(Socket::getPort, sends(response))).url()).put("k", "v").revision()).isEqualTo(7);
    }

    @ParameterizedTest
    @ValueSource(strings = {OK + "|green$", OK + "Transfer-Encoding: chunked||2|gr|3|een|0||", OK + "Connection: close|Content-Length: 5||green$"})
    void aProxyMayFrameTheBodyInAnyWay(String response) {
        assertThat(client(LONG, server(sends(response)).url()).get("k").orElseThrow().text()).isEqualTo("green");
    }

    @ParameterizedTest
    @ValueSource(strings = {"401 No|WWW-Authenticate: Basic realm=x", "401 No", "407 No|Proxy-Authenticate: Basic realm=x"})
    void aDemandForCredentialsIsReportedAtOnce(String start, @TempDir Path folder) {
        RawServer.Script demand = sends(response(start, "<html>"));
        requireDemand(client(LONG, server(demand).url(), server(demand).url()), "http-" + start.substring(0, 3), folder);
    }

    @Test
    void soIsTheDemandOfTheJvmsProxyForATunnel(@TempDir Path folder) {
        RawServer proxy = server(sends(response("407 No|Proxy-Authenticate: Basic realm=x", "")));
        ProxySelector original = ProxySelector.getDefault();
        open.push(() -> ProxySelector.setDefault(original));
        ProxySelector.setDefault(ProxySelector.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), proxy.port())));

        requireDemand(client(LONG, "https://localhost:" + server(sends(RESULT)).port()), "http-407", folder);
    }

    private static void requireDemand(CanvassClient client, String type, Path folder) {
        List<Runnable> calls = List.of(() -> client.get("k"), () -> client.put("k", "v"), () -> client.lock("l").owner("me").acquire(LONG),
                () -> client.watch("k", (revision, changes) -> {}), () -> client.admin().backup(folder.resolve("backup")));
        for (Runnable call : calls) {
            CanvassException failure = catchThrowableOfType(CanvassException.class, call::run);
            assertThat(failure).hasMessageContaining("demands credentials");
            assertThat(failure.type()).isEqualTo(type);
        }
    }

    @Test
    void aHostWithoutADotIsSentAsTheTlsServerName() {
        List<SNIServerName> names = new CopyOnWriteArrayList<>();
        RawServer node = opened(new RawServer(tls.getServerSocketFactory(), (request, socket) -> {
            names.addAll(((ExtendedSSLSession) ((SSLSocket) socket).getSession()).getRequestedServerNames());
            sends(RESULT).answer(request, socket);
        }));
        CanvassClient client = client(LONG, "https://localhost:" + node.port());
        client.put("k", "v");
        int connections = node.connections();
        client.get("k");

        assertThat(names).hasSize(2).containsOnly(new SNIHostName("localhost"));
        if (transport == Transport.OWN_SOCKETS) {
            assertThat(node.connections()).isEqualTo(connections);
        }
    }

    @Test
    void theCertificateMustNameTheHost() {
        RawServer node = opened(new RawServer(tls.getServerSocketFactory(), sends(RESULT)));

        assertThat(catchThrowableOfType(CanvassException.class, () -> client(LONG, "https://127.0.0.1:" + node.port()).put("k", "v")))
                .extracting(CanvassException::type, CanvassException::outcome)
                .containsExactly("untrusted-certificate", CanvassException.Outcome.NOT_APPLIED);
    }

    @Test
    void aSlowLinkCarriesEachValueOnce() {
        int bytes = 250;
        RawServer node = server((request, socket) -> {
            if (request.startsWith("GET /v1/kv/large")) {
                sends(OK + "Content-Length: " + bytes + "||").answer(request, socket);
                for (int i = 0; i < bytes; i++) {
                    Thread.sleep(PATIENCE.toMillis() * 3 / bytes);
                    socket.getOutputStream().write('x');
                }
            } else if (request.contains("Idempotency-Since: 0")) {
                sends(response("428 No|Kv-Request-Id: 1|Kv-Time: 5", "{\"type\":\"/problems/idempotency-since-unknown\",\"requestId\":\"1\"}"))
                        .answer(request, socket);
            } else {
                // The client cannot tell this from a body that leaves the socket's buffer slowly.
                Thread.sleep(request.startsWith("PUT") ? PATIENCE.toMillis() * 3 : 0);
                sends(RESULT).answer(request, socket);
            }
        });
        CanvassClient client = client(PATIENCE, node.url());
        client.get("small");
        CompletableFuture<Written> upload = client.async().put("large", new byte[1 << 20]);

        assertThat(client.get("large").orElseThrow().value()).hasSize(bytes);
        assertThat(upload.join().revision()).isEqualTo(7);
        assertThat(List.of(node.count("GET /v1/kv/large"), node.count("PUT"))).containsOnly(1L);
    }

    @Test
    void aResponseThatStallsStartsAnotherAttempt() {
        RawServer node = server(first(Socket::getPort, sends(OK + "Content-Length: 14||{")));

        assertThat(client(Duration.ofMillis(200), node.url()).get("k")).isPresent();
    }

    @Test
    void aLargeWriteDoesNotWaitForASilentNode() {
        RawServer.Script hangs = first(Socket::getLocalPort, (request, socket) -> {});
        RawServer.Script script = (request, socket) -> (request.contains("/v1/leases") ? sends(RESULT) : hangs).answer(request, socket);

        // The time for this body is longer than the test's timeout.
        assertThat(client(Duration.ofMillis(500), server(script).url(), server(script).url()).put("k", new byte[5 << 20]).revision()).isEqualTo(7);
    }
}
