package io.canvass.kv.etcd.server;

import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;

import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;

import com.google.protobuf.ByteString;
import io.canvass.client.CanvassClient;
import io.canvass.kv.api.HttpCertificates;
import io.canvass.kv.api.Wire;
import io.canvass.kv.etcd.EtcdNode;
import io.canvass.kv.etcd.RawHttp;
import io.canvass.kv.etcd.call.Exchanges;
import io.canvass.kv.etcd.server.Clients.Watcher;
import io.canvass.kv.node.config.EtcdCapacity;
import io.canvass.kv.node.security.AuditLog;
import io.canvass.kv.node.security.Jwt;
import io.canvass.kv.node.security.TestIssuer;
import io.canvass.kv.node.security.WrittenKeys;
import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.KvStore;
import io.canvass.proto.etcd.AuthGrpc;
import io.canvass.proto.etcd.AuthenticateRequest;
import io.canvass.proto.etcd.KVGrpc;
import io.canvass.proto.etcd.LeaseGrantRequest;
import io.canvass.proto.etcd.LeaseGrpc;
import io.canvass.proto.etcd.LockGrpc;
import io.canvass.proto.etcd.LockRequest;
import io.canvass.proto.etcd.PutRequest;
import io.canvass.proto.etcd.PutResponse;
import io.canvass.proto.etcd.RangeRequest;
import io.canvass.proto.etcd.RequestOp;
import io.canvass.proto.etcd.TxnRequest;
import io.canvass.proto.etcd.WatchGrpc;
import io.canvass.proto.etcd.WatchResponse;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.transport.TestAuthority;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.TlsChannelCredentials;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static io.canvass.kv.etcd.RawHttp.base64;
import static io.canvass.kv.etcd.server.Clients.put;
import static io.canvass.kv.etcd.server.Clients.with;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** TLS, tokens, client certificates and the audit log, over real connections. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
@Tag("full")
class SecuredPortTest {
    private static final String ADMIN = "the-first-admin-of-this-test-is-0123456789";
    private static final String PUT = "{\"key\":\"" + base64("app/json") + "\"}";

    private final TestAuthority authority = new TestAuthority("ours");
    private final List<ManagedChannel> channels = new ArrayList<>();
    private final TestIssuer issuer = new TestIssuer();
    private HttpCertificates files;
    private EtcdNode node;
    private Channel anonymous;

    @BeforeAll
    void start(@TempDir Path folder) throws IOException {
        files = new HttpCertificates(folder, authority, authority.issue("localhost"));
        node = EtcdNode.start(files.settings(issuer.settings(
                "--server.ssl.client-auth=want", "--kv.security.authentication=true", "--kv.security.audit-writes=true",
                "--kv.etcd.max-connections=50", "--server.http2.enabled=true",
                // OpenSSL's names, which Tomcat accepts.
                "--spring.ssl.bundle.pem.http.options.ciphers=ECDHE-ECDSA-AES128-GCM-SHA256,ECDHE-RSA-AES128-GCM-SHA256,TLS_AES_128_GCM_SHA256",
                "--kv.security.admin-token-file=" + Files.writeString(folder.resolve("admin"), ADMIN))));
        anonymous = connect(List.of());
        administer("PUT", "roles/app", "{\"rights\":[{\"right\":\"read\",\"prefix\":\"app/\"},{\"right\":\"write\",\"prefix\":\"app/\"}]}");
    }

    @AfterAll
    void stop() {
        channels.forEach(ManagedChannel::shutdownNow);
        node.close();
        issuer.close();
    }

    private Channel connect(List<KeyManager> own) {
        TlsChannelCredentials.Builder tls =
                TlsChannelCredentials.newBuilder().trustManager(TestAuthority.trustManagers(authority).toArray(TrustManager[]::new));
        if (!own.isEmpty()) {
            tls.keyManager(own.toArray(KeyManager[]::new));
        }
        channels.add(Grpc.newChannelBuilderForAddress("127.0.0.1", node.etcdPort(), tls.build()).overrideAuthority("localhost").build());
        return channels.getLast();
    }

