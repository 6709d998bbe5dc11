package io.canvass.kv.etcd.auth;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import javax.net.ssl.KeyManager;
import javax.net.ssl.TrustManager;

import io.canvass.kv.api.HttpCertificates;
import io.canvass.kv.etcd.EtcdNode;
import io.canvass.kv.etcd.RawHttp;
import io.canvass.kv.node.security.AuditLog;
import io.canvass.raft.transport.TestAuthority;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.TlsChannelCredentials;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** What etcd 3.4 cannot judge, on a node with TLS and authentication. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
@Tag("full")
class UsersTest {
    private static final String ADMIN = "the-first-admin-of-this-test-is-0123456789";
    private static final String DENIED = "PERMISSION_DENIED: etcdserver: permission denied";
    private static final String INVALID_TOKEN = "UNAUTHENTICATED: etcdserver: invalid auth token";
    private static final String FAILED = "INVALID_ARGUMENT: etcdserver: authentication failed, invalid user ID or password";

    private final TestAuthority authority = new TestAuthority("ours");
    private final List<ManagedChannel> channels = new ArrayList<>();
    private EtcdNode node;
    private Script script;

    @BeforeAll
    void start(@TempDir Path folder) throws IOException {
        node = EtcdNode.start(new HttpCertificates(folder, authority, authority.issue("localhost")).settings(
                "--server.ssl.client-auth=want", "--kv.security.authentication=true",
                "--kv.security.admin-token-file=" + Files.writeString(folder.resolve("admin"), ADMIN)));
        script = connect(TlsChannelCredentials.newBuilder());
    }

    @AfterAll
    void stop() {
        channels.forEach(ManagedChannel::shutdownNow);
        node.close();
    }

    private Script connect(TlsChannelCredentials.Builder tls) {
        tls.trustManager(TestAuthority.trustManagers(authority).toArray(TrustManager[]::new));
        channels.add(Grpc.newChannelBuilderForAddress("127.0.0.1", node.etcdPort(), tls.build()).overrideAuthority("localhost").build());
        return new Script(channels.getLast());
    }

    private RawHttp.Reply http(String token, String method, String path, String body) throws IOException {
        try (RawHttp http = new RawHttp(HttpCertificates.sockets(authority).createSocket("127.0.0.1", URI.create(node.httpUrl()).getPort()))) {
            return http.send(RawHttp.request(path, body, "Authorization: Bearer " + token, "Content-Type: application/json")
                    .replaceFirst("POST", method)).reply();
        }
    }

    private String admin(String call) {
        return script.run(ADMIN + " " + call);
    }

    /** Returns the token of a new user, which has a role of the same name. */
    private String user(String name, String type, String key) {
        script.setUp(ADMIN, """
                UserAdd name: '%1$s' password: 'hunter2'
                RoleAdd name: '%1$s'
                RoleGrantPermission name: '%1$s' perm { permType: %2$s key: '%3$s' }
                UserGrantRole user: '%1$s' role: '%1$s'
                """.formatted(name, type, key));
        return script.logIn(name + ":hunter2");
    }

    @Test
    void aLoginEndsWithItsPasswordOrItsUser() {
        String first = user("ends", "WRITE", "k");
        script.setUp(first, "Put key: 'k'");
        script.setUp(ADMIN, "UserChangePassword name: 'ends' password: 'hunter2'");
        assertThat(script.run(first + " Put key: 'k'")).isEqualTo(INVALID_TOKEN);

        String second = script.logIn("ends:hunter2");
        script.setUp(second, "Put key: 'k'");
        script.setUp(ADMIN, "UserDelete name: 'ends'\nUserAdd name: 'ends' password: 'hunter2'");
        assertThat(script.run(second + " Put key: 'k'")).isEqualTo(INVALID_TOKEN);
    }

    @Test
    void aPasswordHasOneTo72Bytes() {
        String longest = "é".repeat(36);
        script.setUp(ADMIN, "UserAdd name: 'long' password: '" + longest + "'\nUserAdd name: 'empty'");

        assertThat(script.run("long:" + longest + " UserGet name: 'long'")).isEmpty();
        assertThat(script.run("long:" + longest + "x UserList")).isEqualTo(FAILED);
        assertThat(script.run("empty: UserList")).isEqualTo(FAILED);
        assertThat(admin("UserAdd name: 'longer' password: '" + longest + "x'")).endsWith("exceeds 72 bytes");
    }

    @Test
    void guessingIsLimitedAndDoesNotAffectOtherUsers() {
        user("guessed", "READ", "k");
        // Too long to be hashed, so that a slow machine also guesses faster than the limit.
        Stream<String> guesses = IntStream.range(0, 1000).mapToObj(i -> "guessed:" + "x".repeat(72) + i + " UserList");
        assertThat(guesses.map(script::run).filter(answer -> !answer.equals(FAILED)).findFirst())
                .contains("RESOURCE_EXHAUSTED: etcdserver: too many requests");
        script.setUp(user("spared", "READ", "k"), "Range key: 'k'");
    }

    @Test
    void clientsThatRepeatTheOldPasswordDoNotLockOutTheNewOne() {
        user("changed", "READ", "k");
        script.setUp(ADMIN, "UserChangePassword name: 'changed' password: 'new'");
        assertThat(Stream.generate(() -> script.run("changed:hunter2 UserList")).limit(50)).containsOnly(FAILED);
        script.setUp("changed:new", "Range key: 'k'");
    }

