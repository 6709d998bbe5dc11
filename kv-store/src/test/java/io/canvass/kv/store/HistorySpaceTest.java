package io.canvass.kv.store;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import io.canvass.kv.store.model.DiskReserve;
import io.canvass.kv.store.model.StoreLimits;
import io.canvass.kv.store.model.StoreState;
import io.canvass.raft.core.Bytes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

class HistorySpaceTest {
    private static final int KEYS = 100;
    private static final int VALUE_BYTES = 4096;
    private static final int ROUNDS = 40;

    @TempDir
    Path directory;

    private KvStore store;

    @BeforeEach
    void writeHistory() {
        store = KvStore.open(directory);
        Random random = new Random(1);
        for (int round = 0; round < ROUNDS; round++) {
            TestLog.applyAll(store, IntStream.range(0, KEYS).mapToObj(key -> {
                byte[] value = new byte[VALUE_BYTES];
                random.nextBytes(value);
                return TestLog.put(ByteString.copyFromUtf8("k" + key), ByteString.copyFrom(value));
            }).toList());
        }
        store.flush();
        assertThat(store.sizeBytes()).isGreaterThan(HistorySpace.WORTHWHILE_BYTES);
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void anIdleStoreShrinksAfterItsHistoryIsCompacted() {
        KvReader.Lookup before = store.get(Bytes.ofUtf8("k7"));
        TestLog.apply(store, TestLog.compact(store.revision()));

        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(store.sizeBytes()).isLessThan(4L * KEYS * VALUE_BYTES));
        assertThat(TestLog.range(store, Bytes.ofUtf8("k"), KEYS, Long.MAX_VALUE).items())
                .hasSize(KEYS).contains(before.value().orElseThrow());
    }

    @Test
    void aFewDeletedVersionsDoNotCauseARewrite() throws RocksDBException {
        assertThat(rewrites(ROUNDS / 4, _ -> {})).isFalse();
        assertThat(rewrites(ROUNDS / 2, _ -> {})).isTrue();
    }

    @Test
    void aCancelledRewriteIsNotAnError() throws RocksDBException {
        assertThat(rewrites(ROUNDS, HistorySpace::cancel)).isFalse();
    }

    @Test
    void aLowDiskPausesBetweenRewritesThatFreeLittle() throws RocksDBException {
        store.close();
        AtomicLong now = new AtomicLong();
        StateSpace space = new StateSpace(() -> 1L << 40);
        try (RocksDbOptions rocksOptions = new RocksDbOptions(StoreLimits.DEFAULT, _ -> space);
                Database database = Database.open(directory.resolve("state-1"), rocksOptions)) {
            space.keepFree(() -> new DiskReserve(1L << 40, Long.MAX_VALUE));
            database.budget().measure();
            assertThat(rewrites(database, 2, now)).isTrue();
            assertThat(rewrites(database, 3, now)).as("during the pause").isFalse();
            now.addAndGet(10);
            assertThat(rewrites(database, 3, now)).as("after the pause").isTrue();
            assertThat(rewrites(database, 10, now)).as("a large deletion during the pause").isTrue();
        }
    }

    /** Each look at the clock takes a nanosecond. */
    private static boolean rewrites(Database database, int rounds, AtomicLong now) throws RocksDBException {
        Scrub.Table largest =
                database.tables().stream().max(Comparator.comparingLong(Scrub.Table::bytes)).orElseThrow();
        long revision = (long) rounds * KEYS;
        assertThat(Reclaimer.step(database, new StoreState(0, 0, revision, revision, 0, 0), List.of())).isFalse();
        database.historySpace().freeIfWorthwhile(now::incrementAndGet);
        return !database.tables().contains(largest);
    }

    /** RocksDB throttles writes at 64 files in level 0, and has no budget to compact them. */
    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aRewriteDoesNotWaitForRoomInLevel0(@TempDir Path other) throws RocksDBException {
        AtomicLong free = new AtomicLong(StateSpace.MARGIN_BYTES);
        try (RocksDbOptions rocksOptions = new RocksDbOptions(StoreLimits.DEFAULT, _ -> new StateSpace(free::get));
                Database database = Database.create(other, rocksOptions)) {
            byte[] value = new byte[64 << 10];
            new Random(1).nextBytes(value);
            for (int i = 0; i < 64; i++) {
                database.flush();
                try (WriteBatch batch = new WriteBatch()) {
                    batch.put(database.versions(), new byte[1], value);
                    database.write(batch);
                }
            }
            assertThat(database.tables()).hasSizeGreaterThanOrEqualTo(63);
            free.set(2 * StateSpace.MARGIN_BYTES);
            database.historySpace().freeAll();
            assertThat(database.tables()).hasSizeLessThan(10);
        }
    }

    /** Deletes the versions of the first rounds, and returns whether the files that held them are then replaced. */
    private boolean rewrites(int rounds, Consumer<HistorySpace> prepare) throws RocksDBException {
        store.close();
        Path active = new StateDirectories(directory, StateDirectories.Trace.NONE).active().orElseThrow();
        try (RocksDbOptions rocksOptions = new RocksDbOptions(StoreLimits.DEFAULT);
                Database database = Database.open(active, rocksOptions)) {
            List<Scrub.Table> before = database.tables();
            long revision = (long) rounds * KEYS;
            assertThat(Reclaimer.step(database, new StoreState(0, 0, revision, revision, 0, 0), List.of())).as("more work").isFalse();
            prepare.accept(database.historySpace());
            database.historySpace().freeIfWorthwhile(System::nanoTime);
            return !database.tables().containsAll(before);
        }
    }
}
