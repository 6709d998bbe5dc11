package io.canvass.kv.e2e.operations;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.canvass.kv.e2e.harness.EtcdConnection;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.e2e.harness.Repository;
import io.canvass.kv.e2e.harness.StoredStates;
import io.canvass.proto.etcd.DefragmentRequest;
import io.canvass.proto.etcd.MaintenanceGrpc;
import io.canvass.raft.storage.TableFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.rocksdb.RocksDBException;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The upgrade from the last release, or from the jar that {@code -Dcanvass.previous.jar} names. */
@Tag("gate")
class RollingUpgradeIT extends RollingUpgrade {
    private static final int VALUE_BYTES = 500_000;
    /** More than one memtable of the log. */
    private static final int VALUES_PER_FLUSH = 20;
    private static final int MAX_VALUES = 400;

    private int written;

    @Override
    Path olderJar() {
        String named = System.getProperty("canvass.previous.jar", "");
        return named.isEmpty() ? Repository.releasedJar(Repository.releases().getLast()) : Path.of(named);
    }

    @Override
    boolean olderServesEtcd() {
        return true;
    }

    @Test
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
