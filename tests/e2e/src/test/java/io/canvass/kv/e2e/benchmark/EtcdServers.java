package io.canvass.kv.e2e.benchmark;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import io.canvass.kv.Shell;
import io.canvass.kv.e2e.harness.Access;
import io.canvass.kv.e2e.harness.DelayedLinks;
import io.canvass.kv.e2e.harness.NamespacedNode;
import io.canvass.kv.e2e.harness.Secured;
import io.canvass.kv.e2e.harness.ZonedCluster;
import io.canvass.proto.etcd.AuthEnableRequest;
import io.canvass.proto.etcd.AuthGrpc;
import io.canvass.proto.etcd.AuthRoleAddRequest;
import io.canvass.proto.etcd.AuthUserAddRequest;
import io.canvass.proto.etcd.AuthUserGrantRoleRequest;
import io.canvass.proto.etcd.AuthenticateRequest;
import io.canvass.raft.transport.TestAuthority;
import io.grpc.Channel;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpMethod;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;

import static io.canvass.kv.e2e.harness.Namespaces.shell;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * etcd on hosts of its own, with the same delays and certificates as Canvass. Its clients have a simple token of the user root, for
 * which etcd verifies no signature and checks no key range. Its REST API is the JSON gateway.
 */
final class EtcdServers implements Servers {
    private static final String ROOT = "root";
    private static final String PASSWORD = "only-for-this-benchmark";
    /** On a TLS port that it shares with HTTP, etcd serves gRPC through Go's slower HTTP server. Old releases lack this flag. */
    private static final String OWN_HTTP_PORT = "--listen-client-http-urls";
    private static final String VALUE_FIELD = "\"value\":\"";

    private final List<NamespacedNode> nodes;
    private final DelayedLinks links;
    private final List<String> program;
    private final int restPort;
    /** The gateway refuses a certificate that has a common name. */
    private final TestAuthority.Issued nameless;
    private boolean hasUser;

    EtcdServers(List<String> launcher, String etcd, int voters, Secured secured) throws IOException {
        nodes = NamespacedNode.createSecondCluster(voters, Access.OPEN);
        links = new DelayedLinks(nodes);
        program = Stream.concat(launcher.stream(), Stream.of(etcd)).toList();
        Shell.Result help = Shell.run(Path.of("").toAbsolutePath(), Duration.ofMinutes(1), List.of(etcd, "--help"));
        restPort = (help.out() + help.err()).contains(OWN_HTTP_PORT) ? NamespacedNode.HTTP_PORT : ZonedCluster.ETCD_PORT;
        nameless = secured.authority.issueForSubject("O=generator");
        nodes.forEach(node -> secured.prepare(node.id(), node.folder()));
    }

    @Override
    public String name() {
        return "etcd";
    }

    @Override
    public List<NamespacedNode> nodes() {
        return nodes;
    }

    @Override
    public DelayedLinks links() {
        return links;
    }

    @Override
    public void start(NamespacedNode node) {
        node.startProgram(command(node), Map.of());
    }

    @Override
    public void replace(NamespacedNode follower, Store store) {
        String id = Long.toUnsignedString(store.status(follower).getHeader().getMemberId());
        follower.kill();
        shell("rm -r " + follower.data());
        int other = nodes.indexOf(follower) + 1;
        store.rest().send(other, post("cluster/member/remove", "{\"ID\":\"" + id + "\"}")).join();
        String peer = url(follower.id(), NamespacedNode.PEER_PORT);
        store.rest().send(other, post("cluster/member/add", "{\"peerURLs\":[\"" + peer + "\"]}")).join();
        follower.startProgram(command(follower), Map.of("ETCD_INITIAL_CLUSTER_STATE", "existing"));
    }

    @Override
    public void startAll() {
        nodes.stream().filter(node -> !node.isRunning()).forEach(this::start);
        nodes.forEach(node -> ZonedCluster.until("etcd's port on " + node, () -> {
            assertThat(node.isRunning()).as("etcd is running; see %s.log", node).isTrue();
            return !shell(node.inside("ss -Hltn sport = :" + ZonedCluster.ETCD_PORT)).isBlank();
        }));
    }

