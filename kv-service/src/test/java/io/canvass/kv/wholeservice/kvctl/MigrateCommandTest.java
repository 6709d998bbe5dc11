package io.canvass.kv.wholeservice.kvctl;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import io.canvass.kv.api.ApiTest;
import io.canvass.kv.api.Wire;
import io.canvass.kv.etcd.EtcdNode;
import io.canvass.kv.etcd.auth.Script;
import io.canvass.kv.node.replication.LeaseLimit;
import io.canvass.kv.node.replication.ReplicationException;
import io.canvass.kv.node.support.etcd.RealEtcd;
import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.MigrationSteps;
import io.canvass.kv.store.model.AuthState;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.RangeQuery;
import io.canvass.kv.store.model.Right;
import io.canvass.kv.store.model.Role;
import io.canvass.kv.tools.Kvctl;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Retries;
import io.canvass.kv.tools.migrate.EtcdData;
import io.canvass.proto.etcd.KeyValue;
import io.canvass.proto.etcd.MaintenanceGrpc;
import io.canvass.proto.etcd.SnapshotRequest;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.LeaseInfo;
import io.canvass.proto.kv.v1.MigrationState;
import io.canvass.proto.kv.v1.MigrationStep;
import io.canvass.proto.kv.v1.RaiseRevision;
import io.canvass.proto.kv.v1.Result;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.transport.Ports;
import io.canvass.raft.transport.TestAuthority;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Migrates a real etcd into a node without a cluster, whose hooks inject failures at exact steps. */
@Tag("full")
class MigrateCommandTest extends ApiTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final String AT_ONCE = "--quiet-period=0s";

    private static RealEtcd etcd;
    private static EtcdData source;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @BeforeAll
    static void begin() {
        // The small limit makes etcd split a large revision.
        etcd = RealEtcd.start("--max-request-bytes=200000", "--heartbeat-interval=10", "--election-timeout=100");
        source = new EtcdData(etcd.channel());
    }

    @AfterAll
    static void end() {
        if (etcd != null) {
            etcd.close();
        }
    }

    @BeforeEach
    void emptySource() {
        source.clear();
    }

    private int kvctl(String... arguments) {
        return run(Stream.concat(Stream.of(arguments), Stream.of("--url=http://127.0.0.1:" + server.port())).toArray(String[]::new));
    }

    private int run(String... arguments) {
        return Kvctl.run(new PrintWriter(out, true), new PrintWriter(err, true),
                Stream.concat(Stream.of("migrate-etcd"), Stream.of(arguments)).toArray(String[]::new));
    }

    private int copy() {
        return kvctl("copy", "--etcd=" + etcd.url());
    }

    private int finish() {
        return kvctl("finish", "--etcd=" + etcd.url(), AT_ONCE);
    }

    private void assertExit(int actual, int expected, String... said) {
        assertThat(actual).as("%s%s", out, err).isEqualTo(expected);
        Stream.of(said).forEach(text -> assertThat(out + err.toString()).contains(text));
        assertThat(err.toString()).doesNotContain("\tat ");
    }

    /** Runs the action once, after the first matching step has been applied. If it throws, the tool gets no result. */
    private void after(Predicate<MigrationStep> which, Runnable action) {
        AtomicBoolean done = new AtomicBoolean();
        store.answerWritesBy(() -> {
            Command command = store.commands().getLast();
            Result result = store.apply(command);
            if (which.test(command.getMigration()) && !done.getAndSet(true)) {
                action.run();
            }
            return CompletableFuture.completedFuture(result);
        });
    }

    /** Stops the tool for good, as a kill would. */
    private void killAfter(Predicate<MigrationStep> which) {
        after(which, () -> {
            throw new ReplicationException(ReplicationException.Reason.UNSUPPORTED, "Killed.");
        });
    }

    private MigrationState state() {
        return store.migration(KvQueries.Migrated.NOTHING, Bytes.EMPTY).getState();
    }

    private List<KeyValue> copiedAt(long revision) {
        return store.range(RangeQuery.of(KeySpan.ALL, 100_000, 1 << 30).at(revision)).items().stream()
                .map(entry -> KeyValue.newBuilder()
                        .setKey(ByteString.copyFrom(entry.key().array()))
                        .setValue(ByteString.copyFrom(entry.value().array()))
                        .setCreateRevision(entry.createRevision())
                        .setModRevision(entry.modRevision())
                        .setVersion(entry.version())
                        .setLease(entry.lease())
                        .build())
                .toList();
    }

    private void assertMigrated() {
        long revision = source.revision();
        assertThat(store.revision()).isEqualTo(revision);
        assertThat(copiedAt(revision)).isEqualTo(source.keysAt(revision));
        Map<Long, Long> ttls = store.leases(0, 100_000).leases().stream()
                .collect(Collectors.toMap(LeaseInfo::getId, lease -> lease.getTtlMillis() / 1000));
        assertThat(ttls).isEqualTo(source.ttls());
    }

    @Test
    void followsABusyEtcdThroughItsRestartAndKeepsEveryRevision() {
        Random random = new Random(1);
        List<Long> held = new ArrayList<>(List.of(source.grant(-5, 900)));
        source.fill("k/", 300, 10);
        source.grant(77, 800);
        CompletableFuture<Integer> following = CompletableFuture.supplyAsync(
                () -> kvctl("copy", "--follow", "--etcd=127.0.0.1:" + Ports.next() + "," + etcd.url()), Thread.ofVirtual()::start);
        for (int i = 0; i < 100 || state().getRevision() < state().getCopyRevision() + 20; i++) {
            assertThat(following).as("%s", err).isNotDone();
            source.writeAtRandom(random, held);
            Retries.sleep(Duration.ofMillis(2));
        }
        etcd.restart();
        for (int i = 0; i < 50; i++) {
            source.writeAtRandom(random, held);
        }
        await().atMost(LIMIT).until(() -> state().getRevision() == source.revision());
        assertProblem(http.get("/v1/kv/k/1"), 409, "migrating");
        assertProblem(http.put("/v1/kv/k/1", "x"), 409, "migrating");
        assertExit(kvctl("status", "--json"), ExitStatus.DONE, "\"phase\":\"following\"");

        assertExit(finish(), ExitStatus.DONE, "is finished");

        assertThat(following).succeedsWithin(LIMIT).isEqualTo(ExitStatus.DONE);
        assertMigrated();
        for (long revision = state().getCopyRevision(); revision < store.revision(); revision += 3) {
            assertThat(copiedAt(revision)).isEqualTo(source.keysAt(revision));
        }
        assertExit(finish(), ExitStatus.DONE);
        assertExit(copy(), ExitStatus.REFUSED, "needs an empty cluster");
        assertExit(kvctl("abandon"), ExitStatus.REFUSED, "cannot be abandoned");
    }

    @Test
    void resumesInTheMiddleOfTheCopyAndOfARevision() {
        source.fill("k/" + "x".repeat(900), 1500, 10);
        killAfter(MigrationStep::hasLoad);
        assertExit(copy(), ExitStatus.REFUSED);
        assertThat(state().getKeys()).isBetween(1L, 1499L);
        assertExit(copy(), ExitStatus.DONE, "Resuming with", "with 1500 keys");

        source.deletePrefix("k/");
        source.put("last", "1", 0);
        killAfter(MigrationStep::hasFollow);
        assertExit(copy(), ExitStatus.REFUSED);
        assertThat(state().getOpenEvents()).isBetween(1L, 1499L);

        assertExit(finish(), ExitStatus.DONE);
        assertMigrated();
        assertThat(store.changes(KvQueries.FeedPosition.at(store.revision() - 1), 5000, 1 << 30, KvQueries.Previous.WITHOUT).revisions())
                .extracting(revision -> revision.changes().size())
                .containsExactly(1500, 1);
    }

    @Test
    void repeatsStepsWhoseOutcomeIsUnknown() {
        source.put("a", "1", source.grant(0, 600));
        AtomicInteger writes = new AtomicInteger();
        store.answerWritesBy(() -> {
            Result result = store.apply(store.commands().getLast());
            return writes.incrementAndGet() % 2 == 0
                    ? CompletableFuture.completedFuture(result)
                    : CompletableFuture.failedFuture(new ReplicationException(ReplicationException.Reason.OUTCOME_UNKNOWN, "Lost."));
        });

        assertExit(finish(), ExitStatus.DONE, "Trying again");
        assertMigrated();
    }

    @Test
    void startsAgainWhenEtcdCompactsTheCopyOrTheNextEvents() {
        source.fill("k/", 100, 10);
        after(MigrationStep::hasLoad, () -> {
            source.deletePrefix("k/1");
            source.compact();
        });
        assertExit(copy(), ExitStatus.DONE, "the copy starts again");
        long first = state().getCopyRevision();
        source.deletePrefix("k/2");
        source.compact();

        assertExit(finish(), ExitStatus.DONE);
        assertThat(state().getCopyRevision()).isGreaterThan(first);
        assertMigrated();
    }

    @Test
    void givesUpIfEtcdAlwaysCompactsFirst() {
        store.answerWritesBy(() -> {
            source.compact();
            return CompletableFuture.completedFuture(store.apply(store.commands().getLast()));
        });

        assertExit(copy(), ExitStatus.REFUSED, "Make it keep more history");
    }

    @Test
    void refusesToFinishWhileEtcdIsWrittenButAcceptsEndingLeases() {
        long ending = source.grant(0, 600);
        source.put("leased", "1", ending);
        source.put("kept", "1", source.grant(0, 600));
        Map<String, Runnable> writes = Map.of(
                "the key 'a\\n' was put", () -> source.put("a\n", "1", 0),
                "the key 'kept' was deleted", () -> source.deletePrefix("kept"),
                "the lease 2a was granted", () -> source.grant(42, 600));
        writes.forEach((said, write) -> {
            source.grant(0, 700);
            after(MigrationStep::hasLeases, write);
            assertExit(finish(), ExitStatus.REFUSED, "still being written: " + said);
        });
        source.grant(0, 700);
        after(MigrationStep::hasLeases, () -> source.revoke(ending));

        assertExit(finish(), ExitStatus.DONE);
        assertMigrated();
    }

    @Test
    void refusesToFinishWhileAHolderOnlyRenewsItsLease() throws Exception {
        source.put("idle", "1", source.grant(0, 3600));
        source.put("lock/holder", "", source.grant(0x2a, 100));
        Wire gateway = new Wire(etcd.port());
        CompletableFuture<Integer> finishing = CompletableFuture.supplyAsync(this::finish, Thread.ofVirtual()::start);
        await().atMost(LIMIT.multipliedBy(2)).until(() -> {
            assertThat(gateway.json("/v3/lease/keepalive", "{\"ID\":42}").status()).isEqualTo(200);
            return finishing.isDone();
        });

        assertExit(finishing.get(), ExitStatus.REFUSED, "etcd is still in use", "lease 2a, TTL 100 s, first key 'lock/holder'");
        assertThat(err.toString()).doesNotContain("'idle'");
        assertProblem(http.get("/v1/kv/idle"), 409, "migrating");
    }

    @Test
    void waitsForAStoppedHolderAndNamesTheLeasesThatItCannotJudge() {
        source.put("long", "1", source.grant(0, 3600));
        source.put("short", "1", source.grant(0, 8));

        assertExit(finish(), ExitStatus.DONE, "--lease-wait", "TTL 3600 s, first key 'long'");
        assertThat(err.toString()).doesNotContain("'short'");
    }

    @Test
    void aDryRunListsEveryObstacleAndChangesNothing() {
        source.fill("k/", 100, 10);
        source.put("leased", "1", source.grant(0, 600));
        assertExit(kvctl("copy", "--dry-run", "--etcd=" + etcd.url()), ExitStatus.DONE, "Checked 101 keys", "1 leases. Obstacles: 0.");

        List.of("a", "z".repeat(32769)).forEach(key -> source.put(key, "v".repeat(65537), 0));
        http.put("/v1/kv/used", "1");
        store.apply(Command.newBuilder().setRaiseRevision(RaiseRevision.newBuilder().setBy(1_000_000)).build());
        int commands = store.commands().size();
        long revision = source.revision();

        assertExit(kvctl("copy", "--dry-run", "--etcd=" + etcd.url()), ExitStatus.REFUSED, "must be empty, but has 1 keys",
                "is not below etcd's", "The value of 'a'", "The value of 'zzz", "zzz...' has 32769 bytes", "Obstacles: 5.");
        assertThat(store.commands()).hasSize(commands);
        assertThat(source.revision()).isEqualTo(revision);
    }

    @Test
    void leasesThatExceedTheBudgetAreAnObstacleAndStopTheCopy() {
        List.of("a", "b").forEach(key -> source.put(key, "1", source.grant(0, 600)));
        LeaseLimit limit = server.bean(LeaseLimit.class);
        limit.announced(new LeaseLimit.Budget("kv-3", 1));
        try {
            assertExit(kvctl("copy", "--dry-run", "--etcd=" + etcd.url()), ExitStatus.REFUSED, "has space for 1");
            assertExit(copy(), ExitStatus.REFUSED, "the heap of kv-3");
        } finally {
            limit.announced(limit.own());
        }
        assertExit(copy(), ExitStatus.DONE);
    }

    @Test
    void refusesToFinishACopyThatDiffers() {
        source.put("b", "1", 0);
        long revision = source.revision();
        for (Map.Entry<String, List<String>> wrong : Map.of("a", List.of("a"), "b", List.<String>of()).entrySet()) {
            assertExit(copy(), ExitStatus.DONE);
            MigrationState state = state();
            store.apply(MigrationSteps.command(state.getSession(), state.getSequence() + 1, MigrationSteps.copy(revision)));
            store.apply(MigrationSteps.command(state.getSession(), state.getSequence() + 2,
                    MigrationSteps.loadLast(wrong.getValue().stream().map(key -> MigrationSteps.key(key, revision, 0)).toList())));

            assertExit(finish(), ExitStatus.REFUSED, "The key '" + wrong.getKey() + "' differs");
        }
    }

    @Test
    void refusesAnEtcdThatHasGoneBack() {
        assertExit(copy(), ExitStatus.DONE);
        store.apply(MigrationSteps.command(state().getSession(), state().getSequence() + 1, MigrationSteps.copy(source.revision() + 9)));

        assertExit(finish(), ExitStatus.REFUSED, "etcd has gone back");
    }

    @Test
    void etcdsClientsAreRefusedUntilTheFinishAndThenSeeTheSameKeysLeasesAndEvents() throws Exception {
        try (EtcdNode node = EtcdNode.start()) {
            EtcdData target = new EtcdData(node.channel());
            assertThat(target.revision()).isEqualTo(1);
            source.fill("k/", 150, 10);
            long copied = source.revision();
            assertExit(run("copy", "--url=" + node.httpUrl(), "--etcd=" + etcd.url()), ExitStatus.DONE);
            assertThat(List.<ThrowingCallable>of(target::revision, target::ttls, () -> target.put("a", "1", 0), () -> target.grant(0, 9),
                            () -> MaintenanceGrpc.newBlockingStub(node.channel()).snapshot(SnapshotRequest.getDefaultInstance()).next()))
                    .allSatisfy(call -> assertThatThrownBy(call).hasMessageContaining("FAILED_PRECONDITION: canvass: A migration"));
            Random random = new Random(2);
            List<Long> held = new ArrayList<>();
            for (int i = 0; i < 60; i++) {
                source.writeAtRandom(random, held);
            }

            assertExit(run("finish", "--url=" + node.httpUrl(), "--etcd=" + etcd.url(), AT_ONCE), ExitStatus.DONE);

            assertThat(target.keysAt(copied)).isEqualTo(source.keysAt(copied));
            assertThat(target.keysAt(0)).isEqualTo(source.keysAt(0));
            assertThat(target.ttls()).isEqualTo(source.ttls());
            assertThat(target.eventsFrom(copied + 1)).isEqualTo(source.eventsFrom(copied + 1));
            assertThatThrownBy(() -> target.eventsFrom(copied)).hasMessage("Compacted at " + (copied + 1));
        }
    }

    @Test
    void namesAKeyOrValueThatIsTooLargeAndCanBeAbandoned() {
        int limit = 64 << 10;
        source.put("k".repeat(32_768), "v".repeat(limit), 0);
        source.put("large", "v".repeat(limit + 1), 0);
        assertExit(copy(), ExitStatus.REFUSED, "The value of 'large' has 65537 bytes", "kv.value.max-size");
        source.deletePrefix("large");
        assertExit(kvctl("abandon"), ExitStatus.DONE, "abandoned");
        assertThat(http.get("/v1/kv/large").status()).isEqualTo(404);

        assertExit(copy(), ExitStatus.DONE);
        source.put("k".repeat(32_769), "", 0);
        assertExit(finish(), ExitStatus.REFUSED, "kkk...' has 32769 bytes");
    }

    @Test
    void comparesSeveralPagesOfTheLongestKeys() {
        for (int i = 10; i < 60; i++) {
            source.put("k".repeat(32_766) + i, "v", 0);
        }

        assertExit(finish(), ExitStatus.DONE);
        assertMigrated();
    }

    @Test
    void usesTlsAndAPasswordAndRefusesAnotherEtcd(@TempDir Path folder) throws IOException {
        TestAuthority authority = new TestAuthority("etcd");
        TestAuthority.Issued own = authority.issue("localhost");
        int port = Ports.next();
        try (RealEtcd secure = RealEtcd.start(
                "--listen-client-urls=https://127.0.0.1:" + port, "--client-cert-auth", "--bcrypt-cost=4", "--heartbeat-interval=10",
                "--election-timeout=100", "--trusted-ca-file=" + Files.writeString(folder.resolve("ca"), authority.pem()),
                "--cert-file=" + Files.writeString(folder.resolve("cert"), own.certificatePem()),
                "--key-file=" + Files.writeString(folder.resolve("key"), own.keyPem()))) {
            new EtcdData(secure.channel()).put("secret", "1", 0);
            enableAuthentication(new Wire(secure.port()));
            String url = "--etcd=localhost:" + port;
            String ca = "--etcd-ca=" + fromWindows(folder.resolve("ca16"), authority.pem());
            String cert = "--etcd-cert=" + fromWindows(folder.resolve("cert16"), own.certificatePem());
            String key = "--etcd-key=" + fromWindows(folder.resolve("key16"), own.keyPem());
            String right = "--etcd-password-file=" + fromWindows(folder.resolve("right"), "pässword\n");
            String wrong = "--etcd-password-file=" + Files.writeString(folder.resolve("wrong"), "guess");

            assertExit(kvctl("copy", "--etcd=https://localhost:" + port), ExitStatus.UNAVAILABLE, "--etcd-ca");
            assertExit(kvctl("copy", url, "--etcd-ca=" + Files.createFile(folder.resolve("empty"))), ExitStatus.USAGE, "not a PEM file");
            assertExit(kvctl("copy", url, ca, cert, key), ExitStatus.REFUSED, "--etcd-user");
            assertExit(kvctl("copy", url, ca, cert, key, "--etcd-user=root", wrong), ExitStatus.REFUSED, "authentication failed");
            assertThat(store.commands()).isEmpty();
            assertExit(kvctl("copy", url, ca, cert, key, "--etcd-user=root", right), ExitStatus.DONE);
            assertExit(kvctl("copy", "--dry-run", "--etcd=" + etcd.url()), ExitStatus.REFUSED, "which this etcd cannot continue");
            assertExit(finish(), ExitStatus.REFUSED, "is from the etcd cluster");
            assertExit(kvctl("finish", url, ca, cert, key, "--etcd-user=root", right, AT_ONCE), ExitStatus.DONE);
            assertThat(http.get("/v1/kv/secret").text()).isEqualTo("1");
        }
    }

    @Test
    void rolesAndUsersAreCopiedExactlyOrNamed() {
        store.apply(Command.newBuilder().setRolePut(Role.ROOT.wire().toBuilder().setName("taken")).build());
        try (RealEtcd own = RealEtcd.start("--bcrypt-cost=4")) {
            new Script(own.channel()).setUp("-", """
                    RoleAdd name: 'app'
                    RoleGrantPermission name: 'app' perm { permType: READ key: 'app/' range_end: 'app0' }
                    RoleGrantPermission name: 'app' perm { permType: WRITE key: 'one' }
                    RoleAdd name: 'taken'
                    UserAdd name: 'root' password: 'x'
                    UserAdd name: 'web' password: 'x'
                    UserAdd name: 'two words' password: 'x'
                    UserGrantRole user: 'root' role: 'root'
                    UserGrantRole user: 'web' role: 'app'
                    UserGrantRole user: 'web' role: 'taken'
                    """);
            String[] said = {"The role 'taken' is left out", "The user 'two words' is left out", "certificate: 'root', 'web'."};
            assertExit(kvctl("copy", "--dry-run", "--etcd=" + own.url()), ExitStatus.REFUSED, said);
            assertThat(store.store().auth().revision()).isEqualTo(1);

            store.answerWritesBy(() -> {
                Command command = store.commands().getLast();
                if (command.getMigration().hasFinish()) {
                    throw new ReplicationException(ReplicationException.Reason.UNSUPPORTED, "Killed.");
                }
                return CompletableFuture.completedFuture(store.apply(command));
            });
            assertExit(kvctl("finish", "--etcd=" + own.url(), AT_ONCE), ExitStatus.REFUSED, "Killed.");
            after(_ -> false, () -> {});
            out.getBuffer().setLength(0);
            assertExit(kvctl("finish", "--etcd=" + own.url(), AT_ONCE), ExitStatus.DONE, said);
        }
        AuthState auth = store.store().auth();
        assertThat(auth.principals()).containsOnlyKeys("root", "web");
        assertThat(auth.grantsOf(auth.principal("root").orElseThrow())).isEqualTo(Role.ROOT.grants());
        assertThat(auth.grantsOf(auth.principal("web").orElseThrow())).containsExactly(
                new Role.Grant(Right.READ, Bytes.ofUtf8("app/")), new Role.Grant(Right.WRITE, KeySpan.only(Bytes.ofUtf8("one"))));
    }

    private static void enableAuthentication(Wire gateway) {
        assertThat(Stream.of(
                        gateway.json("/v3/auth/user/add", "{\"name\":\"root\",\"password\":\"pässword\"}"),
                        gateway.json("/v3/auth/user/grant", "{\"user\":\"root\",\"role\":\"root\"}"),
                        gateway.json("/v3/auth/enable", "{}")))
                .allSatisfy(reply -> assertThat(reply.status()).as(reply.text()).isEqualTo(200));
    }

    private static Path fromWindows(Path file, String text) throws IOException {
        return Files.writeString(file, "\ufeff" + text.replace("\n", " \r\n"), StandardCharsets.UTF_16LE);
    }

    @Test
    void badOptionsChangeNothingAndShowNoPassword() {
        for (String option : List.of("--etcd-user=root:hunter2", "--etcd=http://root:hunter2@localhost", "--etcd=unix://socket",
                "--etcd=http://localhost/v3", "--etcd-cert=only", "--etcd-password-file=only", "--etcd-ca=missing", "--timeout=0")) {
            assertExit(kvctl("copy", "--etcd=" + etcd.url(), option), ExitStatus.USAGE);
        }
        assertExit(kvctl("copy", "--etcd=127.0.0.1:" + Ports.next()), ExitStatus.UNAVAILABLE, "is not available");

        assertThat(err.toString()).doesNotContain("hunter2");
        assertThat(store.commands()).isEmpty();
    }
}
