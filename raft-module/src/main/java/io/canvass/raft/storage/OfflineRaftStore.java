package io.canvass.raft.storage;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;

import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.Effect;
import io.canvass.raft.core.Entry;
import io.canvass.raft.core.EntryKind;
import io.canvass.raft.core.HardState;
import io.canvass.raft.core.LogBase;
import io.canvass.raft.core.LogPosition;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.core.Token;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * Operations on the Raft directory of a stopped node: inspect it, restore a backup, or recover from a lost majority.
 * Each takes the directory lock, so it fails while the node runs. These operations bypass Raft's safety guarantees, and
 * the caller is responsible for using them correctly.
 */
public final class OfflineRaftStore {
    private OfflineRaftStore() {}

    /**
     * A summary of a directory's contents.
     *
     * @param logBegin the position before the first entry
     * @param configuration the latest configuration, committed or not
     */
    public record Contents(
            StorageIdentity identity,
            HardState hardState,
            LogPosition logBegin,
            LogPosition logEnd,
            Configuration configuration) {}

    /**
     * Reads and verifies a directory without changing its data.
     *
     * @throws StorageException if the store is missing, in use, corrupt or in a newer format
     */
    public static Contents look(Path raftDirectory) {
        RocksLibrary.load();
        try (OwnedResources resources = new OwnedResources()) {
            DataDirectory directory = claimFormatted(raftDirectory, resources);
            LogDatabase database = resources.own(LogDatabase.open(directory.database()));
            StoredMeta meta = StoredMeta.read(database);
            LogScan log = LogScan.run(database, meta.logBegin());
            DirectoryCheck.requireConsistent(meta, log);
            DirectoryCheck.requireReadableConfigurations(log);
            return new Contents(meta.identity(), meta.hardState(), meta.logBegin(), log.shape().end(),
                    latestConfiguration(meta, log));
        } catch (UnreadableException e) {
            throw DirectoryErrors.unreadable(raftDirectory, e);
        } catch (RocksDBException e) {
            throw DirectoryErrors.unopenable(raftDirectory, e);
        }
    }

    /** The returned configuration may be uncommitted. */
    static Configuration latestConfiguration(StoredMeta meta, LogScan log) {
        if (!log.configurations().isEmpty()) {
            return Configuration.decode(log.configurations().getLast().data());
        }
        LogBase base = meta.base();
        return base == null ? meta.bootstrap() : base.configuration();
    }

    /** @throws StorageException if the directory is not formatted; nothing is created */
    private static DataDirectory claimFormatted(Path raftDirectory, OwnedResources resources) {
        if (!RocksRaftStore.isFormatted(raftDirectory)) {
            throw DirectoryErrors.of(raftDirectory, "no Raft store", "the store of a node that has been started before",
                    "Specify the node's data directory (kv.data-dir).");
        }
        return resources.own(DataDirectory.claim(raftDirectory));
    }

    /**
     * Formats an empty directory for a cluster restored from a backup. The log starts after {@code base} and contains
     * one command in a new epoch. Nodes given the same arguments get identical logs. Formatting is atomic.
     *
     * @param base the backup's last log position, with the members of the new cluster
     * @param first the first command of the new cluster
     * @param timestampMillis the command's timestamp; must be the same on every node
     * @return the identity, with a new directory ID
     * @throws StorageException if the directory is not empty or cannot be written
     * @throws IllegalArgumentException if the node is not a voter of the new cluster
     */
    public static StorageIdentity begin(
            Path raftDirectory, UUID clusterId, String nodeId, LogBase base, Bytes first, long timestampMillis) {
        if (!base.configuration().isVoter(ReplicaKey.ofNode(nodeId))) {
            throw new IllegalArgumentException("Node \"" + nodeId + "\" is not in the list of voters, "
                    + nodeIds(base.configuration().voters()) + ". Nothing was written.");
        }
        RocksLibrary.load();
        StorageIdentity identity = new StorageIdentity(clusterId, nodeId, UUID.randomUUID());
        try (OwnedResources resources = new OwnedResources()) {
            DataDirectory directory = resources.own(DataDirectory.claim(raftDirectory));
            if (directory.isFormatted()) {
                throw DirectoryErrors.of(directory.path(), "a Raft store", "an empty directory",
                        "Restore into an empty directory. Nothing here was changed.");
            }
            Path unfinished = directory.newUnfinished();
            try (LogDatabase database = LogDatabase.create(unfinished);
                    WriteBatch batch = new WriteBatch()) {
                Entry entry = new Entry(base.position().index() + 1, base.position().epoch() + 1, EntryKind.COMMAND,
                        timestampMillis, first);
                put(batch, database, identity, base, entry);
                database.write(batch);
            }
            directory.publishUnfinished();
            return identity;
        } catch (RocksDBException e) {
            throw DirectoryErrors.unopenable(raftDirectory, e);
        }
    }

