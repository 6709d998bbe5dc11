package io.canvass.raft.storage;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

import io.canvass.raft.storage.WriteAheadLog.DamagedEnd;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Statistics;
import org.rocksdb.TickerType;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/** The open database, its column families and its native objects, which are closed in reverse order of creation. */
final class LogDatabase implements AutoCloseable {
    static final String DEFAULT = "default";
    static final String META = "meta";
    static final String LOG = "log";

    private static final Set<String> COLUMN_FAMILIES = Set.of(DEFAULT, META, LOG);

    private final OwnedResources natives;
    private final RocksDB db;
    private final ColumnFamilyHandle meta;
    private final ColumnFamilyHandle log;
    private final WriteOptions syncedWrites;
    private final Statistics statistics;
    private final AcknowledgedWrites acknowledged;

    private LogDatabase(OwnedResources natives, Path path, Creation creation) throws RocksDBException {
        this.natives = natives;
        List<ColumnFamilyDescriptor> families = families(natives);
        this.statistics = natives.own(new Statistics());
        DBOptions options = natives.own(LogDatabaseOptions.database(statistics));
        if (creation == Creation.NEW) {
            options.setCreateIfMissing(true).setCreateMissingColumnFamilies(true).setErrorIfExists(true);
        }
        this.syncedWrites = natives.own(LogDatabaseOptions.syncedWrites());
        LogDatabaseOptions.requireDurable(options, syncedWrites);
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        this.db = natives.own(RocksDB.open(options, path.toString(), families, handles));
        handles.forEach(natives::own);
        this.meta = handles.get(1);
        this.log = handles.get(2);
        this.acknowledged = natives.own(AcknowledgedWrites.in(path));
    }

    static List<ColumnFamilyDescriptor> families(OwnedResources natives) {
        Cache cache = natives.own(LogDatabaseOptions.blockCache());
        ColumnFamilyOptions metaOptions = natives.own(LogDatabaseOptions.meta(cache));
        ColumnFamilyOptions logOptions = natives.own(LogDatabaseOptions.log(cache));
        return List.of(descriptor(DEFAULT, metaOptions), descriptor(META, metaOptions), descriptor(LOG, logOptions));
    }

    private enum Creation {
        NEW,
        EXISTING
    }

    /** Creates an empty database. Fails if one exists. */
    static LogDatabase create(Path path) throws RocksDBException {
        return open(path, Creation.NEW);
    }

    /**
     * Opens an existing database.
     *
     * @throws UnreadableException if it is corrupt or has a newer format
     */
    static LogDatabase open(Path path) throws RocksDBException, UnreadableException {
        return open(path, DamagedEnd.REFUSE);
    }

    static LogDatabase open(Path path, DamagedEnd damagedEnd) throws RocksDBException, UnreadableException {
        long expected;
        try {
            expected = checkFiles(path, damagedEnd);
        } catch (IOException e) {
            throw DirectoryErrors.inaccessible(path, e);
        }
        LogDatabase database = open(path, Creation.EXISTING);
        long found = database.db.getLatestSequenceNumber();
        if (found < expected) {
            database.close();
            throw UnreadableException.damaged("a database that ends at sequence number " + found
                    + ", although sequence number " + expected + " was acknowledged");
        }
        return database;
    }

    /** Removes unfinished writes, and returns the highest sequence number that the database must contain. */
    private static long checkFiles(Path path, DamagedEnd damagedEnd) throws IOException, RocksDBException, UnreadableException {
        RocksManifest manifest = RocksManifest.read(path);
        Optional<String> damage = manifest.damage();
        if (damage.isPresent()) {
            throw UnreadableException.damaged(damage.get());
        }
        try (RocksManifest.Cut cut = manifest.cutTornEnd()) {
            requireOwnColumnFamilies(path);
            WriteAheadLog wal = damagedEnd == DamagedEnd.DROP ? WriteAheadLog.dropDamagedEnd(path) : WriteAheadLog.check(path);
            long expected = wal.requireContinues(FlushedWrites.last(path));
            cut.keep();
            return expected;
        }
    }

    private static LogDatabase open(Path path, Creation creation) throws RocksDBException {
        OwnedResources natives = new OwnedResources();
        try {
            return new LogDatabase(natives, path, creation);
        } catch (RocksDBException | RuntimeException | Error e) {
            natives.close();
            throw e;
        }
    }

    private static void requireOwnColumnFamilies(Path path) throws RocksDBException, UnreadableException {
        Set<String> found = new TreeSet<>(RocksFiles.columnFamilies(path));
        if (!found.containsAll(COLUMN_FAMILIES)) {
            throw UnreadableException.damaged("a database with the column families " + found + ", not "
                    + new TreeSet<>(COLUMN_FAMILIES));
        }
        if (found.size() > COLUMN_FAMILIES.size()) {
            requireKnownFormat(path);
            throw UnreadableException.damaged("a database with the column families " + found + ", which no version creates");
        }
    }

    /** Opens the database read-only to check whether a newer release wrote it. */
    private static void requireKnownFormat(Path path) throws RocksDBException, UnreadableException {
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        try (ColumnFamilyOptions family = new ColumnFamilyOptions();
                DBOptions options = new DBOptions();
                RocksDB db = RocksDB.openReadOnly(options, path.toString(),
                        List.of(descriptor(DEFAULT, family), descriptor(META, family)), handles)) {
            byte[] format = db.get(handles.get(1), MetaKey.FORMAT.bytes());
            handles.forEach(ColumnFamilyHandle::close);
            if (format != null) {
                MetaCodec.format(format).requireKnown();
            }
        }
    }

    private static ColumnFamilyDescriptor descriptor(String name, ColumnFamilyOptions options) {
        return new ColumnFamilyDescriptor(name.getBytes(StandardCharsets.UTF_8), options);
    }

    RocksDB db() {
        return db;
    }

    ColumnFamilyHandle meta() {
        return meta;
    }

    ColumnFamilyHandle log() {
        return log;
    }

    /** Writes and syncs. */
    void write(WriteBatch batch) throws RocksDBException {
        db.write(syncedWrites, batch);
        acknowledged.note(db.getLatestSequenceNumber());
    }

    /** The number of WAL syncs since the database was opened. */
    long walSyncs() {
        return statistics.getTickerCount(TickerType.WAL_FILE_SYNCED);
    }

    /** The size of the SST files plus the memtables, which approximate the size of the WAL. */
    long sizeBytes() throws RocksDBException {
        return db.getAggregatedLongProperty("rocksdb.total-sst-files-size")
                + db.getAggregatedLongProperty("rocksdb.size-all-mem-tables");
    }

    @Override
    public void close() {
        natives.close();
    }
}
