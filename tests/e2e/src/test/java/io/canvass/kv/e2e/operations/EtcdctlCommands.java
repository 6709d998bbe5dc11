package io.canvass.kv.e2e.operations;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import io.canvass.kv.Shell;
import io.canvass.kv.e2e.harness.Access;
import io.canvass.kv.e2e.harness.EtcdConnection;
import io.canvass.kv.e2e.harness.Http;
import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.e2e.harness.SharedCluster;
import io.canvass.kv.node.support.etcd.RealEtcd;
import io.canvass.proto.etcd.LockGrpc;
import io.canvass.proto.etcd.LockRequest;
import io.canvass.proto.etcd.LockResponse;
import io.canvass.proto.etcd.UnlockRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Runs the installed etcdctl against a follower. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("gate")
@ExtendWith(SharedCluster.class)
public class EtcdctlCommands {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private final LocalCluster cluster;
    private final LocalNode follower;
    private final List<Process> processes = new ArrayList<>();

    @TempDir
    private Path folder;

    EtcdctlCommands(LocalCluster cluster) {
        this.cluster = cluster;
        follower = cluster.others(cluster.awaitLeader()).findFirst().orElseThrow();
    }

    @AfterEach
    void endProcesses() {
        processes.forEach(Process::destroyForcibly);
    }

    @Test
    void keysAreWrittenReadDeletedAndCompacted() {
        assertThat(run("put", "app/a", "one")).containsExactly("OK");
        long first = json("get", "app/a").requiredAt("/kvs/0/mod_revision").asLong();
        assertThat(run("put", "app/a", "two", "--prev-kv")).containsExactly("OK", "app/a", "one");
        try (Http http = new Http(LIMIT)) {
            assertThat(http.get(follower.url() + "/v1/kv/app/a").body()).isEqualTo("two");
            assertThat(http.put(follower.url() + "/v1/kv/app/b", "by curl").isSuccess()).isTrue();
        }

        assertThat(run("get", "app/", "--prefix")).containsExactly("app/a", "two", "app/b", "by curl");
        assertThat(run("get", "", "--from-key", "--sort-by=MODIFY", "--order=DESCEND", "--limit=1", "--print-value-only"))
                .containsExactly("by curl");
        assertThat(run("get", "app/a", "--rev=" + first, "--consistency=s")).containsExactly("app/a", "one");

        assertThat(run("compaction", Long.toString(first + 1))).containsExactly("compacted revision " + (first + 1));
        assertThat(failure("get", "app/a", "--rev=" + first)).contains("Error: etcdserver: mvcc: required revision has been compacted");
        assertThat(run("del", "app/", "--prefix", "--prev-kv")).containsExactly("2", "app/a", "two", "app/b", "by curl");
    }

    @Test
    void aTransactionRunsOneOfItsBranches() throws IOException {
        run("put", "txn/a", "1");
        String txn = """
                value("txn/a") = "1"

                put txn/a 2
                get txn/ --prefix

                del txn/a

                """;
        assertThat(withInput(txn, "txn")).containsExactly("SUCCESS", "OK", "txn/a", "2");
        assertThat(withInput(txn, "txn")).containsExactly("FAILURE", "1");
    }

    @Test
    void aWatchShowsPastAndNewChanges() throws IOException {
        long revision = json("put", "watched/a", "1").requiredAt("/header/revision").asLong();
        BufferedReader watch = output(start("watch", "watched/", "--prefix", "--prev-kv", "--rev=" + revision));
        assertThat(lines(watch, 3)).containsExactly("PUT", "watched/a", "1");
        run("del", "watched/a");
        assertThat(lines(watch, 5)).containsExactly("DELETE", "watched/a", "1", "watched/a", "");
    }

    @Test
    void aLeaseIsGrantedRenewedAndRevoked() {
        String granted = run("lease", "grant", "600").getFirst();
        assertThat(granted).matches("lease \\p{XDigit}{16} granted with TTL\\(600s\\)");
        String id = granted.split(" ", -1)[1];
        run("put", "leased", "v", "--lease=" + id);

        assertThat(run("lease", "keep-alive", "--once", id)).containsExactly("lease " + id + " keepalived with TTL(600)");
        assertThat(run("lease", "timetolive", id, "--keys").getFirst())
                .matches("lease " + id + " granted with TTL\\(600s\\), remaining\\(\\d{3}s\\), attached keys\\(\\[leased]\\)");
        assertThat(run("lease", "list")).containsExactly("found 1 leases", id);
        assertThat(run("lease", "revoke", id)).containsExactly("lease " + id + " revoked");
        assertThat(run("get", "leased")).isEmpty();
        assertThat(run("lease", "timetolive", id)).containsExactly("lease " + id + " already expired");
    }

    @Test
    void aLockPassesToTheNextProcess() throws IOException {
        Process holder = start("lock", "job", "--ttl=600");
        assertThat(output(holder).readLine()).startsWith("job/");
        Process waiter = start("lock", "job", "--ttl=600", "echo", "my turn");
        awaitKeys("job/", 2);
        assertThat(waiter.getInputStream().available()).as("output of the waiter").isZero();

        holder.toHandle().destroy();
        assertThat(output(waiter).readLine()).isEqualTo("my turn");
        awaitKeys("job/", 0);
    }

