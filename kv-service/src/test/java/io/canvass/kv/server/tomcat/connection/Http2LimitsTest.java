package io.canvass.kv.server.tomcat.connection;

import java.io.DataInputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

import javax.management.JMException;
import javax.management.ObjectName;

import io.canvass.kv.api.TestServer;
import io.canvass.kv.api.Wire;
import io.canvass.kv.fuzz.Http2;
import io.canvass.kv.http.request.ClientConnection;
import io.canvass.kv.node.config.Capacity;
import io.canvass.kv.node.config.KvProperties;
import io.micrometer.core.instrument.MeterRegistry;
import jakarta.servlet.Filter;
import jakarta.servlet.http.HttpServletRequest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Clients that speak only HTTP/2, frame by frame. Nothing times out during these tests. */
@Timeout(120)
@Tag("full")
class Http2LimitsTest {
    private static final int GOAWAY = 7;
    private static final int PUT_BYTES = 1000;
    private static final int FIRST_WINDOW = 65_535;
    private static final KvProperties SETTINGS = TestServer.settings("watch.max-streams=5000", "watch.progress-interval=60s");
    private static final Capacity CAPACITY = Clients.smallNode(SETTINGS);

    private static TestServer server;
    private static Wire http;

    private final Clients clients = new Clients();

    @BeforeAll
    static void start() {
        server = TestServer.start(SETTINGS, List.of(CAPACITY), "--server.http2.enabled=true",
                "--server.tomcat.connection-timeout=1h", "--server.tomcat.keep-alive-timeout=1h");
        http = new Wire(server.port());
    }

    @AfterAll
    static void stop() {
        server.stop();
    }

    @AfterEach
    void hangUp() throws IOException {
        clients.close();
        await().until(() -> server.connections().isEmpty() && activeRequests() == 0 && server.hub().openCount() == 0);
        await().untilAsserted(() -> assertThat(usedStreams(server)).isZero());
    }

    @Test
    void connectionsGetNoMoreStreamsThanTheBudgetAndThenARefusalThatNamesIt() throws IOException {
        Socket first = open(Http2.begun());
        assertThat(grantedStreams(first)).isEqualTo(100);
        for (int used = 101; used + 5 <= CAPACITY.http2Streams(); used += 5) {
            assertThat(grantedStreams(open(Http2.begun()))).isEqualTo(4);
        }

        assertThat(text(open(Http2.begun()), GOAWAY)).contains("capacity.http2_streams", "larger heap");
        assertThat(Clients.refusals(server, BoundedHttp2.LIMIT)).isPositive();
        assertThat(http.get("/livez", "Connection: Upgrade, HTTP2-Settings", "Upgrade: h2c", "HTTP2-Settings: AAMAAABk").status()).isEqualTo(200);
        hangUp();
        assertThat(grantedStreams(open(Http2.begun()))).isEqualTo(100);
    }

    @Test
    void aWriteThatAsksForAnUpgradeKeepsTheUsualSizeLimit() {
        assertThat(http.put("/v1/kv/upgrade", "v".repeat(60_000), "Connection: Upgrade, HTTP2-Settings", "Upgrade: h2c",
                "HTTP2-Settings: AAMAAABk").status()).isEqualTo(201);
    }

    @Test
    void aStreamCostsNoMoreThanItsBudget() throws IOException {
        Socket socket = open(uploads(Http2.begun(), 0, 10, "PUT", "/v1/kv/slow"));
        awaitReads(socket, 10);
        long before = Clients.liveBytes();

        socket.getOutputStream().write(uploads(new Http2(), 10, 90, "PUT", "/v1/kv/slow").bytes());
        awaitReads(socket, 80);
        assertThat(activeRequests()).isEqualTo(90);

        assertThat((Clients.liveBytes() - before) / 80).isBetween(Capacity.STREAM_BYTES / 2, Capacity.STREAM_BYTES);
    }

