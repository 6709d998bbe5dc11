package io.canvass.kv.etcd.cluster;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import io.canvass.kv.etcd.EtcdNode;
import io.canvass.kv.node.security.AuditLog;
import io.canvass.proto.etcd.AlarmRequest;
import io.canvass.proto.etcd.AuthGrpc;
import io.canvass.proto.etcd.AuthStatusRequest;
import io.canvass.proto.etcd.AuthenticateRequest;
import io.canvass.proto.etcd.ClusterGrpc;
import io.canvass.proto.etcd.CompactionRequest;
import io.canvass.proto.etcd.DefragmentRequest;
import io.canvass.proto.etcd.HealthCheckRequest;
import io.canvass.proto.etcd.HealthCheckResponse.ServingStatus;
import io.canvass.proto.etcd.HealthGrpc;
import io.canvass.proto.etcd.KVGrpc;
import io.canvass.proto.etcd.MaintenanceGrpc;
import io.canvass.proto.etcd.Member;
import io.canvass.proto.etcd.MemberListRequest;
import io.canvass.proto.etcd.MoveLeaderRequest;
import io.canvass.proto.etcd.PutRequest;
import io.canvass.proto.etcd.SnapshotRequest;
import io.canvass.proto.etcd.StatusRequest;
import io.canvass.proto.etcd.StatusResponse;
import io.canvass.raft.transport.Ports;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

