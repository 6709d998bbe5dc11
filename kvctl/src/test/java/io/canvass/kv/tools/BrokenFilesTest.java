package io.canvass.kv.tools;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

import io.canvass.kv.node.config.ClusterPlan;
import io.canvass.kv.node.config.DataPaths;
import io.canvass.kv.node.maintenance.backup.Copies;
import io.canvass.kv.store.KvStore;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.raft.core.Effect;
import io.canvass.raft.core.HardState;
import io.canvass.raft.core.LogBase;
import io.canvass.raft.core.LogPosition;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.core.Token;
import io.canvass.raft.storage.Formation;
import io.canvass.raft.storage.OfflineRaftStore;
import io.canvass.raft.storage.RaftStore;
import io.canvass.raft.storage.RocksRaftStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The stores and the offline commands tell torn, damaged and unreadable files apart. */
@Tag("full")
class BrokenFilesTest {
    private static final String LOG = "raft/db";
    private static final String STATE = "state/state-1";

    @TempDir
    Path data;

    @ParameterizedTest
    @ValueSource(strings = {LOG, STATE})
    void aTornManifestStopsNeitherTheNodeNorItsTools(String store) throws IOException {
        writeThreeKeys(3);
        tear(newest(store, "MANIFEST-*"));
        assertThat(keysAfterStart()).isEqualTo(3);
        tear(newest(store, "MANIFEST-*"));
        assertThat(kvctl(ExitStatus.DONE, "recover")).contains("ends at index 4", "3 keys");
        tear(newest(store, "MANIFEST-*"));
        assertThat(kvctl(ExitStatus.DONE, "heal", "--dry-run")).contains("is intact");
    }

    @Test
    void aTornManifestDoesNotStopTheFirstStart() throws IOException {
        writeThreeKeys(1);
        Files.delete(data.resolve("state/ACTIVE"));
        tear(newest(STATE, "MANIFEST-*"));
        assertThat(keysAfterStart()).isEqualTo(3);
    }

    @Test
    void aStateThatIsIncompleteWithoutTheEndOfItsManifestIsRefusedUnchanged() throws IOException {
        writeThreeKeys(4);
        Path manifest = newest(STATE, "MANIFEST-*");
        tear(manifest);
        byte[] torn = Files.readAllBytes(manifest);
        Files.delete(newest(STATE, "*.sst"));

        assertThatThrownBy(this::keysAfterStart).hasMessageContainingAll(".sst", "kvctl heal");
        assertThat(manifest).hasBinaryContent(torn);
    }

    @Test
    void aManifestThatHasLostTheFlushOfCompactedEntriesIsRefusedUnchanged() throws IOException {
        writeThreeKeys(2);
        int beforeFlush;
        try (RaftStore log = RocksRaftStore.open(DataPaths.raft(data), Formation.existing("n1", Optional.empty()));
                KvStore store = KvStore.open(DataPaths.state(data))) {
            beforeFlush = Math.toIntExact(Files.size(newest(STATE, "MANIFEST-*")));
            store.apply(log.read(3, 4, Integer.MAX_VALUE));
            LogBase base = new LogBase(new LogPosition(Copies.EPOCH, store.flush()), log.bootstrap());
            log.write(List.of(new Effect.Persist(Token.NOTHING, log.recovered(4).hardState(), new Effect.LogWrite(0, List.of(), base))));
        }
        Path manifest = newest(STATE, "MANIFEST-*");
        Path table = newest(STATE, "*.sst");
        byte[] damaged = Files.readAllBytes(manifest);
        Arrays.fill(damaged, beforeFlush, damaged.length, (byte) 0);
        Files.write(manifest, damaged);

        assertThat(kvctl(ExitStatus.REFUSED, "recover")).contains("has lost records that were synced");
        assertThat(manifest).hasBinaryContent(damaged);
        assertThat(table).exists();
    }

    /** A compaction can delete a file just after a tool has read the manifest. */
    @Test
    void aStateThatIsInUseIsNotCalledDamaged() throws IOException {
        writeThreeKeys(4);
        try (KvStore _ = KvStore.open(DataPaths.state(data));
                DirectoryStream<Path> tables = Files.newDirectoryStream(data.resolve(STATE), "*.sst")) {
            for (Path table : tables) {
                Files.delete(table);
            }
            assertThat(kvctl(ExitStatus.REFUSED, "recover")).contains("is in use");
        }
    }

    @Test
    void aReceivedCopyIsNeverCut() throws IOException {
        writeThreeKeys(4);
        try (KvStore store = KvStore.open(DataPaths.state(data))) {
            store.checkpoint(data.resolve("copy"));
            tear(newest("copy", "MANIFEST-*"));
            assertThatThrownBy(() -> store.install(data.resolve("copy"))).hasMessageContaining("damage at byte");
        }
    }

    @Test
    void otherFilesThatWereNotSyncedAreIgnored() throws IOException {
        writeThreeKeys(3);
        for (String store : List.of(LOG, STATE)) {
            for (String name : List.of("000900.sst", "000901.dbtmp", "MANIFEST-000902", "OPTIONS-000903.dbtmp", "000904.log", "LOG")) {
                Files.write(data.resolve(store).resolve(name), new byte[5000]);
            }
        }
        for (String name : List.of("raft/db/ACKNOWLEDGED", "raft/LOCK.canvass", "state/ACTIVE.tmp")) {
            Files.write(data.resolve(name), new byte[12]);
        }
        assertThat(keysAfterStart()).isEqualTo(3);
    }