    private static void put(
            WriteBatch batch, LogDatabase database, StorageIdentity identity, LogBase base, Entry first)
            throws RocksDBException {
        HardState state = new HardState(first.epoch(), ReplicaKey.NONE, ReplicaKey.NONE);
        LogPosition end = new LogPosition(first.epoch(), first.index());
        put(batch, database, MetaKey.FORMAT, MetaCodec.format(StoreFormat.of(StoreFormat.LOG_WITH_BASE)));
        put(batch, database, MetaKey.IDENTITY, MetaCodec.identity(identity));
        put(batch, database, MetaKey.HARD_STATE, MetaCodec.hardState(state));
        put(batch, database, MetaKey.BOOT, MetaCodec.boot(0));
        put(batch, database, MetaKey.BOOTSTRAP, MetaCodec.bootstrap(base.configuration()));
        put(batch, database, MetaKey.LOG_END, MetaCodec.logEnd(end));
        put(batch, database, MetaKey.LOG_BASE, MetaCodec.base(MetaKey.LOG_BASE, base));
        put(batch, database, MetaKey.INSTALLING, MetaCodec.noBase(MetaKey.INSTALLING));
        batch.put(database.log(), EntryCodec.key(first.index()), EntryCodec.value(first));
    }

    private static void put(WriteBatch batch, LogDatabase database, MetaKey key, byte[] value)
            throws RocksDBException {
        batch.put(database.meta(), key.bytes(), value);
    }

    /**
     * Makes this node the only voter of a cluster with a new ID, by appending a configuration and a command in a higher
     * epoch. When the node starts, it commits its whole log, including unacknowledged entries. Entries that only other
     * members had are lost.
     *
     * <p>The cluster ID is changed first. If a crash follows, the node cannot be elected; call this method again.
     *
     * @param clusterId the new ID, which keeps members of the old cluster out
     * @param appliedIndex the applied index of this node's state machine
     * @param command appended after the configuration
     * @param timestampMillis the timestamp of both entries
     * @throws StorageException if {@link #look} fails, the log does not match the state machine, or the node is not a
     *     member according to its log; nothing is changed in these cases. Also thrown if a write fails
     */
    public static void goOnAlone(
            Path raftDirectory, UUID clusterId, long appliedIndex, Bytes command, long timestampMillis) {
        Contents before = look(raftDirectory);
        Configuration.Member self = memberOf(raftDirectory, before);
        // Finishes an interrupted snapshot installation, and refuses a log that does not match the state.
        open(raftDirectory, before.identity(), appliedIndex).close();
        Contents settled = look(raftDirectory);
        StorageIdentity renamed = new StorageIdentity(
                clusterId, before.identity().nodeId(), before.identity().directoryId());
        rename(raftDirectory, renamed);
        Configuration alone = Configuration.ofVoters(List.of(self.as(renamed.replica())));
        long epoch = settled.hardState().epoch() + 1;
        long index = settled.logEnd().index() + 1;
        List<Entry> entries = List.of(
                new Entry(index, epoch, EntryKind.CONFIGURATION, timestampMillis, alone.encode()),
                new Entry(index + 1, epoch, EntryKind.COMMAND, timestampMillis, command));
        try (RocksRaftStore store = open(raftDirectory, renamed, appliedIndex)) {
            store.write(List.of(new Effect.Persist(
                    Token.NOTHING,
                    new HardState(epoch, ReplicaKey.NONE, ReplicaKey.NONE),
                    new Effect.LogWrite(0, entries))));
        }
    }

    private static Configuration.Member memberOf(Path raftDirectory, Contents contents) {
        return contents.configuration().members().stream()
                .filter(member -> member.key().matches(contents.identity().replica()))
                .findFirst()
                .orElseThrow(() -> DirectoryErrors.of(raftDirectory, "the log of node \"" + contents.identity().nodeId()
                        + "\", which does not list that node as a member (members: "
                        + nodeIds(contents.configuration().members()) + ")",
                        "the log of a member", "Recover from another surviving node, or restore a snapshot."));
    }

    private static String nodeIds(List<Configuration.Member> members) {
        return members.stream().map(member -> member.key().nodeId()).collect(Collectors.joining(", "));
    }

    private static RocksRaftStore open(Path raftDirectory, StorageIdentity identity, long appliedIndex) {
        RocksRaftStore store = RocksRaftStore.open(
                raftDirectory, Formation.existing(identity.nodeId(), Optional.of(identity.clusterId())));
        try {
            store.recovered(appliedIndex);
            return store;
        } catch (RuntimeException e) {
            store.close();
            throw e;
        }
    }

    private static void rename(Path raftDirectory, StorageIdentity identity) {
        try (OwnedResources resources = new OwnedResources()) {
            DataDirectory directory = claimFormatted(raftDirectory, resources);
            LogDatabase database = resources.own(LogDatabase.open(directory.database()));
            try (WriteBatch batch = new WriteBatch()) {
                put(batch, database, MetaKey.IDENTITY, MetaCodec.identity(identity));
                database.write(batch);
            }
        } catch (UnreadableException e) {
            throw DirectoryErrors.unreadable(raftDirectory, e);
        } catch (RocksDBException e) {
            throw DirectoryErrors.unopenable(raftDirectory, e);
        }
    }
}
