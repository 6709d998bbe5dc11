package io.canvass.kv.etcd.server;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Iterator;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

import io.canvass.kv.api.HttpCertificates;
import io.canvass.kv.etcd.EtcdNode;
import io.canvass.kv.etcd.RawHttp;
import io.canvass.kv.node.config.Capacity;
import io.canvass.kv.node.security.Call;
import io.canvass.kv.node.security.Caller;
import io.canvass.kv.node.service.Admission;
import io.canvass.kv.node.service.Admitted;
import io.canvass.kv.node.service.Client;
import io.canvass.kv.node.support.files.Programs;
import io.canvass.kv.server.tomcat.connection.ReverseProxy;
import io.canvass.proto.etcd.KVGrpc;
import io.canvass.raft.transport.TestAuthority;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

import static io.canvass.kv.etcd.RawHttp.base64;
import static io.canvass.kv.etcd.server.Clients.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Clients that offer HTTP/2 and HTTP/1.1 over TLS: the JDK's, and a real Traefik. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
@Tag("full")
class Http2ClientsTest {
    private final TestAuthority authority = new TestAuthority("ours");
    private EtcdNode node;
    private HttpClient http;

    @BeforeAll
    void start(@TempDir Path folder) throws IOException, GeneralSecurityException {
        node = EtcdNode.start(new HttpCertificates(folder, authority, authority.issue("localhost")).settings());
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, TestAuthority.trustManagers(authority).toArray(TrustManager[]::new), null);
        http = HttpClient.newBuilder().sslContext(tls).build();
        await().atMost(Duration.ofMinutes(1)).until(() -> http.send(to("/readyz").build(), BodyHandlers.discarding()).statusCode() == 200);
        // Its connection may be from before the node was ready.
        http.shutdownNow();
        http = HttpClient.newBuilder().sslContext(tls).build();
    }

    @AfterEach
    void everythingIsGivenBack() {
        await().atMost(Duration.ofMinutes(1)).until(() -> Clients.gauge(node, "kv.etcd.calls") + Clients.gauge(node, "kv.etcd.backlog.bytes") == 0);
    }

    @AfterAll
    void stop() {
        http.shutdownNow();
        node.close();
    }

    private HttpRequest.Builder to(String path) {
        return HttpRequest.newBuilder(URI.create("https://localhost:" + node.etcdPort() + path));
    }

    private HttpRequest.Builder post(String path, String json) {
        return to(path).POST(BodyPublishers.ofString(json.replace('\'', '"')));
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        HttpResponse<String> response = http.send(request.build(), BodyHandlers.ofString());
        assertThat(response.version()).isEqualTo(HttpClient.Version.HTTP_2);
        return response;
    }

    @Test
    void probesMetricsAndErrorsAreThoseOfHttp1() throws Exception {
        assertThat(send(to("/health")).body()).contains("\"health\":\"true\"");
        assertThat(send(to("/metrics")).body()).contains("etcd_server_has_leader");
        assertThat(send(to("/livez").HEAD())).returns(200, HttpResponse::statusCode).returns("", HttpResponse::body);
        assertThat(send(to("/nothing")).statusCode()).isEqualTo(404);
        assertThat(send(to("/v3/kv/put")).statusCode()).isEqualTo(405);
        assertThat(send(post("/v3/kv/put", "{'key':")).statusCode()).isEqualTo(400);
        assertThat(send(post("/v3/maintenance/status", "")).statusCode()).isEqualTo(200);
        assertThat(send(post("/v3/maintenance/status", "").header("Origin", "https://other.example")).statusCode()).isEqualTo(403);
    }

    @Test
    void jsonCarriesLargeWritesLargeListsAndWatches() throws Exception {
        String range = "{'key':'%s','range_end':'%s'}".formatted(base64("json/"), base64("json0"));
        try (Stream<String> watch = http.send(post("/v3/watch", "{'create_request':" + range + "}").build(), BodyHandlers.ofLines()).body()) {
            Iterator<String> lines = watch.iterator();
            assertThat(lines.next()).contains("created");
            for (int i = 0; i < 4; i++) {
                String put = "{'key':'%s','value':'%s'}".formatted(base64("json/" + i), "A".repeat(1_200_000));
                assertThat(send(post("/v3/kv/put", put).expectContinue(i == 0)).statusCode()).isEqualTo(200);
                assertThat(lines.next().length()).isGreaterThan(1_200_000);
            }
        }

        assertThat(JsonMapper.shared().readTree(send(post("/v3/kv/range", range)).body()).path("kvs").size()).isEqualTo(4);
    }

    @Test
    void traefikPassesGrpcAndJsonAndIsNotBlockedByWaitingWrites(@TempDir Path folder) throws Exception {
        assumeTrue(Programs.isInstalled("traefik"), "Traefik is not on the PATH");
        Path trusted = Files.writeString(folder.resolve("ca.crt"), authority.pem());
        Call call = new Call(new Caller.Anybody(), "GET", "/", "127.0.0.1", "other");
        try (ReverseProxy proxy = ReverseProxy.traefik("https://127.0.0.1:" + node.etcdPort(), trusted, folder);
                RawHttp json = new RawHttp(proxy.port());
                Admitted other = node.bean(Admission.class).admit(call, Client.NONE)) {
            ManagedChannel channel = Grpc.newChannelBuilderForAddress("127.0.0.1", proxy.port(), InsecureChannelCredentials.create()).build();
            other.onClose(channel::shutdownNow);
            KVGrpc.KVFutureStub kv = KVGrpc.newFutureStub(channel).withDeadlineAfter(Duration.ofMinutes(1));
            Clients.Watcher watcher = new Clients.Watcher(channel, "proxied").readOn();

            assertThat(json.post("/v3/kv/put", "{\"key\":\"" + base64("proxied") + "\"}").status()).isEqualTo(200);
            assertThat(watcher.responses.take().getEventsCount()).isOne();
            assertThatThrownBy(kv.put(put("", 1))::get).hasMessageEndingWith("INVALID_ARGUMENT: etcdserver: key is not provided");

            // Two writes fit at a time. The others exceed the window of Traefik's own connection.
            other.holdBody(node.bean(Capacity.class).bodyBytes() - (1 << 20));
            for (Future<?> write : IntStream.range(0, 30).mapToObj(_ -> kv.put(put("burst", 500_000))).toList()) {
                write.get();
            }
        }
    }
}
