package io.canvass.raft.storage;

import java.nio.file.Path;
import java.util.UUID;

import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.Entry;
import io.canvass.raft.core.EntryKind;
import io.canvass.raft.core.HardState;
import io.canvass.raft.core.LogBase;
import io.canvass.raft.core.LogPosition;
import io.canvass.raft.core.ReplicaKey;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * Formats an empty directory with a new identity and epoch 0. An initial member's log gets one configuration entry,
 * which is identical on all nodes so that their logs match from the start. A joining node's log is empty.
 */
final class StoreFormatter {
    static final long FIRST_INDEX = 1;
    private static final long FIRST_EPOCH = 0;
    /** A constant, because the entry must be identical on all nodes. */
    private static final long FIRST_TIMESTAMP_MILLIS = 0;

    private StoreFormatter() {}

    static void format(DataDirectory directory, Formation formation) {
        Path unfinished = directory.newUnfinished();
        try (LogDatabase database = LogDatabase.create(unfinished);
                WriteBatch batch = new WriteBatch()) {
            put(batch, database, formation);
            database.write(batch);
        } catch (RocksDBException e) {
            throw DirectoryErrors.of(directory.path(), "an error when formatting it (" + e.getMessage() + ")",
                    "a disk that can be written to", "Check free space, inodes (df -i) and permissions, then restart"
                            + " this node to"
                            + " format the directory again.", e);
        }
        directory.publishUnfinished();
    }

    private static void put(WriteBatch batch, LogDatabase database, Formation formation) throws RocksDBException {
        switch (formation) {
            case Formation.Founding founding -> found(batch, database, founding);
            case Formation.Joining joining -> join(batch, database, joining);
            case Formation.Existing e -> throw new IllegalArgumentException("Cannot format a directory without an initial"
                    + " configuration");
        }
    }

    private static void found(WriteBatch batch, LogDatabase database, Formation.Founding founding)
            throws RocksDBException {
        StorageIdentity identity = new StorageIdentity(founding.clusterId(), founding.nodeId(), directoryId(founding));
        Entry first = firstEntry(founding.bootstrap());
        put(batch, database, StoreFormat.WHOLE_LOG, identity, founding.bootstrap(),
                new LogPosition(FIRST_EPOCH, FIRST_INDEX));
        batch.put(database.log(), EntryCodec.key(first.index()), EntryCodec.value(first));
    }

    /** Writes no entry. The leader will send the log or a snapshot. */
    private static void join(WriteBatch batch, LogDatabase database, Formation.Joining joining)
            throws RocksDBException {
        StorageIdentity identity = new StorageIdentity(
                joining.clusterId(), joining.nodeId(), joining.directoryId().orElseGet(UUID::randomUUID));
        put(batch, database, StoreFormat.LOG_FROM_NOTHING, identity, joining.known(), LogPosition.ZERO);
        LogBase base = new LogBase(LogPosition.ZERO, joining.known());
        put(batch, database, MetaKey.LOG_BASE, MetaCodec.base(MetaKey.LOG_BASE, base));
        put(batch, database, MetaKey.INSTALLING, MetaCodec.noBase(MetaKey.INSTALLING));
    }

    /** The directory ID from the first configuration, which the other initial voters expect, or else a random one. */
    private static UUID directoryId(Formation.Founding founding) {
        return founding.bootstrap().members().stream()
                .map(Configuration.Member::key)
                .filter(key -> key.nodeId().equals(founding.nodeId()) && !key.directoryId().equals(ReplicaKey.UNASSIGNED))
                .map(ReplicaKey::directoryId)
                .findFirst()
                .orElseGet(UUID::randomUUID);
    }

    private static void put(
            WriteBatch batch,
            LogDatabase database,
            int format,
            StorageIdentity identity,
            Configuration members,
            LogPosition logEnd)
            throws RocksDBException {
        put(batch, database, MetaKey.FORMAT, MetaCodec.format(StoreFormat.of(format)));
        put(batch, database, MetaKey.IDENTITY, MetaCodec.identity(identity));
        put(batch, database, MetaKey.HARD_STATE, MetaCodec.hardState(HardState.INITIAL));
        put(batch, database, MetaKey.BOOT, MetaCodec.boot(0));
        put(batch, database, MetaKey.BOOTSTRAP, MetaCodec.bootstrap(members));
        put(batch, database, MetaKey.LOG_END, MetaCodec.logEnd(logEnd));
    }

    static Entry firstEntry(Configuration bootstrap) {
        return new Entry(FIRST_INDEX, FIRST_EPOCH, EntryKind.CONFIGURATION, FIRST_TIMESTAMP_MILLIS, bootstrap.encode());
    }

    private static void put(WriteBatch batch, LogDatabase database, MetaKey key, byte[] value) throws RocksDBException {
        batch.put(database.meta(), key.bytes(), value);
    }
}