    @ParameterizedTest
    @CsvSource({"PUT, /v1/kv/slow", "POST, /v1/batch"})
    void stalledUploadsAreRefusedWhenOthersNeedTheirThreads(String method, String path) throws IOException {
        Socket socket = open(uploads(Http2.begun(), 0, 100, method, path));
        assertThat(grantedStreams(socket)).isEqualTo(100);
        await().until(() -> activeRequests() > 0);
        open(uploads(Http2.begun(), 0, 4, method, path));

        String refusal = "";
        while (!refusal.contains("arrived too slowly")) {
            refusal = text(socket, Http2.DATA);
            assertThat(refusal).contains("\"status\":503");
        }
        // A refused upload counts as a stream until its reset.
        next(socket, Http2.RST_STREAM);

        await().until(() -> http.get("/v1/kv/slow?consistency=local").status() == 404);
        socket.getOutputStream().write(request(new Http2(), 100, "GET", "/livez").bytes());
        awaitUp(socket);
    }

    @Test
    void watchesThatAreNotReadDoNotBlockOtherWatches() throws IOException {
        Http2 frames = Http2.begun();
        for (int i = 0; i < 80; i++) {
            request(frames, i, "GET", "/v1/watch?prefix=unread");
        }
        Socket unread = open(frames);
        for (int i = 0; i < 80; i++) {
            assertThat(text(unread, Http2.DATA)).contains("connected");
        }
        Socket poll = clients.open(http, Clients.get("/v1/kv/other?wait=60s", "If-None-Match: \"0\""));
        await().until(() -> server.hub().openCount() == 81);

        http.put("/v1/kv/unread", "v".repeat(30_000));
        assertThat(text(unread, Http2.DATA)).contains("unread");
        http.put("/v1/kv/other", "marker");

        assertThat(Clients.reply(poll).text()).isEqualTo("marker");
    }

    /** With writes, some errors come while an event is being dispatched. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void watchesWhoseStreamsHadAProtocolErrorGiveEverythingBack(int writesForEach) throws IOException, JMException {
        long streams = liveStreams();
        Socket socket = open(widen(Http2.begun(), 0));
        for (int number = 0; number < 2 * CAPACITY.http2Streams(); number++) {
            int stream = 2 * number + 1;
            socket.getOutputStream().write(request(new Http2(), number, "GET", "/v1/watch?prefix=broken").bytes());
            assertThat(next(socket, Http2.DATA, id -> id == stream).array()).asString().contains("connected");
            CompletableFuture<?> written = CompletableFuture.runAsync(
                    () -> IntStream.range(0, writesForEach).forEach(_ -> http.put("/v1/kv/broken", "v")));
            LockSupport.parkNanos(number % 50 * 40_000L);
            socket.getOutputStream().write(new Http2().frame(Http2.WINDOW_UPDATE, 0, stream, new byte[4]).bytes());
            next(socket, Http2.RST_STREAM, id -> id == stream);
            written.join();
        }

        await().until(() -> server.hub().openCount() == 0);
        await().untilAsserted(() -> assertThat(liveStreams()).isLessThanOrEqualTo(streams + 10));
    }

    /** How many HTTP/2 requests are still in the heap. */
    private static long liveStreams() throws JMException {
        String histogram = (String) ManagementFactory.getPlatformMBeanServer().invoke(
                new ObjectName("com.sun.management:type=DiagnosticCommand"), "gcClassHistogram",
                new Object[] {new String[0]}, new String[] {String[].class.getName()});
        return histogram.lines()
                .filter(line -> line.endsWith(StreamClient.class.getName()))
                .mapToLong(line -> Long.parseLong(line.strip().split(" +", -1)[1]))
                .sum();
    }

    private static String body(Socket socket) throws IOException {
        String text = "";
        while (text.isEmpty()) {
            text = text(socket, Http2.DATA);
        }
        return text;
    }

    /** On a busy node, a body can look stalled while it is being read. */
    @Test
    void cuttingAnUploadOffAtAnyMomentDoesNotEndTheConnection() throws IOException {
        Filter cutting = (request, response, next) -> {
            ClientConnection client = ClientConnection.of((HttpServletRequest) request).orElseThrow();
            AtomicBoolean served = new AtomicBoolean();
            Thread.ofPlatform().start(() -> {
                while (!served.get()) {
                    client.disconnectIfBlocked(Duration.ZERO);
                }
            });
            try {
                next.doFilter(request, response);
            } finally {
                served.set(true);
            }
        };
        TestServer busy = TestServer.start(SETTINGS, List.of(CAPACITY, cutting), "--server.http2.enabled=true");
        try (Socket socket = new Wire(busy.port()).connect()) {
            socket.getOutputStream().write(widen(Http2.begun(), 0).bytes());
            for (int i = 0; i < 200; i++) {
                // Every other body never ends.
                Http2 upload = request(new Http2(), i, "PUT", "/v1/kv/cut")
                        .frame(Http2.DATA, i % 2 * Http2.END_STREAM, 2 * i + 1, new byte[i % 2 == 0 ? 10 : PUT_BYTES]);
                socket.getOutputStream().write(upload.bytes());

                assertThat(body(socket)).containsAnyOf("evision", "arrived too slowly");
            }
        } finally {
            busy.stop();
        }
    }

