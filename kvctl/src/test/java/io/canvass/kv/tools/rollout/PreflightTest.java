package io.canvass.kv.tools.rollout;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.canvass.kv.node.maintenance.backup.Copies;
import io.canvass.kv.node.maintenance.backup.archive.Age;
import io.canvass.kv.node.maintenance.backup.archive.Encrypted;
import io.canvass.kv.store.model.Commands;
import io.canvass.kv.tools.Kvctl;
import io.canvass.kv.tools.cli.ClusterClient;
import io.canvass.kv.tools.cli.Credentials;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.raft.transport.TestAuthority;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Uses one fake server for all nodes. */
@Tag("full")
class PreflightTest {
    private static final String STATUS = "/v1/cluster/status";
    private static final int FLOOR = Commands.FLOOR;

    @TempDir
    private Path folder;

    private final Map<String, String> answers = new ConcurrentHashMap<>();
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private HttpServer server = none();

    private static HttpServer none() {
        try {
            return HttpServer.create();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::respond);
        server.start();
        for (int n = 1; n <= 3; n++) {
            answers.put("/n" + n + "/v1/version", "{\"version\":\"1.3.2\"}");
            answers.put("/n" + n + STATUS, status(n, ""));
        }
        answers.put("/n1/v1/cluster", cluster(0, "true"));
        answers.put("/n2/v1/cluster", cluster(0, "true").replace("\"leads\":true", "\"leads\":false"));
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private void respond(HttpExchange exchange) throws IOException {
        String answer = answers.get(exchange.getRequestURI().getPath());
        byte[] body = (answer == null ? "{}" : answer).getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(answer == null ? 404 : 200, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    private void delayTheMemberList(int seconds) {
        server.createContext("/n2/v1/cluster", exchange -> {
            var _ = ForkJoinPool.commonPool().schedule(() -> {
                respond(exchange);
                return exchange;
            }, seconds, TimeUnit.SECONDS);
        });
    }

    private String url(int node) {
        return "http://127.0.0.1:" + server.getAddress().getPort() + "/n" + node;
    }

    /** What a node says of itself. */
    private static String status(int n, String notReady, String... alarms) {
        List<String> list = Stream.of(alarms)
                .map(code -> "{\"node\":\"n%d\",\"code\":\"%s\",\"detail\":\"Why.\"}".formatted(n, code))
                .toList();
        return """
                {"clusterId":"00000000-0000-0007-0000-000000000007","node":"n%1$d",
                 "members":[{"id":"n%1$d"%2$s}],"alarms":%3$s}
                """.formatted(n, notReady.isEmpty() ? "" : ",\"notReady\":\"" + notReady + "\"", list);
    }

    private String cluster(long lagOfThird, String connected) {
        return "{\"clusterId\":\"00000000-0000-0007-0000-000000000007\",\"source\":{\"id\":\"n1\",\"leads\":true},"
                + "\"leader\":{\"id\":\"n1\",\"url\":\"" + url(1) + "\"},\"epoch\":4,"
                + "\"configuration\":{\"index\":9,\"committed\":true},\"members\":["
                + member(1, "LEADER", 0, "true") + "," + member(2, "FOLLOWER", 3, "true") + ","
                + member(3, "FOLLOWER", lagOfThird, connected) + "]}";
    }

    private String member(int n, String role, long lag, String connected) {
        return "{\"id\":\"n" + n + "\",\"role\":\"" + role + "\",\"voter\":true,\"url\":\"" + url(n) + "\","
                + "\"connected\":" + connected + ",\"lag\":" + lag + "}";
    }

    private int preflight(String... more) {
        String[] args = new String[7 + more.length];
        System.arraycopy(
                new String[] {"preflight", "--url", url(2), "--replicas", "3", "--version", "1.4.0"}, 0, args, 0, 7);
        System.arraycopy(more, 0, args, 7, more.length);
        return Kvctl.run(new PrintWriter(out, true), new PrintWriter(err, true), args);
    }

    @Test
    void aHealthyClusterPassesAndAMissingSnapshotIsOnlyAWarning() {
        assertThat(preflight()).as(out + "" + err).isEqualTo(ExitStatus.DONE);
        assertThat(out.toString()).contains(
                "OK        leader     n1 in epoch 4",
                "OK        replicas   3 planned for 3 members",
                "OK        n2         voter, 3 entries behind",
                "OK        n3         runs 1.3.2",
                "WARNING   snapshot",
                "The rollout may begin.");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "role"    | "role"     | 0 | WARNING   n3         alarm: MIGRATING: Soon.
            "role"    | "notReady" | 1 | FAILED    n3         not in service: Why.
            "role"    | "noLeader" | 1 | FAILED    n3         not in service: Why.
            "id":"n3" | "id":"n4"  | 1 | it is not a member
            MIGRATING | CORRUPT    | 1 | FAILED    n3         alarm: CORRUPT: Soon.
            n3        | n2         | 1 | leads to n2, not n3
            0007      | 0008       | 1 | does not describe this cluster
            """)
    void aMemberIsJudgedByWhatItSaysOfItself(String from, String to, int status, String words) {
        answers.put("/n3" + STATUS, """
                {"clusterId":"00000000-0000-0007-0000-000000000007","node":"n3",
                 "members":[{"id":"n1","notReady":"Other."},{"id":"n3","role":"Why."}],
                 "alarms":[{"node":"n1","code":"STUCK"},{"node":"n3","code":"MIGRATING","detail":"Soon."}]}
                """.replace(from, to));
        assertThat(preflight()).as("%s", out).isEqualTo(status);
        assertThat(out.toString()).contains(words);
    }

    @Test
    void aSlowResponseIsAwaitedUntilTheTimeout() {
        delayTheMemberList(6);

        assertThat(preflight()).as(out + "" + err).isEqualTo(ExitStatus.DONE);
    }

    @Test
    void aShorterTimeoutReplacesTheDefault() {
        delayTheMemberList(25);

        assertThat(preflight("--timeout", "1")).as(out + "" + err).isEqualTo(ExitStatus.UNAVAILABLE);
        assertThat(preflight("--timeout", "0")).isEqualTo(ExitStatus.USAGE);
        assertThat(err.toString()).contains("timed out", "--timeout must be at least 1");
    }

    @Test
    void aVoterThatIsBehindOrNotConnectedFails() {
        answers.put("/n1/v1/cluster", cluster(1200, "true"));
        assertThat(preflight()).isEqualTo(ExitStatus.REFUSED);
        assertThat(out.toString()).contains("FAILED    n3         1200 entries behind", "Do not begin the rollout.");
        answers.put("/n1/v1/cluster", cluster(0, "false"));
        assertThat(preflight()).isEqualTo(ExitStatus.REFUSED);
        assertThat(out.toString()).contains("not connected to the leader");
    }

    @Test
    void anUnreachableMemberOrAnAlarmFails() {
        answers.remove("/n3" + STATUS);
        answers.put("/n2" + STATUS, status(2, "", "DISK_SLOW", "DISK_LOW"));
        assertThat(preflight()).isEqualTo(ExitStatus.REFUSED);
        assertThat(out.toString()).contains(
                "FAILED    n3         missing", "FAILED    n2         alarms: DISK_SLOW: Why. DISK_LOW: Why.");
    }

    /** Sets the highest protocol version of n1, n2 and so on. The other members report none. */
    private void protocols(int... versions) {
        String cluster = cluster(0, "true");
        for (int n = 1; n <= versions.length; n++) {
            String start = "{\"id\":\"n" + n + "\",\"role\"";
            cluster = cluster.replace(start,
                    "{\"peerProtocol\":{\"min\":0,\"max\":" + versions[n - 1] + "}," + start.substring(1));
        }
        answers.put("/n1/v1/cluster", cluster);
    }

    @ParameterizedTest
    @CsvSource({
        "0.1.0-SNAPSHOT, 0, 1.0.0", "0.1.0-SNAPSHOT, 0, 1.0.0-rc.1", "1.0.0, 1, 1.7.0", "2.0.0, 1, 1.0.0",
        "unknown, 0, 1.0.0"
    })
    void releaseNumbersDoNotDecideAnUpgrade(String running, int aboveFloor, String target) {
        int protocol = FLOOR + aboveFloor;
        answers.replaceAll((_, answer) -> answer.replace("1.3.2", running));
        protocols(protocol, protocol, protocol);
        assertThat(run("--url", url(1), "--replicas", "3", "--version", target))
                .as("%s", out).isEqualTo(ExitStatus.DONE);
        assertThat(out.toString()).contains("OK        protocol   the cluster uses version " + protocol + ";");
    }

    @Test
    void anUpgradeThatWillBecomeFinalCausesAWarningWithTheSettingThatKeepsARollback() {
        int newest = Commands.NEWEST_VERSION;
        protocols(newest, newest, newest);
        assertThat(preflight()).isEqualTo(ExitStatus.DONE);
        assertThat(out.toString()).contains("OK        rollback").doesNotContain("final");
        protocols(newest, FLOOR, newest);
        assertThat(preflight()).isEqualTo(ExitStatus.DONE);
        assertThat(out.toString())
                .contains("WARNING   rollback   the upgrade becomes final")
                .contains("set kv.raft.protocol-version=" + FLOOR + " on one");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4, 9, FLOOR - 1})
    void aMemberBelowTheFloorFailsWithTheStepToTake(int version) {
        protocols(FLOOR, version, FLOOR);
        answers.remove("/n2" + STATUS);
        assertThat(preflight()).isEqualTo(ExitStatus.REFUSED);
        assertThat(out.toString().lines().filter(line -> line.startsWith("FAILED"))).singleElement().asString()
                .contains("protocol   n2 uses version " + version + ", but this release supports " + FLOOR + " to")
                .contains("remove kv.raft.protocol-version, and restart that node on its old release");
        assertThat(out.toString()).doesNotContain("rollback");
    }

    @ParameterizedTest
    @CsvSource({
        "1, 0, 1, true", "1, " + FLOOR + ", " + (FLOOR - 1) + ", true", "3, 0, 0, true", "1, 0, " + FLOOR + ", false",
        "3, 0, " + FLOOR + ", false"
    })
    void aCapThatTheMemberListDoesNotShowIsFound(int node, int listed, int own, boolean refused) {
        protocols(node == 1 ? listed : FLOOR, FLOOR, node == 3 ? listed : FLOOR);
        answers.put("/n" + node + "/actuator/info", "{\"protocol\":{\"min\":0,\"max\":" + own + "}}");
        assertThat(preflight()).as("%s", out).isEqualTo(refused ? ExitStatus.REFUSED : ExitStatus.DONE);
        assertThat(out.toString().contains("n" + node + " uses version " + own)).isEqualTo(refused);
    }

    @Test
    void theRecordedVersionOfAMemberThatMissedTheUpgradeIsNoObstacle() {
        protocols(FLOOR + 1, FLOOR + 1, 9);
        assertThat(preflight()).as("%s", out).isEqualTo(ExitStatus.DONE);
        assertThat(out.toString()).contains("OK        protocol   the cluster uses version " + FLOOR + ";");
    }

    @Test
    void aRollbackFailsOnceEveryMemberUsesANewerProtocol() {
        int newer = Commands.NEWEST_VERSION + 1;
        protocols(newer, newer, Commands.NEWEST_VERSION);
        assertThat(preflight()).as("%s", out).isEqualTo(ExitStatus.DONE);
        protocols(newer, newer, newer);
        assertThat(preflight()).isEqualTo(ExitStatus.REFUSED);
        assertThat(out.toString()).contains("FAILED    protocol   the cluster uses version " + newer, "is final");
        protocols(newer, newer);
        assertThat(preflight()).as("n3 has never connected").isEqualTo(ExitStatus.REFUSED);
    }

    @Test
    void aProtocolOrReleaseThatWasNotCheckedCausesAWarning() {
        assertThat(run("--url", url(1), "--replicas", "3")).as("%s", err).isEqualTo(ExitStatus.DONE);
        assertThat(out.toString()).contains("WARNING   protocol   not checked").doesNotContain("WARNING   version");
        assertThat(preflight()).isEqualTo(ExitStatus.DONE);
        assertThat(out.toString()).contains("WARNING   version", "run the kvctl of 1.4.0");
    }

    @Test
    void aMigrationCausesOnlyAWarning() {
        answers.put("/n2" + STATUS, status(2, "", "MIGRATING"));
        assertThat(preflight()).isEqualTo(ExitStatus.DONE);
        assertThat(out.toString()).contains("WARNING   n2         alarm: MIGRATING");
    }

    @Test
    void aCertificateBlocksTheRolloutOnlyAfterItsExpiry() {
        answers.put("/n2" + STATUS, status(2, "", "CERTIFICATE_EXPIRING"));
        assertThat(preflight()).isEqualTo(ExitStatus.DONE);
        assertThat(out.toString()).contains("WARNING   n2         alarm: CERTIFICATE_EXPIRING");
        answers.put("/n2" + STATUS, status(2, "", "CERTIFICATE_EXPIRED"));
        assertThat(preflight()).isEqualTo(ExitStatus.REFUSED);
    }

    @Test
    void failingBackupsDoNotBlockTheRolloutThatFixesThem() {
        answers.put("/n2" + STATUS, status(2, "", "BACKUP_FAILED"));
        assertThat(preflight()).isEqualTo(ExitStatus.DONE);
        assertThat(out.toString()).contains("WARNING   n2         alarm: BACKUP_FAILED");
    }

    @Test
    void aMemberOutOfServiceFailsWithAReason() {
        answers.put("/n3" + STATUS, status(3, "Not yet."));
        assertThat(preflight()).isEqualTo(ExitStatus.REFUSED);
        assertThat(out.toString()).contains("FAILED    n3         not in service: Not yet.");
        answers.put("/n3" + STATUS, "{\"detail\":\"The node starts.\"}");
        assertThat(preflight()).isEqualTo(ExitStatus.REFUSED);
        assertThat(out.toString()).contains("does not describe this cluster: The node starts.");
    }

    @Test
    void aUrlThatLeadsToAnotherNodeFails() {
        answers.put("/n3" + STATUS, status(2, ""));
        assertThat(preflight()).isEqualTo(ExitStatus.REFUSED);
        assertThat(out.toString()).contains("FAILED    n3         its URL " + url(3) + " leads to n2, not n3")
                .doesNotContain("n3         runs");
    }

    @Test
    void anUnreachableLeaderFails() {
        answers.remove("/n1/v1/cluster");
        assertThat(preflight()).isEqualTo(ExitStatus.REFUSED);
        assertThat(out.toString()).contains("FAILED    leader     " + url(1) + "/v1/cluster answered with status 404",
                "Do not begin the rollout.");
    }

    @Test
    void aMembershipChangeInProgressFails() {
        answers.put("/n1/v1/cluster", cluster(0, "true").replace("\"committed\":true", "\"committed\":false"));
        assertThat(preflight()).isEqualTo(ExitStatus.REFUSED);
        assertThat(out.toString()).contains("FAILED    leader     n1; a membership change is in progress");
    }

    @Test
    void snapshotProblemsAreOnlyWarnings() throws Exception {
        Path file = Files.write(folder.resolve("snapshot"), Copies.snapshot(folder, 2));
        assertThat(snapshot(file, "87600")).startsWith("OK        snapshot   made " + Copies.NOW);
        assertThat(snapshot(file, "24")).matches("WARNING   snapshot   \\d+ hours old; the limit is 24 hours");
        assertThat(snapshot(folder.resolve("none"), "24")).isEqualTo("WARNING   snapshot   there is no file " + folder.resolve("none"));
        assertThat(snapshot(Files.write(folder.resolve("cut"), Copies.announcing(10)), "87600"))
                .matches("WARNING   snapshot   the file is invalid: it is \\d+ bytes long, but its header declares \\d+");
        assertThat(snapshot(Files.writeString(folder.resolve("text"), "text"), "24"))
                .startsWith("WARNING   snapshot   the file is invalid: it is not a Canvass snapshot");
        answers.replaceAll((_, answer) -> answer.replace("-000000000007", "-000000000008"));
        assertThat(snapshot(file, "87600"))
                .isEqualTo("WARNING   snapshot   it belongs to a different cluster, " + Copies.CLUSTER);
    }

    @Test
    void theLastScheduledBackupCounts() throws IOException {
        String rest = "," + status(1, "").substring(1);
        answers.put("/n1" + STATUS, "{\"backup\":{\"destination\":\"s3://backups\"}" + rest);
        assertThat(snapshot(folder, "24")).startsWith("WARNING").contains("no good backup in s3://backups");
        String name = "canvass-20260102T030405Z-r2-000000000007-n1.snapshot.age";
        answers.put("/n1" + STATUS, "{\"backup\":{\"destination\":\"s3://backups\",\"last\":{\"name\":\"" + name
                + "\",\"time\":\"2026-01-02T03:04:05Z\"}}" + rest);
        Path encrypted = Files.write(folder.resolve(name), Encrypted.of(new byte[1], Age.newKey()));
        for (Path source : List.of(Path.of("s3://backups"), folder, encrypted)) {
            assertThat(snapshot(source, "87600")).startsWith("OK        snapshot   made 2026-01-02T03:04:05Z");
            assertThat(snapshot(source, "24")).contains("hours old");
        }
        assertThat(snapshot(Files.copy(encrypted, folder.resolve(name.replace("07-", "08-"))), "87600"))
                .contains("different cluster");
        assertThat(snapshot(Files.copy(encrypted, folder.resolve("my.age")), "87600")).contains("age is unknown");

        answers.put("/n2" + STATUS, status(2, "", "STARTED_EMPTY"));
        assertThat(preflight("--max-snapshot-age", "87600")).isEqualTo(ExitStatus.DONE);
        assertThat(out.toString())
                .contains("the scheduled backup " + name, "WARNING   n2         alarm: STARTED_EMPTY");
    }

    @ParameterizedTest
    @CsvSource({"3,2,0,true", "5,3,0,true", "5,3,1,false", "2,2,0,false"})
    void aBrokenLinkRefusesOnlyARolloutThatNeedsIt(int voters, int needed, int tolerance, boolean refused) {
        answers.put("/n1" + STATUS, status(1, "", "LINK_BROKEN"));
        answers.put("/n1/v1/cluster", """
                {"failureTolerance":%d,"quorum":{"voters":%d,"reachable":%d,"needed":%d},
                """.formatted(tolerance, voters, voters, needed) + cluster(0, "true").substring(1));

        assertThat(preflight()).isEqualTo(refused ? ExitStatus.REFUSED : ExitStatus.DONE);
        assertThat(out.toString()).contains("WARNING   n1         alarm: LINK_BROKEN");
    }

    private String snapshot(Path file, String hours) {
        out.getBuffer().setLength(0);
        assertThat(preflight("--snapshot", file.toString(), "--max-snapshot-age", hours)).isEqualTo(ExitStatus.DONE);
        return out.toString().lines().filter(line -> line.contains(" snapshot ")).findFirst().orElseThrow();
    }

    /** Every member reports these facts. An empty peer port stands for a hidden actuator. */
    private void peers(String host, int protocol, boolean tls, boolean authentication, String peerPort) {
        String more = "\"address\":\"" + host + ":9080\",\"peerProtocol\":{\"max\":" + protocol + "},\"voter\"";
        answers.replaceAll((_, answer) -> answer.replace("\"voter\"", more));
        for (int n = 1; n <= 3; n++) {
            answers.put("/n" + n + "/v1/certificates", tls ? "{\"peer\":{}}" : "{}");
            answers.put("/n" + n + "/v1/auth/whoami", "{\"authentication\":" + authentication + "}");
            if (!peerPort.isEmpty()) {
                answers.put("/n" + n + "/actuator/health/cluster/security",
                        "{\"details\":{\"peerPort\":\"" + peerPort + "\"}}");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"127.0.0.1, closed", "kv.example.net, closed", "[::1], ''"})
    void membersWithAuthenticationThatTrustLoopbackFailTheCheck(String host, String peerPort) {
        peers(host, 15, false, true, peerPort);
        assertThat(preflight()).isEqualTo(ExitStatus.REFUSED);
        assertThat(out.toString()).containsPattern("FAILED +peers .* off on n1, n2, n3")
                .contains("kv.peer.tls.mode=accept, then dial, then require", "kv.peer.insecure=true");
        assertThat(preflight("--insecure-peers")).isEqualTo(ExitStatus.DONE);
    }

    @Test
    void aClientCertificateCountsAsAuthentication() throws IOException {
        peers("127.0.0.1", 15, false, false, "closed");
        TestAuthority.Issued own = new TestAuthority("clients").issue("admin");
        assertThat(preflight("--cert=" + Files.writeString(folder.resolve("a.crt"), own.certificatePem()),
                "--key=" + Files.writeString(folder.resolve("a.key"), own.keyPem()))).isEqualTo(ExitStatus.REFUSED);
        assertThat(out.toString()).containsPattern("FAILED +peers ");
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1, 15, true, true, closed", "127.0.0.1, 15, false, false, closed", "127.0.0.1, 15, false, true, open",
        "kv.example.net, 15, false, true, open", "kv.example.net, 15, false, true, ''", "127.0.0.1, 16, false, true, ''"
    })
    void membersThatWillStartPass(String host, int protocol, boolean tls, boolean authentication, String peerPort) {
        peers(host, protocol, tls, authentication, peerPort);
        preflight();
        assertThat(out.toString()).contains("OK        n3         runs").doesNotContain(" peers ");
    }

    @Test
    void aSingleNodeWithAuthenticationPasses() {
        answers.put("/n1/v1/cluster", cluster(0, "true").replaceFirst(",\\{\"id\":\"n2\".*]", "]"));
        peers("127.0.0.1", 15, false, true, "closed");
        assertThat(preflight()).as("%s", out).isEqualTo(ExitStatus.DONE);
    }

    @Test
    void aSnapshotDatedInTheFutureHasNoAge() throws Exception {
        Path file = Files.write(folder.resolve("snapshot"), Copies.snapshot(folder, 2));
        Clock behind = Clock.fixed(Copies.NOW.minus(Duration.ofHours(1)), ZoneOffset.UTC);
        Preflight.Limits limits = new Preflight.Limits(3, "", 1000, file, Duration.ofHours(24));
        try (ClusterClient nodes =
                new ClusterClient(URI.create(url(0)), Duration.ofSeconds(5), new Credentials(Optional.empty(), Optional.empty()))) {
            Preflight preflight = new Preflight(nodes, limits, Map::of, behind);
            assertThat(preflight.check(preflight.members(URI.create(url(1)))).getLast())
                    .satisfies(check -> assertThat(check.verdict()).isEqualTo(Preflight.Verdict.WARNING))
                    .satisfies(check -> assertThat(check.detail()).contains("in the future"));
        }
    }

    @Test
    void tooFewReplicasOrAMissingLeaderFails() {
        assertThat(preflight("--max-lag", "0")).as("n2 is 3 behind").isEqualTo(ExitStatus.REFUSED);
        answers.put("/n2/v1/cluster", "{\"clusterId\":\"x\",\"leader\":null,\"members\":[{},{},{},{}]}");
        assertThat(preflight()).isEqualTo(ExitStatus.REFUSED);
        assertThat(out.toString()).contains("FAILED    leader     none is known", "FAILED    replicas   3 planned for 4"
                + " members");
    }

    /**
     * A StatefulSet deletes the pods with the highest ordinals. Here the members are n-2, n-3 and n-14, so three replicas would
     * keep only the pod of n-2.
     */
    @Test
    void deletingAMembersPodFailsEvenIfTheReplicaCountMatches() {
        answers.replaceAll((_, answer) -> answer.replaceAll("(\"id\"|\"node\"):\"n1\"", "$1:\"n-2\"")
                .replaceAll("(\"id\"|\"node\"):\"n2\"", "$1:\"n-3\"")
                .replaceAll("(\"id\"|\"node\"):\"n3\"", "$1:\"n-14\""));
        assertThat(preflight()).as("nodes outside Kubernetes: " + out).isEqualTo(ExitStatus.DONE);
        assertThat(preflight("--pods", "other")).as("others' pods").isEqualTo(ExitStatus.DONE);
        assertThat(preflight("--pods", "n")).isEqualTo(ExitStatus.REFUSED);
        assertThat(out.toString()).contains("FAILED    replicas   3 planned for 3 members; a pod that would be deleted"
                + " is still a member. First run: kvctl member demote n-14, then kvctl member demote n-3");
    }

    /** cert-manager creates the certificate during the upgrade, after the preflight has run. */
    @Test
    void theRolloutThatEnablesTlsIsCheckedOverHttp() throws IOException {
        Path ca = folder.resolve("ca.crt");
        String[] tls = {
            "--url", "https://127.0.0.1:1", "--url-before-tls", url(2), "--ca", ca.toString(), "--replicas", "3", "--version", "1.4.0"
        };
        assertThat(run(tls)).as("%s", err).isEqualTo(ExitStatus.DONE);
        Files.writeString(ca, new TestAuthority("nodes").pem());
        assertThat(run(tls)).as("with a CA file, no plaintext request is sent").isEqualTo(ExitStatus.UNAVAILABLE);
        assertThat(err.toString()).contains("https://127.0.0.1:1");
    }

    @Test
    void anUnreachableClusterHasItsOwnExitStatus() {
        answers.remove("/n2/v1/cluster");
        assertThat(preflight()).isEqualTo(ExitStatus.UNAVAILABLE);
        assertThat(err.toString()).contains("answered with status 404");
        answers.put("/n2/v1/cluster", "{\"detail\":\"The node starts\"}");
        assertThat(preflight()).isEqualTo(ExitStatus.UNAVAILABLE);
        assertThat(err.toString()).contains("did not return the member list: The node starts. Try another node.");
        assertThat(run("--url", "http://127.0.0.1:1", "--replicas", "3", "--version", "1.4.0")).isEqualTo(ExitStatus.UNAVAILABLE);
        assertThat(err.toString()).contains("connection refused").doesNotContain("Exception");
        assertThat(out.toString()).isEmpty();
    }

    @Test
    void invalidOptionsAreUsageErrors() {
        assertThat(run("--url", url(1), "--replicas", "3", "--version", "new")).isEqualTo(ExitStatus.USAGE);
        assertThat(run("--url", "localhost:8080", "--replicas", "3", "--version", "1.4.0")).isEqualTo(ExitStatus.USAGE);
        assertThat(run("--url", url(1), "--replicas", "0", "--version", "1.4.0")).isEqualTo(ExitStatus.USAGE);
        assertThat(preflight("--max-snapshot-age", "9999999999999999")).isEqualTo(ExitStatus.USAGE);
        assertThat(err.toString()).contains("is not the URL of a node", "--max-snapshot-age must be from 1 to 87600").doesNotContain("Exception");
        assertThat(out.toString()).isEmpty();
    }

    private int run(String... args) {
        String[] words = new String[args.length + 1];
        words[0] = "preflight";
        System.arraycopy(args, 0, words, 1, args.length);
        return Kvctl.run(new PrintWriter(out, true), new PrintWriter(err, true), words);
    }
}