    private Socket socket(int port) throws IOException {
        return HttpCertificates.sockets(authority).createSocket("127.0.0.1", port);
    }

    private RawHttp.Reply administer(String method, String path, String body) throws IOException {
        try (RawHttp http = new RawHttp(socket(URI.create(node.httpUrl()).getPort()))) {
            String request = RawHttp.request("/v1/auth/" + path, body, "Authorization: Bearer " + ADMIN, "Content-Type: application/json");
            RawHttp.Reply reply = http.send(request.replaceFirst("POST", method)).reply();
            assertThat(reply.status()).as(reply.body()).isBetween(200, 299);
            return reply;
        }
    }

    private String token(String name) throws IOException {
        return administer("POST", "tokens", "{\"name\":\"" + name + "\",\"roles\":[\"app\"]}").json().path("token").asString();
    }

    private static void write(Channel channel, String key) {
        KVGrpc.newBlockingStub(channel).put(put(key, 1));
    }

    @Test
    void aTokenWorksInEitherMetadataAndWithinItsRights() throws IOException {
        String token = token("forms");

        write(with(anonymous, "token", token), "app/a");
        write(with(anonymous, "authorization", token), "app/a");
        write(with(anonymous, "authorization", "bearer " + token), "app/a");

        assertThatThrownBy(() -> write(with(anonymous, "token", token), "other")).hasMessage("PERMISSION_DENIED: etcdserver: permission denied");
        assertThatThrownBy(() -> write(with(anonymous, "token", token, "token", ADMIN), "app/a"))
                .hasMessage("UNAUTHENTICATED: etcdserver: invalid auth token");
    }

    private Channel withJwt(String subject) throws IOException {
        administer("PUT", "identities/ann",
                "{\"issuer\":\"company\",\"claims\":{\"sub\":\"ann\"},\"roles\":[\"app\"]}");
        return with(anonymous, "token", issuer.token(subject));
    }

