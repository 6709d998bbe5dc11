package io.canvass.client;

import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

import javax.net.ssl.SSLContext;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static io.canvass.client.RawServer.sends;
import static org.assertj.core.api.Assertions.assertThat;

/** Slowness closes no connection. The tests decide when the node ends a handshake or a response. */
@Timeout(60)
@Tag("full")
class SocketPoolTest {
    private static final Duration LONG = Duration.ofHours(1);
    private static final String BEGINNING = "HTTP/1.1 200 OK|Kv-Request-Id: 1|";
    private static final String END = "Content-Length: 2||{}";

    private static SSLContext tls;

    private final Set<Thread> earlierThreads = Thread.getAllStackTraces().keySet();
    private final Semaphore handshakes = new Semaphore(0);
    private final BlockingQueue<Socket> unfinished = new LinkedBlockingQueue<>();
    private final RawServer node = new RawServer(tls().getServerSocketFactory(), handshakes, (request, socket) -> {
        if (request.contains("/slow")) {
            sends(BEGINNING).answer(request, socket);
            unfinished.add(socket);
        } else {
            // Like a node, this answers a probe in chunks and without a request ID.
            boolean probe = request.contains(Probes.LIVE);
            sends(probe ? "HTTP/1.1 200 OK|Transfer-Encoding: chunked||2|{}|0||" : BEGINNING + END)
                    .answer(request, socket);
        }
    });
    private final URI route = URI.create("https://localhost:" + node.port());
    private final Calls calls = new Calls(
            HttpClient.newBuilder(), new Nodes(List.of(route.toString()), LONG), () -> "", LONG, CallObserver.NONE);

    SocketPoolTest() {
        calls.connections().use(tls);
    }

    @BeforeAll
    static void createCertificate(@TempDir Path folder) throws Exception {
        tls = RawServer.selfSigned(folder.resolve("node.p12"));
    }

    private static SSLContext tls() {
        return tls;
    }

    @AfterEach
    void close() {
        calls.close();
        node.close();
    }

    static void await(BooleanSupplier condition) throws InterruptedException {
        while (!condition.getAsBoolean()) {
            Thread.sleep(1);
        }
    }

    private CompletableFuture<Reply> claim(String lock, Arrival arrival, boolean fresh) {
        return calls.attempt(route, Request.of("PUT", "/v1/locks/" + lock), "", arrival, fresh, (reply, failure) -> {})
                .response();
    }

    private CompletableFuture<Reply> claim(String lock) {
        return claim(lock, new Arrival(), false);
    }

    /** Returns the node's end of a connection whose call has ended during the response. */
    private Socket abandonResponse() throws InterruptedException {
        handshakes.release();
        Arrival arrival = new Arrival();
        CompletableFuture<Reply> response = claim("slow", arrival, false);
        await(() -> arrival.bytes() > 0);
        response.cancel(true);
        return unfinished.take();
    }

