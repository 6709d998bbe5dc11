package io.canvass.raft.storage;

import java.nio.file.Path;
import java.util.List;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

import static org.assertj.core.api.Assertions.assertThat;

/** A rollback needs tables that the RocksDB of the earlier release can read. */
class LogTableFormatTest {
    @Test
    void eachColumnFamilyWritesTheReleasedFormat(@TempDir Path folder) throws RocksDBException {
        Path directory = folder.resolve("raft");
        try (RocksRaftStore store = Stores.open(directory)) {
            store.write(List.of(Stores.append(Stores.epoch(1), Stores.command(2, 1, "a"))));
        }
        // A start moves the write-ahead log into tables.
        Stores.open(directory).close();

        List<TableFile> tables = TableFile.allOf(directory.resolve(DataDirectory.DATABASE));
        assertThat(tables).extracting(TableFile::family).containsOnly("log", "meta");
        assertThat(tables).extracting(TableFile::format).containsOnly(7L);
    }
}
