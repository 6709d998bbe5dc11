package io.canvass.raft.transport;

import java.io.IOException;
import java.io.OutputStream;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;

import io.canvass.raft.core.Configuration.Member;
import io.canvass.raft.core.Lane;
import io.canvass.raft.transport.PeerTls.Mode;
import io.canvass.raft.transport.TestAuthority.Issued;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import io.grpc.netty.shaded.io.netty.handler.ssl.OpenSsl;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.grpc.netty.shaded.io.netty.util.ReferenceCountUtil;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static io.canvass.raft.transport.TestNode.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Which peers a TLS port accepts, on real sockets, and how both sides report a refusal. */
@Timeout(120)
@Tag("full")
class PeerTlsTest {
    private static final PeerIdentity IDENTITY = new PeerIdentity(List.of(PeerIdentity.DEFAULT_FORM));

    private static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final int PATIENCE_MILLIS = 60_000;

    private final TestAuthority authority = new TestAuthority("ours");
    private final TestAuthority foreign = new TestAuthority("foreign");
    private final List<AutoCloseable> open = new ArrayList<>();

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable one : open.reversed()) {
            one.close();
        }
    }

    private PeerTls tls(Issued own) {
        return tls(Mode.REQUIRE, own);
    }

    private PeerTls tls(Mode mode, Issued own) {
        return new PeerTls(mode, IDENTITY, TestAuthority.material(own, authority));
    }

    private TestNode node(String id, PeerSecurity security) {
        TestNode node = TestNode.start(TestNode.config(id, TransportConfig.MAX_CONNECT_TIMEOUT, TransportConfig.DEFAULT_KEEP_ALIVE_TIMEOUT), security);
        open.add(node);
        return node;
    }

    private TestNode sound(String id) {
        return node(id, tls(authority.issue(id)));
    }

    private static void meet(TestNode one, TestNode other) {
        one.dial(other.member());
        other.dial(one.member());
    }

    @Test
    void nodesWithTheirOwnCertificatesAreConnectedBothWays() {
        TestNode n1 = sound("n1");
        TestNode n2 = sound("n2");
        meet(n1, n2);
        n1.awaitConnectedTo(n2);
        n2.awaitConnectedTo(n1);
        n1.transport.send(n2.key, Lane.CONTROL, 1, Messages.heartbeat(n2.key));
        await().until(() -> n2.received.size() == 1);
        assertThat(n2.received.getFirst().from()).isEqualTo(n1.key);
        assertThat(n1.transport.refusals().values()).containsOnly(0L);
        assertThat(n2.transport.refusals().values()).containsOnly(0L);
    }

    @ParameterizedTest
    @CsvSource({"EC,256,true", "EC,384,true", "RSA,2048,true", "EC,521,false", "Ed25519,255,false", "RSASSA-PSS,2048,false"})
    void aNodeWithTheUsualKeyReachesAndAcceptsAPeerWithAnyKey(String type, int bits, boolean served) throws Exception {
        KeyPairGenerator keys = KeyPairGenerator.getInstance(type);
        keys.initialize(bits);
        PeerTls other = tls(authority.issueFor(keys.generateKeyPair(), "n2"));
        TestNode n1 = sound("n1");
        TestNode n2 = node("n2", other);
        TestNode n3 = sound("n3");
        n1.dial(n2.member());
        n2.dial(n3.member());
        n1.awaitConnectedTo(n2);
        n2.awaitConnectedTo(n3);
        assertThat(other.isNative()).isEqualTo(served && OpenSsl.isAvailable());
    }

    @ParameterizedTest
    @CsvSource({"TLSv1.3,TLS_CHACHA20_POLY1305_SHA256", "TLSv1.2,TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256"})
    void reloadedProtocolsAndCiphersApply(String protocol, String cipher) throws Exception {
        PeerTls.Material usual = TestAuthority.material(authority.issue("n1"), authority);
        PeerTls tls = new PeerTls(Mode.REQUIRE, IDENTITY, usual);
        TestNode n1 = node("n1", tls);
        tls.update(new PeerTls.Material(usual.keys(), usual.trust(), List.of(protocol), List.of(cipher)));
        try (SSLSocket socket = (SSLSocket) authenticated("n2").getSocketFactory().createSocket(TestNode.LOOPBACK, n1.port())) {
            assertThat(socket.getSession().getCipherSuite()).isEqualTo(cipher);
        }
    }

    @Test
    void aPeerWithTheJdksTlsConnectsWithoutAFailedHandshake() {
        PeerTls.Material usual = TestAuthority.material(authority.issue("n2"), authority);
        PeerTls first = tls(authority.issue("n1"));
        TestNode n1 = node("n1", first);
        TestNode n2 = node("n2", new PeerTls(
                Mode.REQUIRE, IDENTITY, new PeerTls.Material(usual.keys(), usual.trust(), List.of("TLSv1.3", "TLSv1.2"), List.of())));
        meet(n1, n2);
        n1.awaitConnectedTo(n2);
        n2.awaitConnectedTo(n1);
        assertThat(first.isNative()).isEqualTo(OpenSsl.isAvailable());
    }

    @ParameterizedTest
    @CsvSource({
        "kv-2.example.net,kv-2.example.net", "kv-2.example.net.,kv-2.example.net", "kv-2,", "kv_2.network_name,",
        "kv-.example.net,", "127.0.0.1,", "[::ffff:127.0.0.1],"
    })
    void bothLibrariesSendTheServerNameIfItIsValid(String host, String sent) throws Exception {
        PeerTls.Material usual = TestAuthority.material(authority.issue("n1"), authority);
        for (List<String> ciphers : List.of(List.of("TLS_AES_128_GCM_SHA256"), List.<String>of())) {
            PeerTls tls = new PeerTls(
                    Mode.REQUIRE, IDENTITY, new PeerTls.Material(usual.keys(), usual.trust(), List.of(), ciphers));
            try (var proxy = new ServerSocket(0, 1, TestNode.LOOPBACK);
                    TestNode n1 = TestNode.start("n1", tls, _ -> List.of(TestNode.LOOPBACK))) {
                proxy.setSoTimeout(PATIENCE_MILLIS);
                n1.dial(new Member(TestNode.key("n2"), host + ":" + proxy.getLocalPort()));
                try (Socket socket = proxy.accept()) {
                    assertThat(serverName(socket)).as("with the ciphers %s", ciphers).isEqualTo(sent);
                    assertThat(tls.isNative()).isEqualTo(ciphers.isEmpty() && OpenSsl.isAvailable());
                }
            }
        }
    }

    /** Reads only the first record, as a proxy does. */
    private @Nullable String serverName(Socket socket) throws Exception {
        byte[] header = socket.getInputStream().readNBytes(5);
        byte[] hello = socket.getInputStream().readNBytes(ByteBuffer.wrap(header).getShort(3));
        SSLEngine server = authenticated("n2").createSSLEngine();
        server.setUseClientMode(false);
        server.unwrap(ByteBuffer.allocate(1 << 15).put(header).put(hello).flip(), ByteBuffer.allocate(1 << 15));
        server.getDelegatedTask().run();
        var names = ((ExtendedSSLSession) server.getHandshakeSession()).getRequestedServerNames();
        return names.isEmpty() ? null : ((SNIHostName) names.getFirst()).getAsciiName();
    }

    @ParameterizedTest
    @CsvSource({
        "/lib/ld-musl-aarch64.so.1,true", "/usr/lib/x86_64-linux-musl/libc.so,true", "/usr/lib/libc.so (deleted),true",
        "/usr/lib/aarch64-linux-gnu/libc.so.6,false", "/home/müsli/musl/libc-2.28.so,false"
    })
    void aProcessWithMuslUsesTheJdk(String library, boolean musl, @TempDir Path folder) throws IOException {
        Path mappings = Files.writeString(
                folder.resolve("maps"), "7f00-7f80 r-xp 0 08:01 42  " + library + "\n", StandardCharsets.ISO_8859_1);
        var objection = NativeTls.objection(TestAuthority.material(authority.issue("n1"), authority), mappings);

        assertThat(objection.orElse("").contains("musl")).isEqualTo(musl);
    }

    @Test
    void theNativeMemoryOfAConnectionIsFreedWithIt() {
        assumeTrue(OpenSsl.isAvailable());
        EmbeddedChannel channel = new EmbeddedChannel();
        SslHandler handler = new InboundTls(tls(authority.issue("n1")), new Refusals()).handler(channel);
        channel.pipeline().addLast(handler);
        assertThat(ReferenceCountUtil.refCnt(handler.engine())).isOne();
        channel.finishAndReleaseAll();
        assertThat(ReferenceCountUtil.refCnt(handler.engine())).isZero();
    }

    /** Asserts that connections are refused in both directions. */
    private void assertStrangers(TestNode sound, TestNode stranger, RefusalReason atSound, String toldStranger, String toldSound) {
        stranger.dial(sound.member());
        await().until(() -> sound.refusals(atSound) > 0);
        await().until(() -> stranger.detail(sound.key.nodeId()).contains(toldStranger));
        stranger.dial();
        sound.dial(stranger.member());
        await().until(() -> sound.detail(stranger.key.nodeId()).contains(toldSound));
        assertThat(sound.isConnectedTo(stranger.key.nodeId())).isFalse();
        assertThat(sound.received).isEmpty();
        assertThat(stranger.received).isEmpty();
    }

    @Test
    void aCertificateOfAForeignAuthorityIsRefused() {
        assertStrangers(
                sound("n1"), node("n2", tls(foreign.issue("n2"))),
                RefusalReason.TLS_HANDSHAKE, "Received fatal alert: certificate_unknown", "unable to find valid certification path");
    }

    @Test
    void expiredCertificateIsRefused() {
        assertStrangers(
                sound("n1"), node("n2", tls(authority.issue(Duration.ofHours(-1), "n2"))),
                RefusalReason.TLS_HANDSHAKE, "Received fatal alert", "NotAfter");
    }

    /** One node's key must not allow impersonating another node. */
    @Test
    void theCertificateOfAnotherNodeIsRefused() {
        assertStrangers(
                sound("n1"), node("n2", tls(authority.issue("n3"))),
                RefusalReason.FOREIGN_CERTIFICATE, "FOREIGN_CERTIFICATE",
                "n2 was dialled, but the peer presented the certificate of n3 (CN=node)");
    }

    @Test
    void aCertificateThatNamesNoNodeIsRefused() {
        assertStrangers(
                sound("n1"), node("n2", tls(authority.issueForUris("spiffe://example.net/n2"))),
                RefusalReason.TLS_HANDSHAKE, "Received fatal alert", "names no node");
    }

    @Test
    void aDiallerWithoutACertificateIsRefused() throws Exception {
        TestNode n1 = sound("n1");
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, TestAuthority.trustManagers(authority).toArray(TrustManager[]::new), null);
        try (Socket socket = context.getSocketFactory().createSocket(TestNode.LOOPBACK, n1.port())) {
            // The refusal may arrive before the write or after it.
            assertThatThrownBy(() -> {
                socket.getOutputStream().write(PREFACE);
                socket.getInputStream().transferTo(OutputStream.nullOutputStream());
            }).isInstanceOf(IOException.class);
        }
        await().until(() -> n1.refusals(RefusalReason.TLS_HANDSHAKE) == 1);
    }

    @Test
    void plaintextPeerIsRefusedWhenTlsIsRequiredAndBothSidesReportIt() {
        assertStrangers(
                sound("n1"), node("n2", PeerSecurity.plain()),
                RefusalReason.PLAIN_CONNECTION, "This node requires TLS from its peers", "the other end does not use TLS");
    }

    @Test
    void aPlainNodeRefusesPeersForAsLongAsItObjects() {
        AtomicReference<Optional<String>> objection = new AtomicReference<>(Optional.of("Not now"));
        TestNode guarded = node("n1", PeerSecurity.plainUnless(objection::get));
        TestNode plain = node("n2", PeerSecurity.plain());
        plain.dial(guarded.member());
        sound("n3").dial(guarded.member());
        await().until(() -> plain.detail("n1").contains("Not now"));
        await().until(() -> guarded.refusals(RefusalReason.TLS_CONNECTION) > 0);
        assertThat(guarded.refusals(RefusalReason.PLAIN_CONNECTION)).isPositive();
        assertThat(plain.isConnectedTo("n1")).isFalse();

        objection.set(Optional.empty());
        plain.awaitConnectedTo(guarded);
    }

    @Test
    void aPlainNodeCountsPeersThatSpeakTls() {
        TestNode plain = node("n1", PeerSecurity.plain());
        sound("n2").dial(plain.member());
        await().until(() -> plain.refusals(RefusalReason.TLS_CONNECTION) > 0);
        assertThat(plain.refusals(RefusalReason.NOT_HTTP2)).isZero();
    }

    /** {@code docs/operate/tls.md} enables TLS with rolling restarts, so nodes in adjacent modes must be able to connect. */
    @Test
    void adjacentModesOfATlsRolloutCanConnect() {
        List<PeerSecurity> kinds = List.of(
                PeerSecurity.plain(),
                tls(Mode.ACCEPT, authority.issue("n2")),
                tls(Mode.DIAL, authority.issue("n3")),
                tls(Mode.REQUIRE, authority.issue("n4")));
        List<TestNode> nodes = new ArrayList<>();
        for (int i = 0; i < kinds.size(); i++) {
            nodes.add(node("n" + (i + 1), kinds.get(i)));
        }
        for (int i = 0; i + 1 < nodes.size(); i++) {
            TestNode one = nodes.get(i);
            TestNode other = nodes.get(i + 1);
            meet(one, other);
            one.awaitConnectedTo(other);
            other.awaitConnectedTo(one);
            one.dial();
            other.dial();
        }
    }

    /** Even if plaintext is allowed, a TLS peer may act only as the node in its certificate. */
    @Test
    void aNodeThatTakesPlainConnectionsStillReadsCertificates() {
        TestNode n1 = node("n1", tls(Mode.ACCEPT, authority.issue("n1")));
        node("n2", tls(Mode.DIAL, authority.issue("n3"))).dial(n1.member());
        await().until(() -> n1.refusals(RefusalReason.FOREIGN_CERTIFICATE) > 0);
    }

    @Test
    void openConnectionsOutliveTheirCertificatesAndNewOnesUseTheNext() {
        PeerTls first = tls(authority.issue("n1"));
        PeerTls second = tls(authority.issue("n2"));
        TestNode n1 = node("n1", first);
        TestNode n2 = node("n2", second);
        meet(n1, n2);
        n1.awaitConnectedTo(n2);
        n2.awaitConnectedTo(n1);

        // From now on, n1 also trusts the new CA and presents a certificate from it.
        first.update(TestAuthority.material(foreign.issue("n1"), authority, foreign));
        n1.transport.send(n2.key, Lane.CONTROL, 1, Messages.heartbeat(n2.key));
        await().until(() -> n2.received.size() == 1);
        assertThat(n1.lost).isEmpty();
        assertThat(n2.lost).isEmpty();

        // New connections use the new certificate: a third node that trusts only the old CA refuses it.
        node("n3", tls(authority.issue("n3"))).dial(n1.member());
        await().until(() -> n1.refusals(RefusalReason.TLS_HANDSHAKE) > 0);
        TestNode n4 = node("n4", new PeerTls(Mode.REQUIRE, IDENTITY, TestAuthority.material(foreign.issue("n4"), foreign)));
        meet(n1, n4);
        n1.awaitConnectedTo(n4);
        n4.awaitConnectedTo(n1);
        assertThat(n2.lost).as("connections to n1").isEmpty();
    }

    @Test
    void removingACaClosesOnlyTheConnectionsThatDependOnIt() {
        Issued own = foreign.issue("n1");
        PeerTls changing = trustingBoth(own);
        TestNode n1 = node("n1", changing);
        TestNode leaked = node("n2", trustingBoth(authority.issue("n2")));
        TestNode renewed = node("n3", trustingBoth(foreign.issue("n3")));
        n1.dial(leaked.member(), renewed.member());
        for (TestNode other : List.of(leaked, renewed)) {
            other.dial(n1.member());
            other.awaitConnectedTo(n1);
            n1.awaitConnectedTo(other);
        }

        changing.update(TestAuthority.material(own, foreign));
        await().until(() -> !leaked.isConnectedTo("n1") && n1.refusals(RefusalReason.TLS_HANDSHAKE) > 0);
        n1.transport.send(leaked.key, Lane.CONTROL, 1, Messages.heartbeat(leaked.key));
        await().until(() -> n1.detail("n2").contains("unable to find valid certification path"));
        assertThat(leaked.received).isEmpty();
        assertThat(renewed.lost).isEmpty();
        assertThat(n1.isConnectedTo("n3")).isTrue();
    }

    private PeerTls trustingBoth(Issued own) {
        return new PeerTls(Mode.REQUIRE, IDENTITY, TestAuthority.material(own, authority, foreign));
    }

    @Test
    void garbageInsideTlsIsRefused() throws Exception {
        TestNode n1 = sound("n1");
        try (Socket socket = authenticated("n2").getSocketFactory().createSocket(TestNode.LOOPBACK, n1.port())) {
            socket.getOutputStream().write("PUT /v1/kv/a HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            awaitEnd(socket);
        }
        await().until(() -> n1.refusals(RefusalReason.NOT_HTTP2) == 1);
        reaches(n1);
    }

    @Test
    void garbageInsteadOfTlsIsRefused() throws Exception {
        TestNode n1 = sound("n1");
        try (Socket socket = new Socket(TestNode.LOOPBACK, n1.port())) {
            socket.getOutputStream().write(new byte[] {1, 2, 3});
            awaitEnd(socket);
        }
        await().until(() -> n1.refusals(RefusalReason.NOT_HTTP2) == 1);
        // A TLS record type followed by garbage.
        try (Socket socket = new Socket(TestNode.LOOPBACK, n1.port())) {
            socket.getOutputStream().write(new byte[] {0x16, 9, 9, 9, 9, 9, 9});
            awaitEnd(socket);
        }
        await().until(() -> n1.refusals(RefusalReason.TLS_HANDSHAKE) == 1);
        reaches(n1);
    }

    @Test
    void silentClientIsRefused() throws Exception {
        TestNode n1 = TestNode.start(TestNode.withDefaultLimits("n1"), tls(authority.issue("n1")));
        open.add(n1);
        try (Socket socket = new Socket(TestNode.LOOPBACK, n1.port())) {
            awaitEnd(socket);
        }
        await().until(() -> n1.refusals(RefusalReason.SILENT_CONNECTION) == 1);
    }

    private SSLContext authenticated(String nodeId) throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                TestAuthority.keyManagers(authority.issue(nodeId)).toArray(KeyManager[]::new),
                TestAuthority.trustManagers(authority).toArray(TrustManager[]::new),
                null);
        return context;
    }

    private void reaches(TestNode node) {
        TestNode other = sound("n9");
        other.dial(node.member());
        other.awaitConnectedTo(node);
    }

    private static void awaitEnd(Socket socket) throws IOException {
        socket.setSoTimeout(PATIENCE_MILLIS);
        try {
            socket.getInputStream().transferTo(OutputStream.nullOutputStream());
        } catch (SocketException | SSLException e) {
            assertThat(e).hasMessageMatching(".*(reset|pipe|closed|close_notify|alert).*");
        }
    }
}