    /** A link to itself cannot be opened, even by root. */
    @ParameterizedTest
    @CsvSource({
        "raft/db, MANIFEST-*", "raft/db, CURRENT", "raft/db, *.log", "raft/db, *.sst", "raft/db, LOCK", "raft/db, ACKNOWLEDGED",
        "state/state-1, MANIFEST-*", "state/state-1, CURRENT", "state/state-1, *.sst", "state/state-1, LOCK", "state, state-1"
    })
    void aFileThatCannotBeOpenedIsNotCalledDamaged(String store, String pattern) throws IOException {
        writeThreeKeys(3);
        Path file = newest(store, pattern);
        Path aside = Files.move(file, data.resolve("aside"));
        Files.createSymbolicLink(file, file);

        assertThat(kvctl(ExitStatus.REFUSED, store.equals(LOG) ? "heal" : "recover"))
                .contains(file.toString(), "permissions")
                .doesNotContainIgnoringCase("damage", "corrupt", "replace", "kvctl heal", "in use");

        Files.delete(file);
        Files.move(aside, file);
        assertThat(keysAfterStart()).isEqualTo(3);
    }

    /** If the state has applied the damaged entry, nothing is lost. */
    @ParameterizedTest
    @CsvSource({"2, 3", "4, 4"})
    void recoverDropsADamagedLastRecordOnlyOnRequest(long applied, long lastKept) throws IOException {
        writeThreeKeys(applied);
        Path wal = newest(LOG, "*.log");
        byte[] damaged = flipBit(wal, Files.size(wal) - 20);

        assertThat(kvctl(ExitStatus.REFUSED, "recover", "--i-accept-data-loss")).contains("--drop-damaged-end");
        assertThat(kvctl(ExitStatus.DONE, "recover", "--drop-damaged-end"))
                .contains("ends at index 3", "Lost: every write after index " + lastKept, "Nothing was changed");
        assertThat(wal).hasBinaryContent(damaged);
        assertThat(DataPaths.raft(data).toFile().list()).containsExactlyInAnyOrder("db", "LOCK.canvass");

        kvctl(ExitStatus.DONE, "recover", "--drop-damaged-end", "--i-accept-data-loss");
        assertThat(keysAfterStart()).isEqualTo(lastKept - 1);
        assertThat(OfflineRaftStore.look(DataPaths.raft(data)).identity().clusterId()).isNotEqualTo(Copies.CLUSTER);
    }

    @Test
    void recoverDropsNoReadableRecord() throws IOException {
        writeThreeKeys(2);
        Path wal = newest(LOG, "*.log");
        byte[] damaged = flipBit(wal, 20);

        assertThat(kvctl(ExitStatus.REFUSED, "recover", "--drop-damaged-end", "--i-accept-data-loss")).contains("later writes follow it");
        assertThat(wal).hasBinaryContent(damaged);
    }

    /** Writes the entries 2 to 4, each in a record of its own. */
    private void writeThreeKeys(long applied) {
        Formation formation = Formation.founding("n1", Copies.CLUSTER, true, ClusterPlan.voters("n1", List.of("n1@127.0.0.1:7001")));
        try (RaftStore log = RocksRaftStore.open(DataPaths.raft(data), formation);
                KvStore store = KvStore.open(DataPaths.state(data))) {
            HardState epoch = new HardState(Copies.EPOCH, ReplicaKey.NONE, ReplicaKey.NONE);
            for (long index = 2; index <= 4; index++) {
                log.write(List.of(new Effect.Persist(Token.NOTHING, epoch, new Effect.LogWrite(0, List.of(Copies.put(index, "k" + index, "v"))))));
            }
            store.apply(log.read(1, applied, Integer.MAX_VALUE));
        }
    }

    private long keysAfterStart() {
        try (RaftStore log = RocksRaftStore.open(DataPaths.raft(data), Formation.existing("n1", Optional.empty()));
                KvStore store = KvStore.open(DataPaths.state(data))) {
            long last = log.recovered(store.appliedIndex()).lastIndex();
            store.apply(log.read(store.appliedIndex() + 1, last, Integer.MAX_VALUE));
            return store.state().keyCount();
        }
    }

    /** Appends the beginning of a record, and zeros in place of the rest. */
    private static void tear(Path manifest) throws IOException {
        Files.write(manifest, Arrays.copyOf(Arrays.copyOf(Files.readAllBytes(manifest), 9), 200), StandardOpenOption.APPEND);
    }

    private static byte[] flipBit(Path file, long at) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[(int) at] ^= 1;
        Files.write(file, bytes);
        return bytes;
    }

    private Path newest(String directory, String pattern) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(data.resolve(directory), pattern)) {
            return StreamSupport.stream(files.spliterator(), false).max(Comparator.naturalOrder()).orElseThrow();
        }
    }

    private String kvctl(int status, String... words) {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text, true);
        String[] all = Stream.concat(Stream.of(words), Stream.of("--data-dir", data.toString())).toArray(String[]::new);
        assertThat(Kvctl.run(out, out, all)).as("%s", text).isEqualTo(status);
        return text.toString();
    }
}
