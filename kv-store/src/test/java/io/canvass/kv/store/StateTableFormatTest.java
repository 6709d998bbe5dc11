package io.canvass.kv.store;

import java.nio.file.Path;
import java.util.List;

import io.canvass.raft.storage.TableFile;
import org.junit.jupiter.api.Test;
import org.rocksdb.RocksDBException;

import static org.assertj.core.api.Assertions.assertThat;

/** A rollback, and a snapshot for a member of an earlier release, need tables that its RocksDB can read. */
class StateTableFormatTest extends StoreTest {
    @Test
    void flushesAndCompactionsOfEachColumnFamilyWriteTheReleasedFormat() throws RocksDBException {
        apply(TestLog.putWithTtl("a", "v", 60_000));
        store.flush();
        apply(TestLog.putWithTtl("b", "v", 60_000));
        store.flush();
        store.rewriteFiles().join();
        apply(TestLog.putWithTtl("c", "v", 60_000));
        Path copy = directory.resolve("copy");
        store.checkpoint(copy);

        List<TableFile> tables = TableFile.allOf(copy);
        for (TableFile.Writer writer : List.of(TableFile.Writer.FLUSH, TableFile.Writer.COMPACTION)) {
            assertThat(tables).filteredOn(table -> table.writer() == writer).extracting(TableFile::family)
                    .as("%s in %s", writer, tables)
                    .containsOnly("default", "meta", "index", "versions", "changes");
        }
        assertThat(tables).extracting(TableFile::format).containsOnly(7L);
    }
}
