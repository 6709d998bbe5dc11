package io.canvass.kv.store;

import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;

import io.canvass.kv.store.model.DiskReserve;
import io.canvass.kv.store.model.StoreLimits;
import io.canvass.raft.runtime.StateFiles;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

import static org.assertj.core.api.Assertions.assertThat;

class CompactionBudgetTest {
    private static final long MIB = 1 << 20;

    @TempDir
    private Path folder;

    private volatile long freeBytes = 1000 * MIB;
    private final StateSpace space = new StateSpace(() -> freeBytes);

    @Test
    void filesThatACheckpointSharesGetNoPartOfTheReserve() throws IOException, RocksDBException {
        try (RocksDbOptions options = new RocksDbOptions(StoreLimits.DEFAULT, _ -> space);
                Database database = Database.create(folder.resolve("state"), options)) {
            assertThat(withFree(database, 110).budgetBytes()).isEqualTo(50 * MIB);
            database.checkpoint(folder.resolve("copy"));
            assertThat(withFree(database, 110).budgetBytes()).isZero();
            assertThat(withFree(database, 400).budgetBytes()).isEqualTo(100 * MIB);
            StateFiles.delete(folder.resolve("copy"));
            assertThat(withFree(database, 110).budgetBytes()).isEqualTo(50 * MIB);
        }
    }

    @Test
    void onlyALowDiskLendsItsReserve() {
        try (RocksDbOptions options = new RocksDbOptions(StoreLimits.DEFAULT, _ -> space);
                Database database = Database.create(folder.resolve("state"), options)) {
            for (int free = 125; free < 400; free++) {
                CompactionBudget budget = withFree(database, free);
                assertThat(budget.budgetBytes()).isBetween(1L, budget.disk().spareBytes());
                assertThat(budget.disk().roomBytes()).isEqualTo(budget.disk().spareBytes());
            }
            assertThat(withFree(database, 110).disk().roomBytes()).isEqualTo(60 * MIB);
        }
    }

    @Test
    void compactionsAreAbortedOnceWhenSomethingElseTakesTheirSpace() {
        try (RocksDbOptions options = new RocksDbOptions(StoreLimits.DEFAULT, _ -> space);
                Database database = Database.create(folder.resolve("state"), options)) {
            assertThat(Stream.of(400, 120, 99, 80, 140, 90).filter(free -> withFree(database, free).hasLostItsRoom()))
                    .containsExactly(99);
        }
    }

    private CompactionBudget withFree(Database database, long mebibytes) {
        freeBytes = mebibytes * MIB;
        space.keepFree(() -> new DiskReserve(100 * MIB, Long.MAX_VALUE));
        database.budget().measure();
        return database.budget();
    }
}
