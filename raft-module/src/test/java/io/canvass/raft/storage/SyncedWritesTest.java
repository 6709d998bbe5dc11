package io.canvass.raft.storage;

import java.nio.file.Path;
import java.util.List;
import java.util.UUID;

import io.canvass.raft.core.HardState;
import io.canvass.raft.core.LogPosition;
import io.canvass.raft.core.ReplicaKey;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * Checks that a write is synced even if it has only entries or only a vote. Also checks what happens when RocksDB
 * rejects a write.
 */
class SyncedWritesTest {
    private static final ReplicaKey PEER = new ReplicaKey("b", new UUID(1, 2));

    @TempDir
    Path parent;

    @Test
    void entriesAloneAreSyncedToo() {
        try (RocksRaftStore store = Stores.open(parent.resolve("raft"))) {
            store.write(List.of(Stores.append(Stores.epoch(1), Stores.command(2, 1, "a"))));
            long before = store.walSyncs();

            store.write(List.of(Stores.append(Stores.epoch(1), Stores.command(3, 1, "b"))));

            assertThat(store.walSyncs()).isEqualTo(before + 1);
        }
    }

    @Test
    void voteWithoutAnEpochChangeIsStored() {
        HardState voted = new HardState(4, PEER, ReplicaKey.NONE);
        try (RocksRaftStore store = Stores.open(parent.resolve("raft"))) {
            store.write(List.of(Stores.append(Stores.epoch(4))));
            store.write(List.of(Stores.append(voted)));
        }
        try (RocksRaftStore store = Stores.open(parent.resolve("raft"))) {
            assertThat(store.recovered(0).hardState()).isEqualTo(voted);
        }
    }

    /** After a failed write the disk's state is unknown, so a retry could hide data loss. */
    @Test
    void allWritesFailAfterRocksDbRejectsOne() throws Exception {
        RocksLibrary.load();
        Path directory = parent.resolve("db");
        StoredMeta meta = new StoredMeta(
                StoreFormat.of(StoreFormat.WHOLE_LOG),
                new StorageIdentity(Stores.CLUSTER, "a", new UUID(1, 1)),
                HardState.INITIAL,
                0,
                Stores.voters("a"),
                LogPosition.ZERO,
                null,
                null);
        try (LogDatabase database = LogDatabase.create(directory);
                BatchWriter writer = new BatchWriter(directory, database, new LogShape(LogPosition.ZERO), meta)) {
            database.db().dropColumnFamily(database.log());
            assertThatThrownBy(() -> writer.write(List.of(Stores.append(Stores.epoch(0), Stores.bootstrapEntry()))))
                    .isInstanceOf(StorageException.class)
                    .hasMessageContaining("It may or may not be on disk");

            assertThatThrownBy(() -> writer.write(List.of(Stores.append(Stores.epoch(3)))))
                    .isInstanceOf(StorageException.class)
                    .hasMessageContaining("an earlier write failed");
        }
    }
}
