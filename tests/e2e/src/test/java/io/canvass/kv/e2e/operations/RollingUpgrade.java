package io.canvass.kv.e2e.operations;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;

import com.google.protobuf.ByteString;
import io.canvass.kv.e2e.harness.Access;
import io.canvass.kv.e2e.harness.EtcdConnection;
import io.canvass.kv.e2e.harness.Http;
import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.e2e.harness.Repository;
import io.canvass.kv.e2e.harness.Secured;
import io.canvass.kv.e2e.load.MixedLoad;
import io.canvass.kv.store.model.Commands;
import io.canvass.kv.tools.Kvctl;
import io.canvass.proto.etcd.LeaseGrantRequest;
import io.canvass.proto.etcd.LeaseGrpc;
import io.canvass.proto.etcd.PutRequest;
import io.canvass.proto.etcd.RangeRequest;
import io.canvass.raft.transport.Ports;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/**
 * Upgrades a cluster with TLS and tokens from an earlier release under {@link MixedLoad}, with a rollback halfway.
 * Rollback works because new features stay off until all nodes support them.
 */
@Timeout(1800)
abstract class RollingUpgrade {
    static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final String HOLDER = "{\"owner\":\"holder\",\"ttl\":\"1h\"}";
    private static final long CHOSEN_LEASE = 0x7e57_0000_0000L;

    final List<String> older = Repository.application(olderJar());
    private final Secured secured = new Secured();

    @RegisterExtension
    final LocalCluster cluster = olderCluster();

    abstract Path olderJar();

    /** If so, the load includes etcd clients. */
    boolean olderServesEtcd() {
        return false;
    }

    void checkJavaClient(List<String> urls, Access access) {
        JavaClientOfRelease.checkCalls(urls, access);
        JavaClientOfRelease.checkWatches(urls, access);
    }

    private LocalCluster olderCluster() {
        LocalCluster plain = LocalCluster.ofRelease(
                () -> older, secured, 3, "--kv.raft.election-timeout=3s", LocalCluster.RARE_HEARTBEATS,
                "--kv.shutdown.lame-duck=0s", MixedLoad.QUICK_PROGRESS);
        return olderServesEtcd() ? plain.withEtcdPorts() : plain;
    }

    @Test
    void aRollingUpgradeUnderLoadCanBeRolledBackBeforeNewFeaturesAreUsed(@TempDir Path folder) throws IOException {
        List<String> newer = Repository.application();
        LocalNode first = cluster.nodes().get(0);
        LocalNode second = cluster.nodes().get(1);
        LocalNode third = cluster.nodes().get(2);
        Access access = Secured.application(cluster);
        checkJavaClient(cluster.urls(), access);
        requirePreflightPasses(first, folder);
        int olderProtocol = newestProtocol(first);
        try (Http http = new Http(PATIENCE, access); MixedLoad load = new MixedLoad(cluster, access)) {
            String lease = succeed(() -> http.send("POST", first.url() + "/v1/leases", "{\"ttl\":\"1h\"}")).path("id").asString();
            succeed(() -> http.put(first.url() + "/v1/kv/leased?lease=" + lease, "v"));
            JsonNode token = succeed(() -> http.send("PUT", first.url() + "/v1/locks/held", HOLDER)).required("token");

            become(first, newer, load);
            become(second, newer, load);
            succeed(() -> http.put(first.url() + "/v1/kv/authored", "in a mixed cluster"));
            if (olderProtocol < Commands.IDENTITIES_VERSION) {
                requireIdentityGets(501, first);
            }
            // Both releases lead a mixed cluster.
            cluster.transferTo(third);
            load.awaitProgress();
            if (!olderServesEtcd()) {
                requireOnlyOldCommandsOfEtcdClients(second, access);
            }
            crashAsLeader(first, older, load);
            become(second, older, load);

            become(third, newer, load);
            crashAsLeader(second, newer, load);
            become(first, newer, load);
            awaitNewestProtocol();
            load.awaitProgress();

            assertThat(succeed(() -> http.send("PUT", second.url() + "/v1/locks/held", HOLDER)).path("token")).isEqualTo(token);
            succeed(() -> http.post(second.url() + "/v1/leases/" + lease + "/keepalive"));
            assertThat(succeed(() -> http.get(third.url() + "/v1/kv/leased?format=json")).path("lease").asString()).isEqualTo(lease);
            try (EtcdConnection etcd = new EtcdConnection(second, access)) {
                assertThat(despiteElections(() -> grantChosenLease(etcd))).isEqualTo(CHOSEN_LEASE);
            }
            requireAuthors(http, first, olderProtocol);
            requireIdentityGets(200, first);
            load.verify();
        }
    }