    @Test
    void etcdctlAndTheLockServiceExcludeEachOther() throws Exception {
        try (EtcdConnection connection = new EtcdConnection(cluster.awaitLeader(), Access.OPEN)) {
            LockGrpc.LockFutureStub locks = LockGrpc.newFutureStub(connection.channel());
            long lease = Long.parseLong(run("lease", "grant", "600").getFirst().split(" ", -1)[1], 16);
            LockRequest request = LockRequest.newBuilder().setName(ByteString.copyFromUtf8("both")).setLease(lease).build();
            ByteString key = locks.lock(request).get().getKey();
            Process etcdctl = start("lock", "both", "--ttl=600");
            awaitKeys("both/", 2);
            assertThat(etcdctl.getInputStream().available()).as("output of the waiter").isZero();

            locks.unlock(UnlockRequest.newBuilder().setKey(key).build()).get();
            assertThat(output(etcdctl).readLine()).startsWith("both/");
            Future<LockResponse> again = locks.lock(request);
            awaitKeys("both/", 2);
            assertThat(again).isNotDone();
            etcdctl.toHandle().destroy();
            assertThat(again.get().getKey()).isEqualTo(key);
        }
    }

    @Test
    void anElectionPassesToTheNextCandidate() throws IOException {
        Process first = start("elect", "chief", "first");
        assertThat(lines(output(first), 2)).endsWith("first");
        BufferedReader observer = output(start("elect", "--listen", "chief"));
        assertThat(lines(observer, 2)).endsWith("first");
        Process second = start("elect", "chief", "second");
        awaitKeys("chief/", 2);

        first.toHandle().destroy();
        assertThat(lines(output(second), 2)).endsWith("second");
        assertThat(lines(observer, 2)).endsWith("second");
    }

    @Test
    void theClusterIsListedCheckedAndGetsAnotherLeader() {
        // A node announces its URL some time after its start.
        await().atMost(LIMIT).untilAsserted(() -> assertThat(json("member", "list").required("members").valueStream()
                        .map(member -> member.path("name").asString() + " " + member.at("/clientURLs/0").asString("")))
                .containsExactlyInAnyOrderElementsOf(cluster.nodes().stream().map(node -> node + " " + url(node)).toList()));
        Shell.Result health = result(List.of(follower), "endpoint", "health", "--cluster");
        assertThat((health.out() + health.err()).lines().filter(line -> line.contains("is healthy"))).as("%s", health).hasSize(3);
        assertThat(run("alarm", "list")).isEmpty();
        assertThat(leaders()).singleElement().asString().startsWith(url(cluster.awaitLeader()) + ",").contains(", 3.6.0, ");

        String id = run("endpoint", "status").getFirst().split(", ", -1)[1];
        Shell.Result moved = result(cluster.nodes(), "move-leader", id);
        assertThat(moved.out()).as("%s", moved).startsWith("Leadership transferred from ").endsWith(" to " + id + "\n");
        assertThat(cluster.awaitLeader()).isSameAs(follower);
        assertThat(leaders()).singleElement().asString().startsWith(url(follower) + ",");
    }

    @Test
    void aFollowersSnapshotHasTheNewestWrite() {
        long revision = json("put", "saved", "1").path("header").path("revision").asLong();
        run("snapshot", "save", "backup.db");

        String status = RealEtcd.snapshot("status", folder.resolve("backup.db").toString(), "-w=json");
        assertThat(JsonMapper.shared().readTree(status).path("revision").asLong()).isGreaterThanOrEqualTo(revision).isPositive();
    }

    /** The fifth column of the status says whether the member leads. */
    private List<String> leaders() {
        return run("endpoint", "status", "--cluster").stream().filter(line -> line.split(", ", -1)[4].equals("true")).toList();
    }

    private void awaitKeys(String prefix, int count) {
        await().atMost(LIMIT).until(() -> run("get", prefix, "--prefix", "--keys-only").size() == count);
    }

    /** Returns the lines that are not empty. */
    private List<String> run(String... arguments) {
        Shell.Result result = result(List.of(follower), arguments);
        assertThat(result.exitValue()).as("%s", result).isZero();
        return result.out().lines().filter(line -> !line.isEmpty()).toList();
    }

    private JsonNode json(String... arguments) {
        return JsonMapper.shared().readTree(run(Stream.concat(Stream.of(arguments), Stream.of("-w=json")).toArray(String[]::new)).getFirst());
    }

    private String failure(String... arguments) {
        Shell.Result result = result(List.of(follower), arguments);
        assertThat(result.exitValue()).as("%s", result).isNotZero();
        return result.err();
    }

    private Shell.Result result(List<LocalNode> endpoints, String... arguments) {
        return Shell.run(folder, LIMIT.multipliedBy(2), command(endpoints, arguments));
    }

    private List<String> withInput(String input, String... arguments) throws IOException {
        Path file = Files.writeString(folder.resolve("input"), input);
        return output(start(ProcessBuilder.Redirect.from(file.toFile()), arguments)).lines().filter(line -> !line.isEmpty()).toList();
    }

    private Process start(String... arguments) throws IOException {
        return start(ProcessBuilder.Redirect.PIPE, arguments);
    }

    private Process start(ProcessBuilder.Redirect input, String... arguments) throws IOException {
        processes.add(new ProcessBuilder(command(List.of(follower), arguments)).redirectInput(input).redirectErrorStream(true).start());
        return processes.getLast();
    }

    private static List<String> command(List<LocalNode> endpoints, String... arguments) {
        Stream<String> options = Stream.of(
                RealEtcd.program("etcdctl").toString(),
                endpoints.stream().map(EtcdctlCommands::url).collect(Collectors.joining(",", "--endpoints=", "")),
                "--dial-timeout=" + LIMIT.toSeconds() + "s",
                "--command-timeout=" + LIMIT.toSeconds() + "s");
        return Stream.concat(options, Stream.of(arguments)).toList();
    }

    private static String url(LocalNode node) {
        return "http://127.0.0.1:" + node.etcdPort();
    }

    private static BufferedReader output(Process process) {
        return process.inputReader(StandardCharsets.UTF_8);
    }

    private static List<String> lines(BufferedReader output, int count) {
        return output.lines().limit(count).toList();
    }
}
