package io.canvass.kv.server.tomcat.connection;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import io.canvass.kv.api.HttpCertificates;
import io.canvass.kv.api.TestServer;
import io.canvass.kv.node.config.Capacity;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.service.Rights;
import io.canvass.kv.node.support.files.Programs;
import io.canvass.raft.transport.TestAuthority;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.json.JsonMapper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** A client gets the same answers and limits, however it reaches the node. */
@Timeout(120)
@Tag("full")
@ParameterizedClass
@EnumSource
class EveryProtocolTest {
    /** More than the node's budget for HTTP/2 holds. */
    private static final int WATCHES = 160;
    private static final int VALUE_BYTES = 1 << 20;
    private static final TestAuthority AUTHORITY = new TestAuthority("ours");

    private static TestServer plain;
    private static TestServer secure;

    private final List<HttpClient> clients = new ArrayList<>();
    private final Way way;
    private final TestServer server;
    private @Nullable ReverseProxy proxy;
    private String base;

    /** The names give the protocol that the node sees. */
    enum Way {
        PLAIN, PLAIN_HTTP2, TLS, TLS_HTTP2, NGINX_PLAIN, NGINX_TLS, TRAEFIK_PLAIN, TRAEFIK_TLS_HTTP2;

        boolean has(String part) {
            return name().contains(part);
        }
    }

