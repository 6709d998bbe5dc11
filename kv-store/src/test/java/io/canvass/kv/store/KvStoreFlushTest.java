package io.canvass.kv.store;

import java.nio.file.Path;
import java.util.List;

import io.canvass.kv.store.model.StoreLimits;
import io.canvass.raft.core.EntryKind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** The Raft log is cut at the index that a flush returns, so that index must survive a crash. */
class KvStoreFlushTest {
    private static final int REPLAY_BYTES = 256 << 10;
    private static final StoreLimits LIMITS = new StoreLimits(1 << 20, 64 << 20, REPLAY_BYTES);
    private static final int ROUNDS = 10;

    @Test
    void aFlushBehindABackgroundFlushOfOtherColumnFamiliesIsDurable(@TempDir Path directory) {
        for (int round = 0; round < ROUNDS; round++) {
            KvStore store = KvStore.open(directory, LIMITS);
            // RocksDB numbers the memtables of each column family. These flushes raise only those of the applied index.
            for (int flushes = 0; flushes < 2; flushes++) {
                applyLeaderChange(store);
                store.flush();
            }
            // The size of this entry starts a background flush.
            TestLog.apply(store, TestLog.put("large", "x".repeat(2 * REPLAY_BYTES)));
            applyLeaderChange(store);

            long durable = store.flush();
            store.closeWithoutFlush();

            try (KvStore restarted = KvStore.open(directory, LIMITS)) {
                assertThat(restarted.appliedIndex()).isEqualTo(durable);
            }
        }
    }

    private static void applyLeaderChange(KvStore store) {
        store.apply(List.of(TestLog.entry(store.state().appliedIndex() + 1, EntryKind.LEADER_CHANGE, new byte[0])));
    }
}