/** Members, maintenance and logins on a real node with authentication. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
@Tag("full")
class ClusterCallsTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final String ADMIN = "the-first-admin-of-this-test-0123456789";
    private static final String DENIED = "PERMISSION_DENIED: etcdserver: permission denied";
    private static final StatusRequest STATUS = StatusRequest.getDefaultInstance();

    private final HttpClient http = HttpClient.newHttpClient();
    private final int peerPort = Ports.next();
    private Path adminFile;
    private EtcdNode node;
    /** A token of the principal "reader". */
    private String reader;

    @BeforeAll
    void start(@TempDir Path folder) throws IOException, InterruptedException {
        adminFile = Files.writeString(folder.resolve("admin"), ADMIN);
        node = start("kv-1", "kv.peer.port=" + peerPort, "kv.etcd.port=0");
        send("PUT", "/v1/auth/roles/reader", "{\"rights\":[{\"right\":\"read\",\"prefix\":\"a\"}]}");
        String created = send("POST", "/v1/auth/tokens", "{\"name\":\"reader\",\"roles\":[\"reader\"]}").body();
        reader = JsonMapper.shared().readTree(created).required("token").asString();
    }

    private EtcdNode start(String id, String peer, String etcd) {
        return EtcdNode.start("kv.node.id=" + id, "kv.cluster.voters=kv-1@127.0.0.1:" + peerPort, "kv.cluster.form-delay=0s",
                "kv.peer.insecure=true",
                "kv.raft.election-timeout=10s", "kv.security.authentication=true", "kv.security.admin-token-file=" + adminFile, peer, etcd);
    }

    @AfterAll
    void stop() {
        http.close();
        node.close();
    }

    private HttpResponse<String> send(String method, String path, String body) throws IOException, InterruptedException {
        return http.send(HttpRequest.newBuilder(URI.create(node.httpUrl() + path))
                .header("Authorization", "Bearer " + ADMIN)
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build(), HttpResponse.BodyHandlers.ofString());
    }

    private static Channel as(String token, EtcdNode to) {
        Metadata metadata = new Metadata();
        metadata.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
        return ClientInterceptors.intercept(to.channel(), MetadataUtils.newAttachHeadersInterceptor(metadata));
    }

    private MaintenanceGrpc.MaintenanceBlockingStub maintenance(String token) {
        return MaintenanceGrpc.newBlockingStub(as(token, node));
    }

    private static List<Member> members(EtcdNode of) {
        return ClusterGrpc.newBlockingStub(as(ADMIN, of)).memberList(MemberListRequest.getDefaultInstance()).getMembersList();
    }

    private static String login(Channel channel, String name, String password) {
        return AuthGrpc.newBlockingStub(channel)
                .authenticate(AuthenticateRequest.newBuilder().setName(name).setPassword(password).build())
                .getToken();
    }

    private static MoveLeaderRequest to(long member) {
        return MoveLeaderRequest.newBuilder().setTargetID(member).build();
    }

    private List<AuditLog.Entry> audit() {
        return node.bean(AuditLog.class).page(0, 1000).entries();
    }

    @Test
    void aJoiningNodeIsListedWithItsUrlAndCanLeadOnceItVotes() {
        long first = maintenance(reader).status(STATUS).getHeader().getMemberId();
        int otherPeerPort = Ports.next();
        try (EtcdNode other = start("kv-2", "kv.peer.port=" + otherPeerPort, "kv.etcd.url=https://kv-2.example.net:2379/")) {
            long second = MaintenanceGrpc.newBlockingStub(as(ADMIN, other)).status(STATUS).getHeader().getMemberId();
            await().atMost(PATIENCE).untilAsserted(() -> assertThat(members(node))
                    .isEqualTo(members(other))
                    .extracting(Member::getID, Member::getName, member -> member.getPeerURLs(0), Member::getClientURLsList)
                    .containsExactlyInAnyOrder(
                            tuple(first, "kv-1", "http://127.0.0.1:" + peerPort, List.of("http://127.0.0.1:" + node.etcdPort())),
                            tuple(second, "kv-2", "http://127.0.0.1:" + otherPeerPort, List.of("https://kv-2.example.net:2379"))));

            change("PATCH", "", "{\"promote\":\"manual\"}");
            change("POST", "/demote", "{}");
            assertThat(members(node)).filteredOn(Member::getIsLearner).extracting(Member::getID).containsExactly(second);
            assertThatThrownBy(() -> maintenance(ADMIN).moveLeader(to(second))).hasMessageEndingWith("bad leader transferee");

            change("POST", "/promote", "{}");
            // A transfer is refused until its target has caught up.
            await().atMost(PATIENCE).ignoreExceptions().until(() -> maintenance(ADMIN).moveLeader(to(second)).hasHeader());
            await().atMost(PATIENCE).until(() -> maintenance(reader).status(STATUS).getLeader() == second);
            change("DELETE", "", "");
        }
        assertThat(members(node)).extracting(Member::getID).containsExactly(first);
    }

    @Test
    void aSnapshotNeedsTheRightToBackUp() throws IOException, InterruptedException {
        SnapshotRequest request = SnapshotRequest.getDefaultInstance();
        assertThatThrownBy(() -> MaintenanceGrpc.newBlockingStub(node.channel()).snapshot(request).next()).hasMessageContaining("user name");
        assertThatThrownBy(() -> maintenance(reader).snapshot(request).next()).hasMessage(DENIED);

        send("PUT", "/v1/auth/roles/backup", "{\"rights\":[{\"right\":\"backup\"}]}");
        String created = send("POST", "/v1/auth/tokens", "{\"name\":\"backup\",\"roles\":[\"backup\"]}").body();
        assertThat(maintenance(JsonMapper.shared().readTree(created).required("token").asString()).snapshot(request)).toIterable().isNotEmpty();
    }

    /** Repeats a change of kv-2 while the leader is busy with its own. */
    private void change(String method, String action, String body) {
        await().atMost(PATIENCE).untilAsserted(() -> {
            HttpResponse<String> reply = send(method, "/v1/cluster/members/kv-2" + action, body);
            assertThat(reply.statusCode() == 200 || reply.body().matches("(?s).*(nothing-to-do|member-not-found).*")).as(reply.body()).isTrue();
        });
    }

    @Test
    void anyPrincipalGetsTheStatusAndTheAlarms() {
        StatusResponse status = maintenance(reader).status(STATUS);
        assertThat(status.getVersion()).isEqualTo("3.6.0");
        assertThat(status.getHeader().getRevision()).isPositive();
        assertThat(status.getLeader()).isEqualTo(status.getHeader().getMemberId());
        assertThat(status.getRaftTerm()).isPositive().isEqualTo(status.getHeader().getRaftTerm());
        assertThat(status.getDbSize()).isGreaterThan(1);
        assertThat(maintenance(reader).alarm(AlarmRequest.getDefaultInstance()).getAlarmsList()).isEmpty();
        assertThatThrownBy(() -> maintenance(reader).alarm(AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.ACTIVATE).build()))
                .hasMessageStartingWith("UNIMPLEMENTED");
        assertThatThrownBy(() -> MaintenanceGrpc.newBlockingStub(node.channel()).status(STATUS)).hasMessageEndingWith("user name is empty");
    }

    @Test
    void defragmentReturnsWhenTheSpaceOfCompactedHistoryIsFree() {
        KVGrpc.KVBlockingStub keys = KVGrpc.newBlockingStub(as(ADMIN, node));
        PutRequest.Builder put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("large"));
        byte[] value = new byte[1 << 20];
        Random random = new Random(1);
        long revision = 0;
        // Too little for the store to free it by itself.
        for (int i = 0; i < 5; i++) {
            random.nextBytes(value);
            revision = keys.put(put.setValue(ByteString.copyFrom(value)).build()).getHeader().getRevision();
        }
        assertThat(keys.compact(CompactionRequest.newBuilder().setRevision(revision).build()).hasHeader()).isTrue();
        assertThat(maintenance(ADMIN).defragment(DefragmentRequest.getDefaultInstance()).hasHeader()).isTrue();
        await().atMost(PATIENCE).untilAsserted(
                () -> assertThat(maintenance(ADMIN).status(STATUS).getDbSize()).isBetween(1L << 20, 2L << 20));
    }

    @Test
    void onlyAnAdminMayDisarmAnAlarm() {
        AlarmRequest disarm = AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.DEACTIVATE).build();
        assertThatThrownBy(() -> maintenance(reader).alarm(disarm)).hasMessage(DENIED);
        assertThat(maintenance(ADMIN).alarm(disarm).hasHeader()).isTrue();
    }

    @Test
    void onlyAnAdminMayMoveTheLeaderOrDefragment() {
        long self = maintenance(reader).status(STATUS).getHeader().getMemberId();
        assertThatThrownBy(() -> maintenance(reader).moveLeader(to(self))).hasMessage(DENIED);
        assertThatThrownBy(() -> maintenance(reader).defragment(DefragmentRequest.getDefaultInstance())).hasMessage(DENIED);
        assertThat(maintenance(ADMIN).defragment(DefragmentRequest.getDefaultInstance()).hasHeader()).isTrue();
        assertThatThrownBy(() -> maintenance(ADMIN).moveLeader(to(0))).hasMessage("FAILED_PRECONDITION: etcdserver: bad leader transferee");
        assertThat(maintenance(ADMIN).moveLeader(to(self)).hasHeader()).isTrue();
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(audit())
                .filteredOn(entry -> entry.path().endsWith("MoveLeader"))
                .extracting(AuditLog.Entry::event, AuditLog.Entry::principal, AuditLog.Entry::status)
                .contains(tuple(AuditLog.Event.REFUSED, "token:reader", 0), tuple(AuditLog.Event.CHANGED, "file:admin", 200)));
    }

    @Test
    void aLoginNeedsTheTokenOfThatPrincipalAndReturnsIt() {
        assertThat(login(as("expired", node), "reader", reader + "\r\n")).isEqualTo(reader);
        assertThat(login(node.channel(), "root", ADMIN)).isEqualTo(ADMIN);
        for (List<String> wrong : List.of(List.of("root", reader), List.of("reader", reader + "x"), List.of("reader", ""))) {
            assertThatThrownBy(() -> login(as(ADMIN, node), wrong.getFirst(), wrong.getLast()))
                    .hasMessage("INVALID_ARGUMENT: etcdserver: authentication failed, invalid user ID or password");
        }
        assertThat(audit()).filteredOn(entry -> entry.path().endsWith("Authenticate")).hasSize(3).asString().doesNotContain(reader);
        assertThat(AuthGrpc.newBlockingStub(node.channel()).authStatus(AuthStatusRequest.getDefaultInstance()).getEnabled()).isTrue();
    }

    @Test
    void withoutAuthenticationALoginFailsInTheWayThatClientsAccept() {
        Channel open = EtcdNode.shared().channel();
        assertThatThrownBy(() -> login(open, "root", "x")).hasMessage("FAILED_PRECONDITION: etcdserver: authentication is not enabled");
        assertThat(AuthGrpc.newBlockingStub(open).authStatus(AuthStatusRequest.getDefaultInstance()).getEnabled()).isFalse();
    }

    @Test
    void healthNeedsNoCredentials() {
        HealthGrpc.HealthBlockingStub health = HealthGrpc.newBlockingStub(node.channel());
        await().atMost(PATIENCE).until(() -> health.check(HealthCheckRequest.getDefaultInstance()).getStatus() == ServingStatus.SERVING);
        assertThat(health.watch(HealthCheckRequest.getDefaultInstance()).hasNext()).isTrue();
        assertThat(node.bean(NodeChecks.class).isLive()).isTrue();
    }

    @Test
    void aMissingMethodNamesItsReplacement() {
        MethodDescriptor.Marshaller<Empty> empty = ProtoUtils.marshaller(Empty.getDefaultInstance());
        assertThat(new Unimplemented().methods()).hasSize(7).allSatisfy(name -> {
            MethodDescriptor<Empty, Empty> method = MethodDescriptor.newBuilder(empty, empty)
                    .setFullMethodName(name)
                    .setType(MethodDescriptor.MethodType.UNARY)
                    .build();
            assertThatThrownBy(() -> ClientCalls.blockingUnaryCall(as(ADMIN, node), method, CallOptions.DEFAULT, Empty.getDefaultInstance()))
                    .hasMessageMatching("UNIMPLEMENTED: canvass: .*(kvctl |/v1/auth/|kv\\.).*");
        });
    }

    @Test
    void theDefaultLimitOfAValueIsEtcds() throws IOException, InterruptedException {
        String largest = "v".repeat(1536 << 10);
        assertThat(send("PUT", "/v1/kv/large", largest).statusCode()).isEqualTo(201);
        assertThat(send("PUT", "/v1/kv/large", largest + "v").statusCode()).isEqualTo(413);
        assertThat(send("GET", "/v1/kv/large", "").body().length()).isEqualTo(largest.length());
        assertThat(send("POST", "/v1/txn", "{\"then\":[{\"put\":{\"key\":\"large\",\"value\":\"" + largest + "\"}}]}").statusCode()).isEqualTo(200);
    }
}
