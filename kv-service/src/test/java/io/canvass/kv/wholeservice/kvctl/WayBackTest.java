package io.canvass.kv.wholeservice.kvctl;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

import io.canvass.kv.CanvassApplication;
import io.canvass.kv.Shell;
import io.canvass.kv.etcd.EtcdNode;
import io.canvass.kv.etcd.RawHttp;
import io.canvass.kv.node.config.DataPaths;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.maintenance.backup.Copies;
import io.canvass.kv.node.support.etcd.RealEtcd;
import io.canvass.kv.tools.Kvctl;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.migrate.EtcdData;
import io.canvass.proto.etcd.CompactionRequest;
import io.canvass.proto.etcd.KVGrpc;
import io.canvass.proto.etcd.KeyValue;
import io.canvass.proto.etcd.MaintenanceGrpc;
import io.canvass.proto.etcd.SnapshotRequest;
import io.canvass.proto.etcd.SnapshotResponse;
import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** A real etcd restores the snapshots of a real node. */
@Tag("full")
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
class WayBackTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final int LARGE_VALUES = 48;
    private static final long LEASE = -5;

    private final StringWriter said = new StringWriter();
    private EtcdNode node;
    private EtcdData canvass;
    private Path saved;

    @BeforeAll
    void fillAndSave(@TempDir Path folder) {
        node = EtcdNode.start("kv.request.body-timeout=5s");
        canvass = new EtcdData(node.channel());
        canvass.fill("small/", 11_000, 10);
        for (int i = 0; i < LARGE_VALUES; i++) {
            canvass.put("large/" + i, "v".repeat(1 << 20), 0);
        }
        canvass.put("long/" + "\0".repeat(32_768 - 5), "", canvass.grant(LEASE, 900));
        Random random = new Random(1);
        List<Long> held = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            canvass.writeAtRandom(random, held);
        }
        canvass.deletePrefix("small/999");
        saved = folder.resolve("etcd.db");
        Shell.Result result = Shell.run(folder, LIMIT, List.of(
                RealEtcd.program("etcdctl").toString(), "--endpoints=127.0.0.1:" + node.etcdPort(), "--dial-timeout=1m", "snapshot", "save",
                saved.toString()));
        assertThat(result.exitValue()).as("%s", result).isZero();
    }

    @AfterAll
    void stop() {
        node.close();
    }

    private int kvctl(Object... arguments) {
        return Kvctl.run(new PrintWriter(said), new PrintWriter(said), Stream.of(arguments).map(String::valueOf).toArray(String[]::new));
    }

    private Iterator<SnapshotResponse> snapshot() {
        return MaintenanceGrpc.newBlockingStub(node.channel()).snapshot(SnapshotRequest.getDefaultInstance());
    }

    @Test
    void etcdHasTheSameKeysRevisionsAndLeasesAndKeepsWorking() throws Exception {
        try (RealEtcd restored = RealEtcd.restore(saved)) {
            EtcdData etcd = new EtcdData(restored.channel());
            long revision = canvass.revision();
            assertThat(etcd.revision()).isEqualTo(revision);
            assertThat(etcd.keysAt(0).equals(canvass.keysAt(0))).as("all keys are equal").isTrue();
            assertThat(etcd.ttls()).isEqualTo(canvass.ttls()).containsEntry(LEASE, 900L);
            assertThat(etcd.eventsFrom(revision)).hasSize(11)
                    .isEqualTo(canvass.eventsFrom(revision).stream().map(event -> event.toBuilder().clearPrevKv().build()).toList());
            assertThatThrownBy(() -> etcd.eventsFrom(revision - 1)).hasMessage("Compacted at " + revision);

            etcd.revoke(LEASE);
            assertThat(etcd.eventsFrom(revision + 1)).singleElement().matches(event -> event.getKv().getKey().toStringUtf8().startsWith("long/"));
            etcd.deletePrefix("large/");
            etcd.deletePrefix("small/1");
            etcd.fill("small/", 3000, 100);
            KVGrpc.newBlockingStub(restored.channel())
                    .compact(CompactionRequest.newBuilder().setRevision(etcd.revision()).setPhysical(true).build());
            List<KeyValue> before = etcd.keysAt(0);
            restored.restart();
            assertThat(etcd.keysAt(0)).isEqualTo(before);
        }
    }

    @Test
    void kvctlMakesTheSamePrivateFileFromABackupThatIsLargerThanItsHeap(@TempDir Path folder) throws IOException {
        assertThat(kvctl("snapshot", "save", folder.resolve("backup"), "--url", node.httpUrl())).as("%s", said).isZero();

        Shell.Result result = Shell.run(folder, LIMIT, List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx32m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1",
                "-cp", System.getProperty("java.class.path"), CanvassApplication.class.getName(), "snapshot", "to-etcd", "backup", "db"));

        assertThat(result.exitValue()).as("%s", result).isZero();
        assertThat(result.out()).contains("revision " + canvass.revision(), "authentication off");
        assertThat(Files.mismatch(folder.resolve("db"), saved)).isEqualTo(-1);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(folder.resolve("db")))).isEqualTo("rw-------");
        assertThat(folder).isDirectoryNotContaining("glob:**/kvctl-to-etcd*");
    }

    /** A store that only /v1 has written can have a key at revision 1, which etcd never makes. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void theFirstRevisionsAreRestored(int keys, @TempDir Path folder) throws Exception {
        Path backup = Files.write(folder.resolve("backup"), Copies.snapshot(folder, keys));
        assertThat(kvctl("snapshot", "to-etcd", backup, folder.resolve("db"))).as("%s", said).isZero();

        try (RealEtcd restored = RealEtcd.restore(folder.resolve("db"))) {
            EtcdData etcd = new EtcdData(restored.channel());
            etcd.put("~next", "", 0);
            assertThat(etcd.keysAt(0)).extracting(KeyValue::getModRevision).hasSize(keys + 1).startsWith(1L).endsWith(keys + 1L);
        }
    }

    @Test
    void etcdsToolsSeeARevisionThatChangedNoKey(@TempDir Path folder) throws Exception {
        try (EtcdNode locked = EtcdNode.start(); RawHttp http = new RawHttp(URI.create(locked.httpUrl()).getPort())) {
            EtcdData source = new EtcdData(locked.channel());
            source.put("key", "value", 0);
            String lock = RawHttp.request(
                    "/v1/locks/job", "{\"owner\":\"a\",\"ttl\":\"600s\"}", "Content-Type: application/json");
            assertThat(http.send(lock.replaceFirst("POST", "PUT")).reply().status()).isLessThan(300);
            long revision = source.revision();
            assertThat(source.keysAt(0).getFirst().getModRevision()).isLessThan(revision);
            assertThat(kvctl("snapshot", "save", folder.resolve("backup"), "--url", locked.httpUrl()))
                    .as("%s", said).isZero();
            assertThat(kvctl("snapshot", "to-etcd", folder.resolve("backup"), folder.resolve("db")))
                    .as("%s", said).isZero();

            assertThat(RealEtcd.snapshot("status", "-w", "json", folder.resolve("db").toString()))
                    .contains("\"revision\":" + revision + ",");
            try (RealEtcd restored = RealEtcd.restore(folder.resolve("db"))) {
                EtcdData etcd = new EtcdData(restored.channel());
                assertThat(etcd.revision()).isEqualTo(revision);
                assertThat(etcd.keysAt(0)).isEqualTo(source.keysAt(0));
                etcd.put("next", "", 0);
                assertThat(etcd.eventsFrom(revision)).hasSize(1);
            }
        }
    }

    @Test
    void aNodeDoesNotSendADamagedFile(@TempDir Path folder) throws Exception {
        try (EtcdNode damaged = EtcdNode.start()) {
            byte[] value = new byte[500_000];
            new Random(1).nextBytes(value);
            new EtcdData(damaged.channel()).put("key", Base64.getEncoder().encodeToString(value), 0);
            assertThat(kvctl("snapshot", "save", folder.resolve("intact"), "--url", damaged.httpUrl())).isZero();
            Copies.damageLargestTable(DataPaths.state(Path.of(damaged.bean(KvProperties.class).dataDir())));

            assertThat(kvctl("snapshot", "save", folder.resolve("damaged"), "--url", damaged.httpUrl(), "--timeout=50"))
                    .isEqualTo(ExitStatus.UNAVAILABLE);
            assertThat(said.toString()).as("the node closes the connection").doesNotContain("took longer");
            assertThat(folder).isDirectoryNotContaining("glob:**/damaged*");
        }
    }

    @Test
    void aBadBackupOrAnExistingFileChangesNothing(@TempDir Path folder, @TempDir Path output) throws Exception {
        byte[] bytes = Copies.snapshot(folder, 3);
        Path intact = Files.write(folder.resolve("intact"), bytes);
        bytes[bytes.length / 2] ^= 1;
        for (Path bad : List.of(Files.write(folder.resolve("damaged"), bytes), saved, folder.resolve("missing"), folder)) {
            assertThat(kvctl("snapshot", "to-etcd", bad, output.resolve("db"))).isEqualTo(ExitStatus.REFUSED);
        }
        assertThat(kvctl("snapshot", "to-etcd", intact, output.resolve("missing/db"))).isEqualTo(ExitStatus.REFUSED);
        assertThat(output).isEmptyDirectory();
        assertThat(kvctl("snapshot", "to-etcd", intact, Files.writeString(output.resolve("db"), "old"))).isEqualTo(ExitStatus.REFUSED);
        assertThat(output.resolve("db")).hasContent("old");
        assertThat(said.toString()).doesNotContain("\tat ");
    }

    @Test
    void aSnapshotWaitsForClientsThatLeaveOrStallAndNoCopyRemains() throws Exception {
        try (Context.CancellableContext leaving = Context.current().withCancellation()) {
            leaving.call(() -> snapshot().next());
        }
        Iterator<SnapshotResponse> stalled = snapshot();
        stalled.next();

        long left = Files.size(saved);
        for (Iterator<SnapshotResponse> parts = snapshot(); parts.hasNext(); ) {
            SnapshotResponse part = parts.next();
            left -= part.getBlob().size();
            assertThat(part.getRemainingBytes()).isEqualTo(Math.max(0, left - 32));
        }

        assertThat(left).isZero();
        assertThatThrownBy(() -> stalled.forEachRemaining(_ -> {})).isInstanceOf(StatusRuntimeException.class);
        Path snapshots = node.bean(KvProperties.class).snapshotDirectory();
        assertThat(snapshots.resolve("sorting")).isEmptyDirectory();
        assertThat(snapshots.resolve("exported")).isEmptyDirectory();
    }
}
