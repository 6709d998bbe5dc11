package io.canvass.kv.e2e.operations;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;

import io.canvass.kv.Shell;
import io.canvass.kv.e2e.harness.Access;
import io.canvass.kv.e2e.harness.EtcdConnection;
import io.canvass.kv.e2e.harness.Http;
import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.e2e.harness.Repository;
import io.canvass.kv.e2e.harness.Secured;
import io.canvass.kv.e2e.harness.StoredStates;
import io.canvass.kv.e2e.load.MixedLoad;
import io.canvass.kv.tools.Kvctl;
import io.canvass.proto.etcd.DefragmentRequest;
import io.canvass.proto.etcd.MaintenanceGrpc;
import io.canvass.raft.storage.TableFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;
import tools.jackson.databind.JsonNode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Upgrades a cluster with TLS and tokens under {@link MixedLoad}. A rollback halfway works because new features stay
 * off until all nodes support them. The cluster begins with the last release, or {@code -Dcanvass.previous.jar}.
 */
@Tag("gate")
@Timeout(1800)
class RollingUpgradeIT {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final String HOLDER = "{\"owner\":\"holder\",\"ttl\":\"1h\"}";
    private static final int VALUE_BYTES = 500_000;
    /** More than one memtable of the log. */
    private static final int VALUES_PER_FLUSH = 20;
    private static final int MAX_VALUES = 400;

    private final List<String> older = Repository.application(olderJar());
    private final Secured secured = new Secured();

    @RegisterExtension
    private final LocalCluster cluster = LocalCluster.ofRelease(
            () -> older, secured, 3, "--kv.raft.election-timeout=3s", LocalCluster.RARE_HEARTBEATS,
            "--kv.shutdown.lame-duck=0s", MixedLoad.QUICK_PROGRESS).withEtcdPorts();

    private int written;

    private static Path olderJar() {
        String named = System.getProperty("canvass.previous.jar", "");
        return named.isEmpty() ? Repository.releasedJar() : Path.of(named);
    }

    @Test
    void aClusterUpgradesNodeByNodeUnderLoadAndServesTheReleasedKvctl(@TempDir Path folder) throws IOException {
        upgradeUnderLoad(folder, load -> become(cluster.nodes().getLast(), Repository.application(), load));
    }

    @Test
    @Tag("full")
    void aRollingUpgradeUnderLoadCanBeRolledBackBeforeNewFeaturesAreUsed(@TempDir Path folder) throws IOException {
        List<String> newer = Repository.application();
        LocalNode first = cluster.nodes().get(0);
        LocalNode second = cluster.nodes().get(1);
        LocalNode third = cluster.nodes().get(2);
        upgradeUnderLoad(folder, load -> {
            crashAsLeader(first, older, load);
            become(second, older, load);

            become(third, newer, load);
            crashAsLeader(second, newer, load);
            become(first, newer, load);
        });
    }

    /** @param rest completes the upgrade. It begins when only the third node has the older release, and leads */
    private void upgradeUnderLoad(Path folder, Consumer<MixedLoad> rest) throws IOException {
        List<String> newer = Repository.application();
        LocalNode first = cluster.nodes().get(0);
        LocalNode second = cluster.nodes().get(1);
        LocalNode third = cluster.nodes().get(2);
        Access access = Secured.application(cluster);
        JavaClientOfRelease.checkCalls(cluster.urls(), access);
        JavaClientOfRelease.checkWatches(cluster.urls(), access);
        List<String> connection = kvctlOptions(first, folder);
        requirePreflightPasses(connection);
        try (Http http = new Http(PATIENCE, access); MixedLoad load = new MixedLoad(cluster, access)) {
            String lease = succeed(() -> http.send("POST", first.url() + "/v1/leases", "{\"ttl\":\"1h\"}")).path("id").asString();
            succeed(() -> http.put(first.url() + "/v1/kv/leased?lease=" + lease, "v"));
            JsonNode token = succeed(() -> http.send("PUT", first.url() + "/v1/locks/held", HOLDER)).required("token");

            become(first, newer, load);
            become(second, newer, load);
            succeed(() -> http.put(first.url() + "/v1/kv/authored", "in a mixed cluster"));
            // Both releases lead a mixed cluster.
            cluster.transferTo(third);
            load.awaitProgress();
            rest.accept(load);
            awaitNewestProtocol();
            load.awaitProgress();

            assertThat(succeed(() -> http.send("PUT", second.url() + "/v1/locks/held", HOLDER)).path("token")).isEqualTo(token);
            succeed(() -> http.post(second.url() + "/v1/leases/" + lease + "/keepalive"));
            assertThat(succeed(() -> http.get(third.url() + "/v1/kv/leased?format=json")).path("lease").asString()).isEqualTo(lease);
            requireAuthors(http, first);
            requireReleasedKvctlWorks(connection, folder);
            load.verify();
        }
    }

