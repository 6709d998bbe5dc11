package io.canvass.kv.store;

import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import io.canvass.raft.core.Bytes;
import io.canvass.raft.runtime.SnapshotPaths;
import io.canvass.raft.storage.RocksFiles;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.DBOptions;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@Timeout(300)
@Tag("full")
class FileCountTest {
    private static final int FEW_FILES = 50;

    @TempDir
    Path directory;

    /** A MANIFEST holds the first and last key of each file, so long keys make it grow fast. */
    @Test
    void flushesOfAscendingKeysLeaveFewFilesAndRenewTheManifest() {
        try (KvStore store = KvStore.open(directory)) {
            File first = files("MANIFEST-\\d+").getFirst();
            for (int i = 0; i < 100; i++) {
                TestLog.apply(store, TestLog.put(key(i) + "x".repeat(8000), "job"));
                store.flush();
            }
            awaitFewFiles();
            assertThat(first).doesNotExist();
            assertThat(TestLog.range(store, Bytes.ofUtf8("jobs/"), 1000, Long.MAX_VALUE).items()).hasSize(100);
        }
    }

    @Test
    void aReceivedSnapshotWithManyFilesIsMerged(@TempDir Path other) throws RocksDBException {
        writeSplitStore(other, 200);
        try (KvStore store = KvStore.open(directory)) {
            store.install(other.resolve("state-1"));
            awaitFewFiles();
            assertThat(store.get(Bytes.ofUtf8(key(7))).value()).isPresent();
        }
    }

    @Test
    @Tag("long")
    void aStoreWithTooManyFilesForASnapshotIsMergedBeforeItOpens() throws RocksDBException {
        writeSplitStore(directory, SnapshotPaths.MAX_FILES + 100);
        try (KvStore store = KvStore.open(directory)) {
            assertThat(files(".*\\.sst")).hasSizeLessThan(FEW_FILES);
            assertThat(StateCopies.check(checkpoint(store)).keyCount()).isEqualTo(store.keyCount());
        }
    }

    private Path checkpoint(KvStore store) {
        Path copy = directory.resolve("copy");
        store.checkpoint(copy);
        return copy;
    }

    /** Splits the index into files of about two rows. */
    private static void writeSplitStore(Path root, int files) throws RocksDBException {
        try (KvStore store = KvStore.open(root)) {
            TestLog.applyAll(store, IntStream.range(0, 2 * files).mapToObj(i -> TestLog.put(key(i), "job")).toList());
        }
        Path database = root.resolve("state-1");
        List<String> names = RocksFiles.columnFamilies(database);
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        try (ColumnFamilyOptions tiny = new ColumnFamilyOptions();
                DBOptions options = new DBOptions();
                CompactRangeOptions all = new CompactRangeOptions()) {
            tiny.setTargetFileSizeBase(1).setMaxCompactionBytes(1L << 40).setDisableAutoCompactions(true)
                    .setTableFormatConfig(new BlockBasedTableConfig().setBlockSize(1));
            options.setMaxOpenFiles(500).setInfoLogLevel(InfoLogLevel.WARN_LEVEL);
            List<ColumnFamilyDescriptor> families = names.stream()
                    .map(name -> new ColumnFamilyDescriptor(name.getBytes(StandardCharsets.US_ASCII), tiny)).toList();
            try (RocksDB rocks = RocksDB.open(options, database.toString(), families, handles)) {
                rocks.compactRange(handles.get(names.indexOf("index")), null, null,
                        all.setBottommostLevelCompaction(BottommostLevelCompaction.kForceOptimized));
                assertThat(rocks.getLiveFilesMetaData()).hasSizeGreaterThanOrEqualTo(files);
            }
        }
    }

    private static String key(int i) {
        return "jobs/" + (100_000 + i);
    }

    private void awaitFewFiles() {
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(files(".*\\.sst")).hasSizeLessThan(FEW_FILES));
    }

    private List<File> files(String pattern) {
        Path active = new StateDirectories(directory, StateDirectories.Trace.NONE).active().orElseThrow();
        File[] files = active.toFile().listFiles((_, name) -> name.matches(pattern));
        return files == null ? List.of() : List.of(files);
    }
}