    EveryProtocolTest(Way way) {
        this.way = way;
        this.server = way.has("TLS") ? secure : plain;
    }

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        KvProperties settings = TestServer.settings("value.max-size=1MB", "watch.max-streams=" + WATCHES, "watch.progress-interval=60s",
                "watch.buffer-size=4MB", "watch.max-buffered-size=8MB");
        Capacity capacity = Clients.smallNode(settings);
        assertThat(capacity.http2Streams()).isLessThan(WATCHES);
        String[] options = {"--server.http2.enabled=true", "--logging.level.canvass.audit=warn"};
        plain = TestServer.guarded(settings, capacity, options);
        secure = TestServer.guarded(settings, capacity,
                new HttpCertificates(folder, AUTHORITY, AUTHORITY.issue("localhost")).settings(options));
    }

    @AfterAll
    static void stop() {
        plain.stop();
        secure.stop();
    }

    @BeforeEach
    void connect(@TempDir Path folder) throws Exception {
        server.store().reset();
        boolean direct = !way.has("NGINX") && !way.has("TRAEFIK");
        newClient(direct && way.has("HTTP2") ? HttpClient.Version.HTTP_2 : HttpClient.Version.HTTP_1_1);
        base = (way.has("TLS") ? "https" : "http") + (direct ? "://localhost:" : "://127.0.0.1:") + server.port();
        if (!direct) {
            assumeTrue(Programs.isInstalled(way.has("NGINX") ? "nginx" : "traefik"), "The proxy is not on the PATH");
            Path authority = Files.writeString(folder.resolve("ca.crt"), AUTHORITY.pem());
            proxy = way.has("NGINX") ? ReverseProxy.nginx(base, authority, folder) : ReverseProxy.traefik(base, authority, folder);
            base = "http://127.0.0.1:" + proxy.port();
        }
        assertThat(call("GET", "/livez", "").statusCode()).isEqualTo(200);
        soon().until(() -> way.has("HTTP2")
                == server.connections().stream().flatMap(socket -> Connection.of(socket).stream()).anyMatch(Connection::isUpgraded));
    }

    private void newClient(HttpClient.Version version) throws GeneralSecurityException {
        clients.add(HttpClient.newBuilder().sslContext(Clients.trusting(AUTHORITY)).version(version).build());
    }

    @AfterEach
    void hangUp() {
        clients.forEach(HttpClient::shutdownNow);
        if (proxy != null) {
            proxy.close();
        }
        soon().until(() -> server.connections().isEmpty() && server.hub().openCount() == 0);
    }

    @Test
    void keysLocksAndRefusalsAreAnsweredAlike() throws Exception {
        String longest = "/v1/kv/" + "%C3%A4".repeat(512);
        assertThat(call("PUT", longest, "v".repeat(VALUE_BYTES)).statusCode()).isEqualTo(201);
        HttpResponse<String> read = call("GET", longest, "");
        assertThat(read.body()).hasSize(VALUE_BYTES);
        assertThat(call("HEAD", longest, "").headers().firstValueAsLong("Content-Length")).hasValue(VALUE_BYTES);
        assertThat(call("GET", longest, "", "If-None-Match", read.headers().firstValue("ETag").orElseThrow()).statusCode()).isEqualTo(304);
        assertProblem(call("PUT", "/v1/kv/a", "v".repeat(VALUE_BYTES + 1)), 413);
        assertProblem(call("PUT", longest, "v", "If-None-Match", "*"), 412);
        assertProblem(call("PUT", "/v1/kv/a", "v", "Authorization", "Bearer wrong"), 401);
        assertProblem(call("PUT", "/v1/kv/a", "v", "Sec-Fetch-Site", "cross-site"), 403);
        assertProblem(call("GET", "/v1/kv/a?none=1", ""), 400);
        assertProblem(call("GET", "/v1/kv/a", ""), 404);

        Iterator<String> holders = watch("/v1/locks/l/watch");
        HttpResponse<String> first = lock("first").get();
        assertThat(first.statusCode()).isEqualTo(201);
        CompletableFuture<HttpResponse<String>> second = lock("second");
        soon().until(() -> call("GET", "/v1/locks/l", "").body().contains("second"));
        String lease = JsonMapper.shared().readTree(first.body()).path("lease").asString();
        assertThat(call("DELETE", "/v1/leases/" + lease, "").statusCode()).isIn(200, 204);
        assertThat(second.get().statusCode()).isIn(200, 201);
        skipTo(holders, "second");
    }

    @Test
    void everyWatchUpToTheLimitGetsTheChange() throws Exception {
        List<Iterator<String>> watches = new ArrayList<>();
        for (int i = 0; i < WATCHES; i++) {
            // The JDK's client never opens a second connection for HTTP/2.
            if (i == BoundedHttp2.STREAMS) {
                newClient(clients.getLast().version());
            }
            watches.add(watch("/v1/watch?prefix=app/"));
        }

        HttpResponse<String> refused = call("GET", "/v1/watch?prefix=app/", "");
        assertThat(call("PUT", "/v1/kv/app/marker", "v").statusCode()).isEqualTo(201);

        assertProblem(refused, 429);
        assertThat(refused.body()).contains("kv.watch.max-streams");
        watches.forEach(lines -> skipTo(lines, "app/marker"));
    }

    @Test
    void callersThatLeaveOrAreRefusedDoNotDisturbTheOthers() throws Exception {
        List<CompletableFuture<HttpResponse<String>>> polls =
                Stream.generate(() -> send("GET", "/v1/kv/k?wait=60s", "", "If-None-Match", "\"0\"")).limit(70).toList();
        soon().until(() -> server.hub().openCount() == 70);

        polls.subList(10, 70).forEach(poll -> poll.cancel(true));
        soon().until(() -> server.hub().openCount() == 10);
        Stream.generate(() -> send("PUT", "/v1/kv/k", "v".repeat(60_000), "Authorization", "Bearer wrong")).limit(40).toList()
                .forEach(write -> assertProblem(write.join(), 401));
        call("PUT", "/v1/kv/k", "marker");

        assertThat(polls.subList(0, 10)).allSatisfy(poll -> assertThat(poll.get().body()).isEqualTo("marker"));
    }

    private static ConditionFactory soon() {
        return await().pollInterval(Duration.ofMillis(10));
    }

    private CompletableFuture<HttpResponse<String>> lock(String owner) {
        return send("PUT", "/v1/locks/l?wait=60s", "{\"owner\":\"" + owner + "\",\"ttl\":\"9m\"}", "Content-Type", "application/json");
    }

    private Iterator<String> watch(String target) throws Exception {
        HttpResponse<Stream<String>> response = clients.getLast().send(request("GET", target, ""), HttpResponse.BodyHandlers.ofLines());
        assertThat(response.statusCode()).isEqualTo(200);
        if (response.version() == HttpClient.Version.HTTP_2) {
            assertThat(response.headers().firstValue("Connection")).isEmpty();
        }
        return response.body().iterator();
    }

    /** Throws if the stream ends first. */
    private static void skipTo(Iterator<String> lines, String text) {
        assertThat(Stream.generate(lines::next).anyMatch(line -> line.contains(text))).isTrue();
    }

    private static void assertProblem(HttpResponse<String> response, int status) {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        assertThat(response.headers().firstValue("Content-Type")).contains("application/problem+json");
        assertThat(JsonMapper.shared().readTree(response.body()).path("status").asInt()).isEqualTo(status);
    }

    private HttpResponse<String> call(String method, String target, String body, String... header) throws Exception {
        return send(method, target, body, header).get();
    }

    private CompletableFuture<HttpResponse<String>> send(String method, String target, String body, String... header) {
        return clients.getLast().sendAsync(request(method, target, body, header), HttpResponse.BodyHandlers.ofString());
    }

    /** @param header a name and its value, or nothing */
    private HttpRequest request(String method, String target, String body, String... header) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(base + target))
                .method(method, body.isEmpty() ? HttpRequest.BodyPublishers.noBody() : HttpRequest.BodyPublishers.ofString(body))
                .headers(Rights.ADMIN.split(": ", 2));
        return (header.length == 0 ? request : request.setHeader(header[0], header[1])).build();
    }
}