    @Test
    void aJwtUpToItsLimitWorksInEveryProtocolAndAsAPassword(@TempDir Path folder) throws Exception {
        KVGrpc.newBlockingStub(withJwt("ann")).put(put("app/large", 1 << 20));
        assertThatThrownBy(() -> write(withJwt("eve"), "app/a")).hasMessageStartingWith("PERMISSION_DENIED");
        assertThatThrownBy(() -> write(with(anonymous, "token", issuer.token("ann") + "A"), "app/a"))
                .hasMessage("UNAUTHENTICATED: etcdserver: invalid auth token");

        int padding = (Jwt.MAX_CHARACTERS - issuer.token("ann").length()) * 3 / 4;
        Supplier<String> largest = () -> IntStream.range(0, 20)
                .mapToObj(less -> issuer.sign(issuer.claims("ann").claim("a", "a".repeat(padding - less))))
                .filter(token -> token.length() == Jwt.MAX_CHARACTERS)
                .findFirst()
                .orElseThrow();
        write(with(anonymous, "token", largest.get()), "app/a");
        AuthenticateRequest login = AuthenticateRequest.newBuilder().setName("any").setPassword(largest.get()).build();
        write(with(anonymous, "token", AuthGrpc.newBlockingStub(anonymous).authenticate(login).getToken()), "app/a");
        try (RawHttp json = new RawHttp(socket(node.etcdPort()))) {
            assertThat(json.post("/v3/kv/put", PUT, "Authorization: " + largest.get()).status()).isEqualTo(200);
        }
        Wire http = new Wire(URI.create(node.httpUrl()).getPort(), HttpCertificates.sockets(authority));
        assertThat(http.get("/v1/kv/app/" + "%20".repeat(1020), "Kv-Token: " + largest.get()).status()).isEqualTo(404);
        assertThat(http.get("/v1/kv/app/a", "Kv-Token: " + largest.get() + "A").text()).contains("401", "than 12288");

        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, TestAuthority.trustManagers(authority).toArray(TrustManager[]::new), null);
        String url = node.httpUrl().replace("127.0.0.1", "localhost");
        Path file = Files.writeString(folder.resolve("token"), largest.get());
        try (HttpClient http2 = HttpClient.newBuilder().sslContext(tls).build();
                CanvassClient client = CanvassClient.builder().nodes(url).sslContext(tls).tokenFile(file).build()) {
            client.put("app/a", "v");
            var get = HttpRequest.newBuilder(URI.create(url + "/v1/kv/app/a")).header("Kv-Token", largest.get());
            HttpResponse<String> response = http2.send(get.build(), HttpResponse.BodyHandlers.ofString());
            assertThat(response.version() + " " + response.body()).isEqualTo("HTTP_2 v");
        }
    }

    @Test
    void whenAJwtEndsItsWatchMayResumeAndItsLockWaiterKeepsItsKey() throws Exception {
        Channel admin = with(anonymous, "token", ADMIN);
        LeaseGrantRequest hour = LeaseGrantRequest.newBuilder().setTTL(3600).build();
        LockRequest.Builder lock = LockRequest.newBuilder().setName(ByteString.copyFromUtf8("app/jwt"));
        long holder = LeaseGrpc.newBlockingStub(admin).leaseGrant(hour).getID();
        LockGrpc.newBlockingStub(admin).lock(lock.setLease(holder).build());
        long lease = LeaseGrpc.newBlockingStub(withJwt("ann")).leaseGrant(hour).getID();
        Watcher watcher = new Watcher(withJwt("ann"), "app/jwt/" + Long.toHexString(lease)).readOn();
        Future<?> waiting = LockGrpc.newFutureStub(withJwt("ann")).lock(lock.setLease(lease).build());
        var place = watcher.responses.take().getEvents(0).getKv();

        issuer.publish(TestIssuer.ecKey());
        issuer.withdrawOldKeys();
        write(withJwt("ann"), "app/a");
        assertThat(watcher.end.join().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        assertThatThrownBy(waiting::get).hasMessageContaining("invalid auth token");

        await().atMost(Duration.ofMinutes(1)).until(node.bean(Exchanges.class)::isIdle);
        RangeRequest key = RangeRequest.newBuilder().setKey(place.getKey()).build();
        assertThat(KVGrpc.newBlockingStub(admin).range(key).getKvsList()).containsExactly(place);
    }

    @Test
    void theAuditLogHasTheReasonWhyAJwtIsNoValidPassword() throws IOException {
        String token = issuer.sign(issuer.claims("ann").audience("the-wiki"));
        AuthenticateRequest login = AuthenticateRequest.newBuilder().setName("hunter2").setPassword(token).build();
        assertThatThrownBy(() -> AuthGrpc.newBlockingStub(anonymous).authenticate(login))
                .hasMessageContaining("authentication failed");
        Wire http = new Wire(URI.create(node.httpUrl()).getPort(), HttpCertificates.sockets(authority));
        assertThat(http.get("/v1/audit?limit=1000", "Kv-Token: " + ADMIN).text())
                .contains("audience [the-wiki]")
                .doesNotContain("hunter2", token);
    }

    @Test
    void callsWithoutValidCredentialsGetEtcdsErrors() throws InterruptedException {
        assertThatThrownBy(() -> write(anonymous, "app/a")).hasMessage("INVALID_ARGUMENT: etcdserver: user name is empty");
        assertThatThrownBy(() -> KVGrpc.newBlockingStub(anonymous).put(put("app/a", 1 << 20))).hasMessageContaining("user name is empty");
        assertThatThrownBy(() -> write(with(anonymous, "token", "wrong"), "app/a")).hasMessage("UNAUTHENTICATED: etcdserver: invalid auth token");
        assertThat(new Watcher(anonymous, "app/a").end.join().getDescription()).isEqualTo("etcdserver: user name is empty");
        assertThatThrownBy(() -> write(with(node.channel(), "token", ADMIN), "plaintext")).hasMessageStartingWith("UNAVAILABLE");
    }

    @Test
    void callsWithoutCredentialsLeaveMostPlacesToOthers() {
        int places = node.bean(EtcdCapacity.class).calls();
        Channel stranger = connect(List.of());
        // As a stream, because gRPC holds back the headers of a unary call until its message is there.
        MethodDescriptor<PutRequest, PutResponse> put = KVGrpc.getPutMethod().toBuilder().setType(MethodDescriptor.MethodType.BIDI_STREAMING).build();
        List<ClientCall<PutRequest, PutResponse>> silent = new ArrayList<>();
        AtomicInteger refused = new AtomicInteger();
        for (int i = 0; i < places / 2; i++) {
            silent.add(stranger.newCall(put, CallOptions.DEFAULT));
            silent.getLast().start(new ClientCall.Listener<>() {
                @Override
                public void onClose(Status status, Metadata trailers) {
                    refused.addAndGet(status.getCode() == Status.Code.RESOURCE_EXHAUSTED ? 1 : 0);
                }
            }, new Metadata());
        }

        await().atMost(Duration.ofMinutes(1)).until(() -> refused.get() >= places / 2 - places / 10);
        write(with(anonymous, "token", ADMIN), "app/a");

        silent.forEach(call -> call.cancel("done", null));
        await().atMost(Duration.ofMinutes(1)).until(() -> node.bean(MeterRegistry.class).get("kv.etcd.calls").gauge().value() == 0);
    }

    @Test
    void anotherPrincipalCanOpenAStreamWhenOneHoldsThemAll() throws IOException {
        int calls = node.bean(EtcdCapacity.class).calls();
        Gauge held = node.bean(MeterRegistry.class).get("kv.capacity.held").tag("budget", "etcd_streams").gauge();
        Channel connection = connect(List.of());
        Channel greedy = with(connection, "token", token("greedy"));
        CompletableFuture<Status> refused = new CompletableFuture<>();
        ClientCall.Listener<WatchResponse> listener = new ClientCall.Listener<>() {
            @Override
            public void onClose(Status status, Metadata trailers) {
                refused.complete(status);
            }
        };
        for (int i = 0; i <= calls - calls / 5; i++) {
            greedy.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT).start(listener, new Metadata());
        }
        assertThat(refused.join().getDescription()).isEqualTo("etcdserver: too many requests");
        double before = held.value();

        with(connection, "token", token("modest")).newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT)
                .start(listener, new Metadata());

        await().atMost(Duration.ofMinutes(1)).until(() -> held.value() > Math.max(1, before));
        channels.removeLast().shutdownNow();
        await().atMost(Duration.ofMinutes(1)).until(() -> held.value() < 0.1);
    }

    @Test
    void jsonTakesTheTokenFromItsHeaderAndProbesNeedNone() throws IOException {
        String token = token("json");
        try (RawHttp http = new RawHttp(socket(node.etcdPort()))) {
            assertThat(http.post("/v3/kv/put", PUT, "Authorization: " + token).status()).isEqualTo(200);
            assertThat(http.post("/v3/kv/put", PUT, "Grpc-Metadata-Token: " + token).status()).isEqualTo(200);
            assertThat(http.post("/v3/kv/put", PUT, "Authorization: wrong").status()).isEqualTo(401);
            assertThat(http.post("/v3/kv/put", PUT).status()).isEqualTo(400);
            assertThat(http.get("/health").status()).isEqualTo(200);
        }
    }

    @Test
    void aClientCertificateNamesItsPrincipal() throws IOException {
        administer("PUT", "certificates/web", "{\"certificate\":\"dns:web.example\",\"roles\":[\"app\"]}");
        Channel known = connect(TestAuthority.keyManagers(authority.issue("web.example")));
        Channel unknown = connect(TestAuthority.keyManagers(authority.issue("other.example")));
        // The same issuer name, so that the client offers the certificate.
        Channel forged = connect(TestAuthority.keyManagers(new TestAuthority("ours").issue("web.example")));

        write(known, "app/a");

        assertThatThrownBy(() -> write(known, "other")).hasMessageContaining("permission denied");
        assertThatThrownBy(() -> write(unknown, "app/a")).hasMessageContaining("permission denied");
        assertThatThrownBy(() -> write(forged, "app/a")).hasMessageStartingWith("UNAVAILABLE");
    }

    @Test
    void revokingATokenEndsItsStreamBeforeTheNextEvent() throws Exception {
        Channel revoked = with(anonymous, "token", token("revoked"));
        Watcher watcher = new Watcher(revoked, "app/watched").readOn();

        administer("DELETE", "tokens/revoked", "");
        write(with(anonymous, "token", ADMIN), "app/watched");

        assertThat(watcher.end.get().getCode()).as("the client may resume").isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(new Watcher(revoked, "app/watched").end.get().getDescription())
                .isEqualTo("etcdserver: invalid auth token");
        assertThat(watcher.responses).allMatch(response -> response.getEventsCount() == 0);
    }

    @Test
    void writesAndDenialsAreAuditedOnce() throws IOException {
        String token = token("audited");

        assertThatThrownBy(() -> write(with(anonymous, "token", token, "x-request-id", "denied"), "other")).hasMessageContaining("denied");
        write(with(anonymous, "token", token, "x-request-id", "written"), "app/a\n");

        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> assertThat(node.bean(AuditLog.class).page(0, 1000).entries())
                .filteredOn(entry -> entry.principal().equals("token:audited"))
                .map(entry -> entry.requestId() + " " + entry.event() + " " + entry.path() + " " + entry.status())
                .containsExactly(
                        "denied REFUSED /etcdserverpb.KV/Put?key=other 0", "written CHANGED /etcdserverpb.KV/Put?key=app/a%0A 200"));
    }

    @Test
    void aTransactionHasItsAuthorAndItsKeysAreAudited() throws IOException {
        TxnRequest inner = TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder().setRequestPut(put("app/by-txn", 1)))
                .addFailure(RequestOp.newBuilder().setRequestPut(put("app/not-written", 1)))
                .build();
        long revision = KVGrpc.newBlockingStub(with(anonymous, "token", token("author")))
                .txn(TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestTxn(inner)).build())
                .getHeader()
                .getRevision();

        KvQueries store = node.bean(KvStore.class).queries();
        assertThat(store.history(Bytes.ofUtf8("app/by-txn"), OptionalLong.empty(), 1, 0).versions())
                .map(version -> version.authorship().getAuthor())
                .containsExactly("author");
        AuditLog audit = node.bean(AuditLog.class);
        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> assertThat(audit.page(0, 1000).entries())
                .filteredOn(entry -> entry.principal().equals("token:author"))
                .map(AuditLog.Entry::written)
                .containsExactly(new WrittenKeys.Summary(List.of("app/by-txn"), 1, revision)));
    }

    @Test
    void aClientThatOffersBothProtocolsGetsHttp2() throws IOException {
        try (SSLSocket socket = (SSLSocket) socket(node.etcdPort())) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setApplicationProtocols(new String[] {"h2", "http/1.1"});
            socket.setSSLParameters(parameters);
            socket.startHandshake();

            assertThat(socket.getApplicationProtocol()).isEqualTo("h2");
        }
    }

    @Test
    void newConnectionsGetARenewedCertificate() throws IOException {
        TestAuthority.Issued renewed = authority.issue("localhost");

        files.write(renewed);

        await().atMost(Duration.ofMinutes(1)).until(this::shownCertificate, renewed.certificate()::equals);
    }

    private Certificate shownCertificate() throws IOException {
        try (SSLSocket socket = (SSLSocket) socket(node.etcdPort())) {
            return socket.getSession().getPeerCertificates()[0];
        }
    }
}