    /** Repeats the request, because it can meet an election. An identity that exists gets 200. */
    private static void requireIdentityGets(int status, LocalNode node) {
        String identity = "{\"issuer\":\"a\",\"claims\":{\"sub\":\"a\"},\"roles\":[\"app\"]}";
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(
                node.http().send("PUT", node.url() + "/v1/auth/identities/a", identity).status()).isEqualTo(status));
    }

    /** Waits, because a new cluster first records its members' versions, which counts as a membership change. */
    private void requirePreflightPasses(LocalNode node, Path folder) throws IOException {
        Path ca = Files.writeString(folder.resolve("ca.crt"), secured.authority.pem());
        Path token = Files.writeString(folder.resolve("token"), node.access().token());
        await().atMost(PATIENCE).pollDelay(Duration.ZERO).untilAsserted(() -> {
            StringWriter output = new StringWriter();
            PrintWriter out = new PrintWriter(output, true);
            Kvctl.run(out, out, "preflight", "--url=" + node.url(), "--ca=" + ca, "--token-file=" + token,
                    "--replicas=3", "--version=1.0.0");
            assertThat(output.toString()).containsPattern("OK +protocol").contains("The rollout may begin.");
        });
    }

    /** A mixed cluster records authors only if the older release does. */
    private void requireAuthors(Http http, LocalNode writer, int olderProtocol) {
        String path = "/v1/kv/authored";
        // A linearizable read brings the node's configuration up to date.
        succeed(() -> http.get(writer.url() + path + "?format=json"));
        succeed(() -> http.put(writer.url() + path, "upgraded"));
        List<JsonNode> histories = cluster.urls().stream()
                .map(url -> succeed(() -> http.get(url + path + "?history=true")).required("items"))
                .toList();
        assertThat(histories).containsOnly(histories.getFirst());
        assertThat(histories.getFirst().values()).allSatisfy(version -> {
            boolean recorded = olderProtocol >= Commands.AUTHORS_VERSION
                    || version.required("value").asString().equals("upgraded");
            assertThat(List.of(version.has("author"), version.has("time"))).containsOnly(recorded);
        });
    }

    /** A new command would stop the member of the older release, and prevent the rollback. */
    private static void requireOnlyOldCommandsOfEtcdClients(LocalNode upgraded, Access access) {
        ByteString key = ByteString.copyFromUtf8("by-etcd");
        try (EtcdConnection etcd = new EtcdConnection(upgraded, access)) {
            despiteElections(() -> etcd.kv(PATIENCE).put(PutRequest.newBuilder().setKey(key).setValue(key).build()));
            assertThat(despiteElections(() -> etcd.kv(PATIENCE).range(RangeRequest.newBuilder().setKey(key).build())).getKvs(0).getValue())
                    .isEqualTo(key);
            assertThatThrownBy(() -> despiteElections(() -> grantChosenLease(etcd)))
                    .hasMessageStartingWith("FAILED_PRECONDITION")
                    .hasMessageContaining("upgrade");
        }
    }

    private static long grantChosenLease(EtcdConnection etcd) {
        return LeaseGrpc.newBlockingStub(etcd.channel())
                .withDeadlineAfter(PATIENCE)
                .leaseGrant(LeaseGrantRequest.newBuilder().setID(CHOSEN_LEASE).setTTL(3600).build())
                .getID();
    }

    private static <T> T despiteElections(Callable<T> call) {
        return await().atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .ignoreExceptionsMatching(e -> e instanceof StatusRuntimeException && Status.fromThrowable(e).getCode() == Status.Code.UNAVAILABLE)
                .until(call, _ -> true);
    }

    private void become(LocalNode node, List<String> release, MixedLoad load) {
        if (!olderServesEtcd()) {
            node.serveEtcdOn(release.equals(older) ? 0 : Ports.next());
        }
        node.becomes(release);
        load.awaitProgress();
        System.out.println(node + " runs the " + (release.equals(older) ? "older" : "newer") + " release; "
                + cluster.awaitLeader() + " leads");
    }

    /** The two followers run different releases, and must elect one of themselves. */
    private void crashAsLeader(LocalNode node, List<String> nextRelease, MixedLoad load) {
        cluster.transferTo(node);
        load.awaitWrites();
        node.kill();
        cluster.awaitLeader();
        load.awaitWrites();
        become(node, nextRelease, load);
    }

    /**
     * The upgrade is final when the log records the newest version for every member. A leader reports the recorded version
     * only for itself, so each node leads in turn.
     */
    private void awaitNewestProtocol() {
        for (LocalNode node : cluster.nodes()) {
            cluster.transferTo(node);
            int newest = newestProtocol(node);
            await("the recorded protocol version of " + node).atMost(PATIENCE).until(
                    () -> succeed(() -> node.http().get(node.url() + "/v1/cluster")).required("members").valueStream()
                            .allMatch(member -> member.path("peerProtocol").path("max").asInt(0) == newest));
        }
    }

    static int newestProtocol(LocalNode node) {
        return succeed(() -> node.http().get(node.url() + "/actuator/info")).requiredAt("/protocol/max").asInt();
    }

    /** Repeats the request until it succeeds, because an election can fail it. */
    static JsonNode succeed(Callable<Http.Reply> request) {
        return await().atMost(PATIENCE).pollDelay(Duration.ZERO).until(request, Http.Reply::isSuccess).json();
    }
}