    @Test
    void aWriteThatOverlapsAPasswordChangeMakesTheClientLogInAgain() {
        String token = user("racing", "WRITE", "k");
        Supplier<String> firstFailure = () -> Stream.generate(() -> script.run(token + " Put key: 'k'"))
                .filter(answer -> !answer.isEmpty())
                .findFirst()
                .orElseThrow();
        List<CompletableFuture<String>> writers = IntStream.range(0, 16)
                .mapToObj(_ -> CompletableFuture.supplyAsync(firstFailure, Thread::startVirtualThread))
                .toList();
        script.setUp(ADMIN, "UserChangePassword name: 'racing' password: 'hunter2'");
        assertThat(writers).map(CompletableFuture::join).containsOnly(INVALID_TOKEN);
    }

    @Test
    void theSettingCannotBeOverruled() {
        assertThat(admin("AuthEnable")).isEmpty();
        assertThat(admin("AuthDisable")).startsWith("FAILED_PRECONDITION").contains("kv.security.authentication");
    }

    @Test
    void aPermissionThatCannotBeKeptChangesNothing() {
        user("full", "READWRITE", "0");
        for (int i = 1; i < 32; i++) {
            script.setUp(ADMIN, "RoleGrantPermission name: 'full' perm { permType: READWRITE key: '" + i + "' }");
        }
        String before = admin("RoleGet role: 'full'");

        assertThat(admin("RoleGrantPermission name: 'full' perm { key: 'more' }")).contains("canvass: ", "64 rights");
        assertThat(admin("RoleGrantPermission name: 'full'")).endsWith("permission not given");
        for (String wrong : List.of("", "key: 'b' range_end: 'a'", "key: 'b' range_end: 'b'")) {
            assertThat(admin("RoleGrantPermission name: 'full' perm { " + wrong + " }")).endsWith("invalid auth management");
        }
        assertThat(admin("RoleGet role: 'full'")).isEqualTo(before);
    }

    @Test
    void theCommonNameIdentifiesAUserUnlessTheCertificateIsRegistered() throws IOException {
        Script client = connect(
                TlsChannelCredentials.newBuilder().keyManager(TestAuthority.keyManagers(authority.issue("any")).toArray(KeyManager[]::new)));
        user("first", "WRITE", "first");
        user("second", "WRITE", "second");
        assertThat(http(ADMIN, "POST", "/v1/auth/tokens", "{\"name\":\"node\",\"roles\":[\"first\"]}").status()).isEqualTo(201);
        assertThat(client.run("- Put key: 'first'")).as("a token of that name").isEqualTo(DENIED);

        script.setUp(ADMIN, "UserDelete name: 'node'\nUserAdd name: 'node' options { no_password: true }\nUserGrantRole user: 'node' role: 'first'");
        client.setUp("-", "Put key: 'first'");
        assertThat(script.run("node:x UserList")).endsWith("password was given for no password user");

        http(ADMIN, "PUT", "/v1/auth/certificates/web", "{\"certificate\":\"cn:node\",\"roles\":[\"second\"]}");
        client.setUp("-", "Put key: 'second'");
        assertThat(client.run("- Put key: 'first'")).isEqualTo(DENIED);
    }

    @Test
    void theHttpApiAndTheAuditLogShowUsersButNoSecrets() throws IOException {
        String token = user("shown", "READ", "k");
        String rights = "\"rights\":[{\"right\":\"read\",\"key\":\"k\"},{\"right\":\"write\",\"start\":\"a\",\"end64\":\"_w\"}]";
        http(ADMIN, "PUT", "/v1/auth/roles/shown", "{" + rights + "}");

        assertThat(http(token, "GET", "/v1/auth/whoami", "").body()).contains("user:shown", rights);
        assertThat(http(ADMIN, "PUT", "/v1/auth/roles/shown", "{\"rights\":[{\"right\":\"lock\",\"key\":\"k\"}]}").status()).isEqualTo(400);
        assertThat(http(ADMIN, "GET", "/v1/auth/certificates/shown", "").json().propertyNames())
                .containsExactly("name", "certificate", "hasPassword", "roles", "createdAt", "expiresAt");
        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> assertThat(node.bean(AuditLog.class).page(0, 1000).toString())
                .contains("/UserAdd?name=shown", "/UserGrantRole?user=shown&role=shown")
                .doesNotContain("hunter2", "$2a$", token));
    }

    @Test
    void anothersLeaseDependsOnTheRightsToItsKeys() throws IOException {
        String writer = user("writer", "WRITE", "leased");
        String reader = user("reader", "READ", "leased");
        String stranger = user("stranger", "READWRITE", "other");
        script.setUp(user("owner", "WRITE", "leased"), "LeaseGrant ID: 7 TTL: 600\nPut key: 'leased' lease: 7");

        for (String token : List.of(reader, stranger)) {
            assertThat(script.run(token + " LeaseTimeToLive ID: 7")).endsWith("grantedTTL: 600");
            assertThat(script.run(token + " LeaseKeepAlive ID: 7")).isEqualTo(DENIED);
            assertThat(script.run(token + " LeaseRevoke ID: 7")).isEqualTo(DENIED);
        }
        assertThat(script.run(stranger + " Txn success { request_put { key: 'other' lease: 7 } }")).isEqualTo(DENIED);
        assertThat(script.run(stranger + " LeaseLeases")).isEmpty();
        assertThat(script.run(writer + " LeaseTimeToLive ID: 7 keys: true")).isEqualTo(DENIED);
        assertThat(script.run(reader + " LeaseTimeToLive ID: 7 keys: true")).contains("leased");
        assertThat(http(writer, "DELETE", "/v1/leases/0000000000000007", "").status()).isEqualTo(404);
        script.setUp(reader, "LeaseGrant ID: 8 TTL: 60\nLeaseRevoke ID: 8");
        assertThat(script.run(writer + " LeaseKeepAlive ID: 7")).endsWith("TTL: 600");
        assertThat(script.run(writer + " LeaseRevoke ID: 7")).isEmpty();
    }
}
