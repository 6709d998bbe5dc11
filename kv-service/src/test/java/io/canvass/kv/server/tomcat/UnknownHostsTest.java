package io.canvass.kv.server.tomcat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import javax.net.SocketFactory;

import io.canvass.kv.api.HttpCertificates;
import io.canvass.kv.api.RawHttp2;
import io.canvass.kv.api.TestServer;
import io.canvass.kv.api.Wire;
import io.canvass.kv.etcd.EtcdNode;
import io.canvass.kv.etcd.RawHttp;
import io.canvass.kv.node.service.Rights;
import io.canvass.kv.server.tomcat.fast.FastPath;
import io.canvass.proto.etcd.KVGrpc;
import io.canvass.proto.etcd.RangeRequest;
import io.canvass.raft.transport.Ports;
import io.canvass.raft.transport.TestAuthority;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A web page whose DNS name points at a node without authentication gets nothing from it. */
@Timeout(180)
@Tag("full")
class UnknownHostsTest {
    private static final String PAGE = "page.example.org";
    private static final String KEY = "/v1/kv/a";
    private static final String RANGE = "{\"key\":\"YQ==\"}";

    private static EtcdNode node;
    private static Wire http;
    private static Wire management;
    private static Wire etcd;

    @BeforeAll
    static void start() {
        int managementPort = Ports.next();
        node = EtcdNode.start(
                "kv.security.insecure=true",
                "kv.security.trusted-origins=https://App.example:8443,http://canvass.shop.svc",
                "kv.node.url=http://kv_1.example.net:8080",
                "kv.etcd.url=http://etcd.example.net.:2379",
                "kv.peer.host=127.0.0.1",
                "kv.peer.advertise=peer.example.net:9080",
                "server.http2.enabled=true",
                "management.server.address=127.0.0.1",
                "management.server.port=" + managementPort);
        http = new Wire(port());
        management = new Wire(managementPort);
        etcd = new Wire(node.etcdPort());
        await().until(() -> http.get("/readyz").status() == 200);
        assertThat(http.put(KEY, "secret").status()).isEqualTo(201);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static int port() {
        return URI.create(node.httpUrl()).getPort();
    }

    private static Wire.Reply send(Wire port, String request, String host, String body, String... headers) {
        List<String> lines = new ArrayList<>(List.of(request + " HTTP/1.1", "Host: " + host, "Connection: close"));
        lines.addAll(List.of(headers));
        lines.addAll(List.of("Content-Length: " + body.length(), "", body));
        try (Socket socket = port.connect()) {
            socket.getOutputStream().write(String.join("\r\n", lines).getBytes(UTF_8));
            return Wire.Reply.read(socket.getInputStream(), request.split(" ", 2)[0]);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The statuses of a read on each way into the node. The first takes the fast path. */
    private static List<Integer> reads(String host) {
        return List.of(
                send(http, "GET " + KEY, host, "").status(),
                send(http, "GET /v1/kv?prefix=a", host, "").status(),
                send(http, "GET /ui/", host, "").status(),
                send(management, "GET /actuator/info", host, "").status(),
                send(etcd, "POST /v3/kv/range", host, RANGE).status());
    }

    @ParameterizedTest
    @ValueSource(strings = {
        PAGE, PAGE + ":8080", "PAGE.Example.ORG", PAGE + ".", PAGE + ".:80", "a.b", "a_b.example", "localhost.example",
        "127.0.0.1.example", "1.2.3.example4", "notlocalhost.xlocalhost", "sub.app.example", "app.example.org",
        "example.net", "docker.internal.example", "host.xinternal", "host.internals"})
    void anotherNameIsRefusedOnEveryPort(String host) {
        assertThat(reads(host)).containsOnly(403);
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "127.0.0.1", "10.1.2.3:8080", "[::1]", "[::ffff:10.0.0.1]:80", "localhost", "LOCALHOST.:1", "kv.localhost",
        "kv-1", "kv_1:8080", "", "app.example", "APP.example.:1", "canvass.shop.svc:8080", "kv_1.example.net",
        "etcd.example.net", "peer.example.net:1", "host.docker.internal:8080", "host.containers.internal",
        "HOST.minikube.Internal.:1"})
    void addressesAndOwnAndTrustedNamesAreServedOnEveryPort(String host) {
        assertThat(reads(host)).containsOnly(200);
    }

    /** Only a name with a dot needs a rule of its own. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void theMachinesNameIsServed() throws IOException {
        String name = Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();

        assertThat(reads(name)).containsOnly(200);
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "GET " + KEY, "PUT " + KEY, "DELETE " + KEY, "DELETE /v1/kv?all=true", "GET /v1/snapshot", "GET /v1/watch",
        "GET " + KEY + "?wait=1s", "POST /v1/counters/c", "OPTIONS " + KEY, "GET /", "GET /openapi.yaml", "GET /none",
        "GET http://" + PAGE + KEY, "POST /readyz", "GET /readyz/.." + KEY, "GET /v1/kv/readyz"})
    void theRefusalNamesTheHostAndTheSettingAndRevealsNothing(String request) {
        Wire.Reply reply = send(http, request, PAGE, "", "Origin: http://" + PAGE, "Kv-Console: 1");

        assertThat(reply.status()).isEqualTo(403);
        assertThat(reply.json().path("type").asString()).isEqualTo("/problems/unknown-host");
        assertThat(reply.json().path("detail").asString()).contains("'" + PAGE + "'", "kv.security.trusted-origins");
        assertThat(reply.text() + reply.headers()).doesNotContain("kv-1", "example.net");
        assertThat(http.get(KEY).text()).isEqualTo("secret");
    }

    @Test
    void aMalformedRequestRevealsNothingEither() {
        Wire.Reply reply = send(http, "GET /v1/kv/%", PAGE, "");

        assertThat(reply.status()).isEqualTo(400);
        assertThat(reply.text() + reply.headers()).doesNotContain("kv-1", "example.net");
    }

    @Test
    void theEtcdPortNamesTheHostAndTheSetting() {
        assertThat(send(etcd, "POST /v3/kv/deleterange", PAGE, RANGE).json().path("message").asString())
                .contains("'" + PAGE + "'", "kv.security.trusted-origins");
        assertThat(http.get(KEY).text()).isEqualTo("secret");
    }

    @Test
    void anOwnNameTakesTheFastPathAndDoesNotOpenItsConnectionToAnother() throws IOException {
        long before = node.bean(FastPath.class).requests();
        String request = RawHttp.head("GET", KEY);
        try (RawHttp connection = new RawHttp(port())) {
            assertThat(connection.send(request.replace("localhost", "app.example")).reply().status()).isEqualTo(200);
            assertThat(node.bean(FastPath.class).requests()).isEqualTo(before + 1);
            assertThat(connection.send(request.replace("localhost", PAGE)).reply().status()).isEqualTo(403);
        }
    }

    @Test
    void http10NeedsNoHostButItsTargetCounts() throws IOException {
        try (RawHttp without = new RawHttp(port());
                RawHttp absolute = new RawHttp(port())) {
            assertThat(without.send("GET " + KEY + " HTTP/1.0\r\n\r\n").reply().status()).isEqualTo(200);
            assertThat(absolute.send("GET http://" + PAGE + KEY + " HTTP/1.0\r\n\r\n").reply().status()).isEqualTo(403);
        }
    }

    @Test
    void theAuthorityCountsOverHttp2() throws IOException {
        for (String host : List.of(PAGE, "app.example:1")) {
            int expected = host.equals(PAGE) ? 403 : 200;
            assertThat(new RawHttp2(port(), "GET", KEY, ":authority", host).withoutBody().status()).isEqualTo(expected);
            assertThat(new RawHttp2(node.etcdPort(), "POST", "/v3/kv/range", ":authority", host).withBody(RANGE))
                    .returns(expected, RawHttp2.Reply::status);
        }
    }

    @Test
    void probesAndGrpcTakeAnyName() {
        for (String probe : List.of("GET /livez", "GET /readyz", "HEAD /readyz?a", "OPTIONS /")) {
            assertThat(send(http, probe, PAGE, "").status()).as(probe).isEqualTo(200);
        }
        for (String probe : List.of("GET /actuator/health/liveness", "GET /actuator/health/readiness")) {
            assertThat(send(management, probe, PAGE, "").status()).as(probe).isEqualTo(200);
        }
        for (String probe : List.of("GET /livez", "GET /readyz", "GET /health", "GET /version")) {
            assertThat(send(etcd, probe, PAGE, "").status()).as(probe).isEqualTo(200);
        }
        assertThat(send(management, "GET /actuator/health", PAGE, "").status()).isEqualTo(403);
        ManagedChannel channel = Grpc
                .newChannelBuilderForAddress("127.0.0.1", node.etcdPort(), InsecureChannelCredentials.create())
                .overrideAuthority(PAGE)
                .build();
        try {
            RangeRequest range = RangeRequest.newBuilder().setKey(copyFromUtf8("a")).build();
            assertThat(KVGrpc.newBlockingStub(channel).range(range).getCount()).isOne();
        } finally {
            channel.shutdownNow();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"native", "framework"})
    void aForwardedHostChangesNothing(String strategy) throws IOException {
        String forwarding = "server.forward-headers-strategy=" + strategy;
        try (EtcdNode own = EtcdNode.start(forwarding, "server.http2.enabled=true")) {
            int port = URI.create(own.httpUrl()).getPort();
            Wire wire = new Wire(port);
            String read = "GET /actuator/info";
            assertThat(send(wire, read, PAGE, "", "X-Forwarded-Host: localhost", "Forwarded: host=localhost").status())
                    .isEqualTo(403);
            assertThat(send(wire, read, PAGE, "", "X-Forwarded-Proto: https").status()).isEqualTo(403);
            assertThat(new RawHttp2(port, "GET", KEY, ":authority", PAGE, "x-forwarded-host", "localhost")
                    .withoutBody()).returns(403, RawHttp2.Reply::status);
            assertThat(send(wire, read, "localhost", "", "X-Forwarded-Host: " + PAGE).status()).isEqualTo(200);
        }
    }

    @Test
    void probesTakeAnyNameUnderAContextPath() {
        try (EtcdNode moved = EtcdNode.start("server.servlet.context-path=/kv")) {
            Wire wire = new Wire(URI.create(moved.httpUrl()).getPort());
            await().until(() -> wire.get("/readyz").status() == 200);
            for (String probe : List.of("GET /livez", "GET /kv/readyz", "GET /kv/actuator/health/readiness",
                    "OPTIONS /", "OPTIONS /kv/")) {
                assertThat(send(wire, probe, PAGE, "").status()).as(probe).isEqualTo(200);
            }
            assertThat(send(wire, "GET /kv" + KEY, PAGE, "").status()).isEqualTo(403);
        }
    }

    @Test
    void withAuthenticationAnyNameIsServed() {
        TestServer server = TestServer.guarded();
        try {
            Wire wire = new Wire(server.port());
            assertThat(send(wire, "GET " + KEY, PAGE, "", Rights.ADMIN).status()).isEqualTo(404);
            assertThat(send(wire, "GET " + KEY, PAGE, "").status()).isEqualTo(401);
        } finally {
            server.stop();
        }
    }

    @Test
    void theRuleFollowsAuthenticationThatEtcdctlTurnsOnAndOff() {
        try (EtcdNode own = EtcdNode.start()) {
            Wire api = new Wire(URI.create(own.httpUrl()).getPort());
            Wire json = new Wire(own.etcdPort());
            await().until(() -> api.get("/readyz").status() == 200);
            String root = "{\"name\":\"root\",\"password\":\"a long password\"}";
            json.json("/v3/auth/user/add", root);
            json.json("/v3/auth/role/add", "{\"name\":\"root\"}");
            json.json("/v3/auth/user/grant", "{\"user\":\"root\",\"role\":\"root\"}");
            assertThat(json.json("/v3/auth/enable", "{}").status()).isEqualTo(200);

            assertThat(send(api, "GET " + KEY, PAGE, "").status()).isEqualTo(401);
            String token = send(json, "POST /v3/auth/authenticate", PAGE, root).json().path("token").asString();
            assertThat(send(json, "POST /v3/auth/disable", PAGE, "{}", "Authorization: " + token).status())
                    .isEqualTo(200);

            assertThat(send(api, "GET " + KEY, PAGE, "").status()).isEqualTo(403);
            assertThat(send(json, "POST /v3/kv/range", PAGE, RANGE).status()).isEqualTo(403);
        }
    }

    @Test
    void overTlsAnyNameIsServed(@TempDir Path folder) throws Exception {
        TestAuthority authority = new TestAuthority("ours");
        String[] tls = new HttpCertificates(folder, authority, authority.issue("localhost")).settings();
        try (EtcdNode secure = EtcdNode.start(tls)) {
            SocketFactory sockets = HttpCertificates.sockets(authority);
            Wire wire = new Wire(URI.create(secure.httpUrl()).getPort(), sockets);
            await().until(() -> wire.get("/readyz").status() == 200);

            assertThat(send(wire, "GET " + KEY, PAGE, "").status()).isEqualTo(404);
            assertThat(send(wire, "GET /v1/kv?prefix=a", PAGE, "").status()).isEqualTo(200);
            assertThat(send(new Wire(secure.etcdPort(), sockets), "POST /v3/kv/range", PAGE, RANGE).status())
                    .isEqualTo(200);
        }
    }
}
