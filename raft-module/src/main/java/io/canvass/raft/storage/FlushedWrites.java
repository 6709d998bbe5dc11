package io.canvass.raft.storage;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import org.rocksdb.AbstractWalFilter;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.DBOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Statistics;
import org.rocksdb.WalProcessingOption;
import org.rocksdb.WriteBatch;

/**
 * Finds out which writes the SST files hold. If the manifest has lost the record of a flush, RocksDB opens without an
 * error, skips the flushed writes and deletes their file. The write-ahead log then does not continue where the SST files end.
 */
final class FlushedWrites {
    private FlushedWrites() {}

    /** Returns the database's last sequence number without its write-ahead log. Changes nothing. */
    static long last(Path database) throws RocksDBException {
        try (OwnedResources natives = new OwnedResources()) {
            List<ColumnFamilyDescriptor> families = LogDatabase.families(natives);
            NoReplay noReplay = natives.own(new NoReplay());
            DBOptions options = natives.own(LogDatabaseOptions.database(natives.own(new Statistics()))).setWalFilter(noReplay);
            List<ColumnFamilyHandle> handles = new ArrayList<>();
            RocksDB db = natives.own(RocksDB.openReadOnly(options, database.toString(), families, handles));
            handles.forEach(natives::own);
            RocksFiles.requireTables(db);
            return db.getLatestSequenceNumber();
        }
    }

    private static final class NoReplay extends AbstractWalFilter {
        @Override
        public void columnFamilyLogNumberMap(Map<Integer, Long> logNumbers, Map<String, Integer> ids) {}

        @Override
        public LogRecordFoundResult logRecordFound(long logNumber, String fileName, WriteBatch batch, WriteBatch replacement) {
            return new LogRecordFoundResult(WalProcessingOption.STOP_REPLAY, false);
        }

        @Override
        public String name() {
            return "NoReplay";
        }
    }
}