    @Test
    void pingsDoNotEndAQuietConnection() throws IOException {
        Http2 frames = Http2.begun();
        for (int i = 0; i < 100; i++) {
            frames.frame(Http2.PING, 0, 0, new byte[8]);
        }

        assertThat(text(open(request(frames, 0, "GET", "/livez")), Http2.DATA)).contains("UP");
    }

    @Test
    void aBurstOfResetsDoesNotEndTheConnection() throws IOException {
        Http2 frames = widen(Http2.begun(), 0);
        for (int i = 0; i < 1000; i++) {
            request(frames, i, "GET", "/v1/none").frame(Http2.RST_STREAM, 0, 2 * i + 1, new byte[] {0, 0, 0, 8});
        }

        Socket socket = open(request(frames, 1000, "GET", "/livez"));

        awaitUp(socket);
    }

    private static void awaitUp(Socket socket) throws IOException {
        String answer = "";
        while (!answer.contains("UP")) {
            answer = text(socket, Http2.DATA);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aWatchThatIsResetWhileItsWriteIsBlockedLeavesTheConnectionOpen(int widened) throws IOException {
        Socket socket = open(Http2.begun());
        blockWatch(server, socket, widened);

        socket.getOutputStream().write(new Http2().frame(Http2.RST_STREAM, 0, 1, new byte[] {0, 0, 0, 8}).bytes());

        await().until(() -> server.hub().openCount() == 0);
        socket.getOutputStream().write(request(widen(new Http2(), 0), 1, "GET", "/livez").bytes());
        awaitUp(socket);
    }

    @Test
    void aWatchWhoseWriteTimesOutIsResetAndLeavesTheConnectionOpen() throws IOException {
        TestServer hasty = TestServer.start(SETTINGS, List.of(CAPACITY), "--server.http2.enabled=true");
        hasty.endpoint().http2().orElseThrow().setStreamWriteTimeout(100);
        try (Socket socket = new Wire(hasty.port()).connect()) {
            socket.getOutputStream().write(Http2.begun().bytes());
            blockWatch(hasty, socket, 0);

            next(socket, Http2.RST_STREAM);

            socket.getOutputStream().write(request(new Http2(), 1, "GET", "/livez").bytes());
            awaitUp(socket);
        } finally {
            hasty.stop();
        }
    }

    /** Widens the window of the connection (0) or of the watch (1), and reads until the other one is used up. */
    private static void blockWatch(TestServer on, Socket socket, int widened) throws IOException {
        socket.getOutputStream().write(widen(request(new Http2(), 0, "GET", "/v1/watch?prefix=blocked"), widened).bytes());
        int left = FIRST_WINDOW - body(socket).length();
        assertThat(new Wire(on.port()).put("/v1/kv/blocked", "\"".repeat(60_000)).status()).isIn(200, 201);
        while (left > 0) {
            left -= body(socket).length();
        }
    }

    private static Http2 widen(Http2 frames, int stream) {
        return frames.frame(Http2.WINDOW_UPDATE, 0, stream, new byte[] {1, 0, 0, 0});
    }

    /** The filter makes each request outlast its stream. */
    @Test
    void resetStreamsThatStayPiledUpEndTheConnection() throws IOException {
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        TestServer blocked = TestServer.start(SETTINGS, List.of(CAPACITY, (Filter) (_, _, _) -> released.join()), "--server.http2.enabled=true");
        Http2 frames = Http2.begun();
        for (int i = 0; i < 4 * CAPACITY.http2Streams(); i++) {
            request(frames, i, "GET", "/livez").frame(Http2.RST_STREAM, 0, 2 * i + 1, new byte[] {0, 0, 0, 8});
        }
        try (Socket socket = new Wire(blocked.port()).connect()) {
            socket.getOutputStream().write(frames.bytes());

            assertThat(next(socket, GOAWAY).getInt(4)).as("ENHANCE_YOUR_CALM").isEqualTo(11);
        } finally {
            released.complete(true);
            blocked.stop();
        }
    }

    @Test
    void resetStreamsThatPiledUpDoNotWaitForEachOther() throws IOException, InterruptedException {
        Semaphore arrived = new Semaphore(0);
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        Filter holding = (request, response, next) -> {
            arrived.release();
            released.join();
            next.doFilter(request, response);
        };
        TestServer blocked = TestServer.start(SETTINGS, List.of(CAPACITY, holding), "--server.http2.enabled=true");
        int resets = CAPACITY.http2Streams();
        try (Socket socket = new Wire(blocked.port()).connect()) {
            Http2 frames = Http2.begun();
            for (int i = 0; i < resets; i++) {
                socket.getOutputStream().write(request(frames, i, "GET", "/v1/none").bytes());
                // Tomcat drops a request whose reset comes before its thread runs, and then nothing piles up.
                arrived.acquire();
                frames = new Http2().frame(Http2.RST_STREAM, 0, 2 * i + 1, new byte[] {0, 0, 0, 8});
            }
            // The resets reach the limit on tasks, and these requests exceed it.
            socket.getOutputStream().write(uploads(frames, resets, resets + 50, "PUT", "/v1/none").bytes());
            await().until(() -> usedStreams(blocked) == 2 * resets + 50);

            released.complete(true);

            await().until(() -> usedStreams(blocked) <= 101);
            socket.getOutputStream().write(request(new Http2(), resets + 50, "GET", "/livez").bytes());
            awaitUp(socket);
        } finally {
            released.complete(true);
            blocked.stop();
        }
    }

    private static int usedStreams(TestServer of) {
        return of.endpoint().http2().orElseThrow().used();
    }

    /** An admitted upload has all its buffers only when it has been read. That widens the windows of its stream and its connection. */
    private static void awaitReads(Socket socket, int uploads) throws IOException {
        for (int i = 0; i < 2 * uploads; i++) {
            assertThat(next(socket, Http2.WINDOW_UPDATE).getInt()).isEqualTo(10);
        }
    }

    private static double activeRequests() {
        return server.bean(MeterRegistry.class).get("kv.capacity.used").tag("budget", "active_requests").gauge().value();
    }

    private Socket open(Http2 frames) throws IOException {
        return clients.open(http, new String(frames.bytes(), StandardCharsets.ISO_8859_1));
    }

    /** Adds writes whose bodies never end. */
    private static Http2 uploads(Http2 frames, int from, int to, String method, String path) {
        for (int i = from; i < to; i++) {
            request(frames, i, method, path).frame(Http2.DATA, 0, 2 * i + 1, new byte[10]);
        }
        return frames;
    }

    private static Http2 request(Http2 frames, int number, String method, String path) {
        Map<String, String> headers = new TreeMap<>(
                Map.of(":method", method, ":scheme", "http", ":authority", "t", ":path", path, "content-type", "application/x-ndjson"));
        if (method.equals("PUT")) {
            headers.put("content-length", Integer.toString(PUT_BYTES));
        }
        return frames.frame(Http2.HEADERS, Http2.END_HEADERS | (method.equals("GET") ? Http2.END_STREAM : 0), 2 * number + 1,
                Http2.block(headers));
    }

    private static int grantedStreams(Socket socket) throws IOException {
        ByteBuffer settings = next(socket, Http2.SETTINGS);
        while (settings.getShort() != 3) {
            settings.getInt();
        }
        return settings.getInt();
    }

    private static String text(Socket socket, int type) throws IOException {
        return StandardCharsets.ISO_8859_1.decode(next(socket, type)).toString();
    }

    /** The payload of the next frame of this type. */
    private static ByteBuffer next(Socket socket, int type) throws IOException {
        return next(socket, type, _ -> true);
    }

    private static ByteBuffer next(Socket socket, int type, IntPredicate streams) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        while (true) {
            int lengthAndType = in.readInt();
            in.skipNBytes(1);
            int stream = in.readInt();
            byte[] payload = in.readNBytes(lengthAndType >>> 8);
            if ((lengthAndType & 0xff) == type && streams.test(stream)) {
                return ByteBuffer.wrap(payload);
            }
            assertThat(lengthAndType & 0xff).as(() -> new String(payload, StandardCharsets.ISO_8859_1)).isNotEqualTo(GOAWAY);
        }
    }
}