    @Test
    @Tag("full")
    void aNodeRollsBackAfterTheNewRocksDbHasFlushedAndCompactedBothDatabases() throws Exception {
        LocalNode node = cluster.nodes().getFirst();
        List<String> newer = new ArrayList<>(List.of("-Dkv.raft.protocol-version=" + newestProtocol(node),
                "-Dkv.raft.log.compact-size=26MB", "-Dkv.raft.log.keep-size=2MB"));
        newer.addAll(Repository.application());
        write(node);
        node.stop();
        Path log = node.settings().dataDir().resolve("raft/db");
        Path state = activeState(node);
        long lastOfLog = lastNumber(log);
        long lastOfState = lastNumber(state);
        cluster.nodes().forEach(each -> each.becomes(newer));

        while (!node.log().contains("Reclaimed disk space")) {
            assertThat(written).as("values without a compaction of the log's files").isLessThan(MAX_VALUES);
            write(node);
        }
        try (EtcdConnection etcd = new EtcdConnection(node, node.access())) {
            var _ = MaintenanceGrpc.newBlockingStub(etcd.channel()).withDeadlineAfter(PATIENCE)
                    .defragment(DefragmentRequest.getDefaultInstance());
        }
        for (int i = 0; i < VALUES_PER_FLUSH; i++) {
            write(node);
        }
        // A stop flushes the state, but would cancel a flush of the log.
        await().atMost(PATIENCE).ignoreException(RocksDBException.class).until(
                () -> TableFile.allOf(log).stream().anyMatch(table -> table.writer() == TableFile.Writer.FLUSH));
        node.stop();
        requireNewTables(log, lastOfLog);
        requireNewTables(state, lastOfState);

        node.becomes(older);
        cluster.transferTo(node);
        write(node);
        for (int key = 0; key < written; key++) {
            String url = url(node, key) + "?format=json";
            assertThat(succeed(() -> node.http().get(url)).required("value").asString().equals(value(key)))
                    .as("the value of %s", url).isTrue();
        }
        assertThat(activeState(node)).as("the state, which no snapshot has replaced").isEqualTo(state);
        StoredStates.assertSame(cluster);
        System.out.println(node + " has rolled back, leads, and has all " + written + " keys");
    }

    private List<String> kvctlOptions(LocalNode node, Path folder) throws IOException {
        Path ca = Files.writeString(folder.resolve("ca.crt"), secured.authority.pem());
        Path token = Files.writeString(folder.resolve("token"), node.access().token());
        return List.of("--url=" + node.url(), "--ca=" + ca, "--token-file=" + token);
    }

    /** Waits, because a new cluster first records its members' versions, which counts as a membership change. */
    private static void requirePreflightPasses(List<String> connection) {
        List<String> arguments = new ArrayList<>(List.of("preflight", "--replicas=3", "--version=1.0.0"));
        arguments.addAll(connection);
        await().atMost(PATIENCE).pollDelay(Duration.ZERO).untilAsserted(() -> {
            StringWriter output = new StringWriter();
            PrintWriter out = new PrintWriter(output, true);
            Kvctl.run(out, out, arguments.toArray(String[]::new));
            assertThat(output.toString()).containsPattern("OK +protocol").contains("The rollout may begin.");
        });
    }

    /** The release's kvctl contains the release's Java client. */
    private void requireReleasedKvctlWorks(List<String> connection, Path folder) {
        releasedKvctl(connection, folder, "put", "released", "kvctl");
        assertThat(releasedKvctl(connection, folder, "get", "released").strip()).isEqualTo("kvctl");
        assertThat(releasedKvctl(connection, folder, "lock", "job", "--ttl=2m", "--", "echo", "held")).contains("held");
    }

    private String releasedKvctl(List<String> connection, Path folder, String name, String... arguments) {
        List<String> command = new ArrayList<>(List.of("env", "KVCTL_HOME=" + folder, Repository.java()));
        command.addAll(older);
        command.addAll(List.of("kvctl", name));
        command.addAll(connection);
        command.addAll(List.of(arguments));
        Shell.Result result = Shell.run(folder, PATIENCE, command);
        assertThat(result.exitValue()).as("%s: %s", name, result).isZero();
        return result.out();
    }

    /** Both releases record the author and time of a write. */
    private void requireAuthors(Http http, LocalNode writer) {
        String path = "/v1/kv/authored";
        // A linearizable read brings the node's configuration up to date.
        succeed(() -> http.get(writer.url() + path + "?format=json"));
        succeed(() -> http.put(writer.url() + path, "upgraded"));
        List<JsonNode> histories = cluster.urls().stream()
                .map(url -> succeed(() -> http.get(url + path + "?history=true")).required("items"))
                .toList();
        assertThat(histories).containsOnly(histories.getFirst());
        assertThat(histories.getFirst().values()).allMatch(version -> version.has("author") && version.has("time"));
    }

    private void become(LocalNode node, List<String> release, MixedLoad load) {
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

    private static int newestProtocol(LocalNode node) {
        return succeed(() -> node.http().get(node.url() + "/actuator/info")).requiredAt("/protocol/max").asInt();
    }

    /** Repeats the request until it succeeds, because an election can fail it. */
    private static JsonNode succeed(Callable<Http.Reply> request) {
        return await().atMost(PATIENCE).pollDelay(Duration.ZERO).until(request, Http.Reply::isSuccess).json();
    }

    private void write(LocalNode node) {
        int key = written++;
        succeed(() -> node.http().put(url(node, key), value(key)));
    }

    private static String url(LocalNode node, int key) {
        return node.url() + "/v1/kv/large/" + key;
    }

    private static String value(int key) {
        return "%04d,".formatted(key).repeat(VALUE_BYTES / 5);
    }

    private static Path activeState(LocalNode node) throws IOException {
        Path state = node.settings().dataDir().resolve("state");
        return state.resolve(Files.readString(state.resolve("ACTIVE")).strip());
    }

    private static long lastNumber(Path database) throws RocksDBException {
        return TableFile.allOf(database).stream().mapToLong(TableFile::number).max().orElse(0);
    }

    private static void requireNewTables(Path database, long lastOfRelease) throws RocksDBException {
        List<TableFile> tables = TableFile.allOf(database).stream()
                .filter(table -> table.number() > lastOfRelease)
                .toList();
        System.out.println("New tables in " + database.getFileName() + ": " + tables);
        assertThat(tables).extracting(TableFile::writer).contains(TableFile.Writer.FLUSH, TableFile.Writer.COMPACTION);
    }
}