    /** A worker ends when it has queued its request. One stays with the abandoned connection. */
    private void awaitQueued() throws InterruptedException {
        await(() -> Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !earlierThreads.contains(thread) && thread.getName().equals("canvass-client-worker"))
                .count() == 1);
    }

    private void abandonHandshake() throws InterruptedException {
        CompletableFuture<Reply> response = claim("unwanted");
        await(() -> node.connections() == 1);
        response.cancel(true);
    }

    @Test
    void theConnectionOfALostAttemptServesARequestThatWaitsForAHandshake() throws Exception {
        Socket slow = abandonResponse();
        CompletableFuture<Reply> next = claim("next");
        await(() -> node.connections() == 2);

        sends(END).answer("", slow);

        assertThat(next.get().status()).isEqualTo(200);
    }

    private CompletableFuture<Reply> inBackground(String key) {
        Request request = Request.of("PUT", "/v1/kv/" + key).background();
        return calls.attempt(route, request, "", new Arrival(), false, (reply, failure) -> {}).response();
    }

    @Test
    void aFewBackgroundRequestsWaitForABusyConnectionAndNoOthersDo() throws Exception {
        handshakes.release(10);
        CompletableFuture<Reply> first = inBackground("slow");
        Socket slow = unfinished.take();
        List<CompletableFuture<Reply>> waiting =
                Stream.generate(() -> inBackground("waits")).limit(SocketPool.MAX_IN_TURN - 1).toList();

        assertThat(inBackground("further").get().status()).isEqualTo(200);
        assertThat(claim("lock").get().status()).isEqualTo(200);
        assertThat(node.count("PUT /v1/kv/waits")).isZero();

        sends(END).answer("", slow);
        assertThat(first.get().status()).isEqualTo(200);
        assertThat(waiting).allMatch(response -> response.join().status() == 200);
        assertThat(node.connections()).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({END + ", 1", "Connection: close|" + END + ", 2", "malformed||, 2"})
    void aBackgroundRequestWaitsForTheResponseThatItsNodeOwes(String end, int connections) throws Exception {
        Socket slow = abandonResponse();
        handshakes.release();
        CompletableFuture<Reply> next = inBackground("next");
        awaitQueued();
        assertThat(node.connections()).isEqualTo(1);

        sends(end).answer("", slow);

        assertThat(next.get().status()).isEqualTo(200);
        assertThat(node.connections()).isEqualTo(connections);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBackgroundRequestGoesOnIfTheEarlierOneFailsOrIsCancelled(boolean fails) throws Exception {
        handshakes.release(2);
        CompletableFuture<Reply> first = inBackground("slow");
        Socket slow = unfinished.take();
        CompletableFuture<Reply> next = inBackground("next");

        if (fails) {
            sends("malformed||").answer("", slow);
        } else {
            first.cancel(true);
            sends(END).answer("", slow);
        }

        assertThat(next.get().status()).isEqualTo(200);
    }

    @Test
    void aHandshakeOutlastsItsCallAndNeverCarriesItsRequest() throws Exception {
        abandonHandshake();
        handshakes.release();
        await(() -> node.count("GET /livez") == 1);

        assertThat(claim("next").get().status()).as("on the only connection that the node serves").isEqualTo(200);
        assertThat(node.count("PUT /v1/locks/unwanted")).isZero();
    }

    @Test
    void laterCallsWaitForTheSameHandshake() throws Exception {
        abandonHandshake();
        CompletableFuture<Reply> next = claim("next");
        awaitQueued();
        handshakes.release(2);

        assertThat(next.get().status()).isEqualTo(200);
        assertThat(node.connections()).isEqualTo(1);
    }

    @Test
    void aRepeatedAttemptDoesNotRelyOnAnEarlierHandshake() throws Exception {
        abandonHandshake();

        assertThat(claim("next", new Arrival(), true)).isNotDone();

        await(() -> node.connections() == 2);
    }

    @Test
    void theOldestOfTooManyUnwantedResponsesIsClosed() throws Exception {
        Socket oldest = abandonResponse();
        for (int i = 0; i < SocketPool.MAX_ABANDONED; i++) {
            abandonResponse();
        }

        await(oldest::isClosed);
    }

    @Test
    void closingTheClientEndsAnUnwantedResponse() throws Exception {
        Socket slow = abandonResponse();

        calls.close();

        await(slow::isClosed);
    }

    @Test
    void aConnectionThatHasAnsweredSinceASilentAttemptIsTrusted() throws Exception {
        handshakes.release(2);
        long silentSinceNanos = System.nanoTime();
        claim("first").get();

        calls.sockets().distrust(route, silentSinceNanos);
        claim("second").get();
        assertThat(node.connections()).isEqualTo(1);

        calls.sockets().distrust(route, System.nanoTime());
        claim("third").get();
        assertThat(node.connections()).isEqualTo(2);
    }
}