    private List<String> command(NamespacedNode node) {
        Path tls = node.folder().resolve("tls");
        List<String> command = new ArrayList<>(program);
        command.addAll(List.of(
                "--name=" + node, "--data-dir=" + node.data(), "--pre-vote", "--auth-token=simple", "--auth-token-ttl=86400",
                // Canvass keeps as many revisions.
                "--auto-compaction-mode=revision", "--auto-compaction-retention=1000000", "--quota-backend-bytes=8000000000",
                "--listen-client-urls=" + url(node.address(), ZonedCluster.ETCD_PORT),
                "--advertise-client-urls=" + url(node.id(), ZonedCluster.ETCD_PORT),
                "--listen-peer-urls=" + url(node.address(), NamespacedNode.PEER_PORT),
                "--initial-advertise-peer-urls=" + url(node.id(), NamespacedNode.PEER_PORT),
                "--initial-cluster=" + nodes.stream().map(peer -> peer + "=" + url(peer.id(), NamespacedNode.PEER_PORT)).collect(Collectors.joining(",")),
                "--cert-file=" + tls.resolve("node.crt"), "--key-file=" + tls.resolve("node.key"),
                "--trusted-ca-file=" + Store.AUTHORITY, "--client-cert-auth",
                "--peer-cert-file=" + tls.resolve("node.crt"), "--peer-key-file=" + tls.resolve("node.key"),
                "--peer-trusted-ca-file=" + Store.AUTHORITY, "--peer-client-cert-auth"));
        if (restPort != ZonedCluster.ETCD_PORT) {
            command.add(OWN_HTTP_PORT + "=" + url(node.address(), restPort));
        }
        return command;
    }

    @Override
    public Credentials logIn(Channel node) {
        AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(node).withWaitForReady().withDeadlineAfter(Duration.ofMinutes(1));
        if (!hasUser) {
            var _ = auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(ROOT).build());
            var _ = auth.userAdd(AuthUserAddRequest.newBuilder().setName(ROOT).setPassword(PASSWORD).build());
            var _ = auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser(ROOT).setRole(ROOT).build());
            var _ = auth.authEnable(AuthEnableRequest.getDefaultInstance());
            hasUser = true;
        }
        String token = auth.authenticate(AuthenticateRequest.newBuilder().setName(ROOT).setPassword(PASSWORD).build()).getToken();
        return new Credentials(token, token);
    }

    @Override
    public SslContextBuilder withCertificate(SslContextBuilder client) {
        return client.keyManager(nameless.key(), nameless.certificate());
    }

    @Override
    public CompletableFuture<?> importKeys(Store store, int turn) {
        return store.calls().putFewest();
    }

    @Override
    public int restPort() {
        return restPort;
    }

    @Override
    public String authorization(String token) {
        return token;
    }

    @Override
    public RestCalls.Request restRead(ByteString key) {
        return post("kv/range", "{\"key\":\"" + base64(key) + "\"}");
    }

    @Override
    public RestCalls.Request restWrite(ByteString key, ByteString value) {
        return post("kv/put", "{\"key\":\"" + base64(key) + "\"," + VALUE_FIELD + base64(value) + "\"}");
    }

    /** A JSON parser would cost the generator more for etcd than for Canvass. */
    @Override
    public ByteString restValue(ByteString body) {
        String json = body.toStringUtf8();
        Tally.check(json.contains(VALUE_FIELD), json);
        int start = json.indexOf(VALUE_FIELD) + VALUE_FIELD.length();
        return ByteString.copyFrom(Base64.getDecoder().decode(json.substring(start, json.indexOf('"', start))));
    }

    private static RestCalls.Request post(String method, String json) {
        return new RestCalls.Request(HttpMethod.POST, "/v3/" + method, ByteString.copyFromUtf8(json));
    }

    private static String base64(ByteString bytes) {
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }

    private static String url(String host, int port) {
        return "https://" + host + ":" + port;
    }
}
