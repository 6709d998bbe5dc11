package io.canvass.kv.store;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.KeyState;
import io.canvass.kv.store.model.LockName;
import io.canvass.kv.store.model.StoreState;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Ticket;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * The pending writes of a batch of entries, layered over the database so that reads see them. The database is unchanged
 * until {@link #commit}. Not thread-safe.
 *
 * <p>Its maps are sorted, so that every replica iterates in the same order.
 */
final class ApplyBatch implements AutoCloseable {
    /** Minimum interval between samples that map log time to a revision. */
    static final long SAMPLE_MILLIS = 10_000;

    /**
     * A key's pending state and value. The value is empty for a deleted key.
     *
     * @param storedBytes the length of its record in {@code versions}
     * @param earlier what an earlier revision of this batch wrote to the key
     */
    record PendingKey(KeyState state, ByteString value, int storedBytes, long revision, @Nullable PendingKey earlier) {
        boolean exists() {
            return state.exists();
        }
    }

    private static final byte[] NO_AUTHORSHIP = new byte[0];

    private final Database database;
    private final WriteBatch writes = new WriteBatch();
    private final NavigableMap<byte[], PendingKey> keys = new TreeMap<>(Arrays::compareUnsigned);
    private final NavigableMap<byte[], Optional<byte[]>> rows = new TreeMap<>(Arrays::compareUnsigned);
    /** The changes of the revision being built. */
    private final List<byte[]> changes = new ArrayList<>();

    private final FolderUsage folderUsage = new FolderUsage(this);
    private final List<ChangeQueue.Change> queued = new ArrayList<>();
    private final BatchChanges feed = new BatchChanges();
    private final List<DeletedKeys.Deletion> deletions = new ArrayList<>();
    private final List<CountTable.Change> counted = new ArrayList<>();
    private final List<LeaseChange> leaseChanges = new ArrayList<>();
    private final List<Long> changedTickets =  new ArrayList<>();
    private final List<Ticket> turns = new ArrayList<>();
    private final Optional<byte[]> systemBefore;
    private final SystemState system;
    private final StoreState stateBefore;
    private final long indexBefore;
    private final long revisionBefore;
    /** Whether the store, including this batch's changes, is at format 2 or later. */
    private boolean hasSystemRows;
    /** The store's format, including this batch's changes. */
    private long knownFormat;
    private long revision;
    private long compactRevision;
    private long keyCount;
    private long stateHash;
    private long skippedDeletions;
    private final boolean wasMigrating;
    private boolean migrating;
    private boolean endsMigration;
    private boolean discards;

    /** The encoded authorship of the current command. */
    private byte[] authorship = NO_AUTHORSHIP;

    ApplyBatch(Database database, StoreState before) {
        this.database = database;
        Optional<SystemState> stored = database.newestSystemState();
        systemBefore = stored.map(SystemState::encode);
        system = stored.orElseGet(SystemState::new);
        hasSystemRows = stored.isPresent();
        knownFormat = database.newestFormat();
        stateBefore = before;
        indexBefore = before.appliedIndex();
        revisionBefore = before.revision();
        revision = revisionBefore;
        compactRevision = before.compactRevision();
        keyCount = before.keyCount();
        stateHash = before.stateHash();
        wasMigrating = before.migrating();
        migrating = wasMigrating;
    }

    Database database() {
        return database;
    }

    FolderUsage folderUsage() {
        return folderUsage;
    }

    SystemState system() {
        return system;
    }

    /**
     * Upgrades the store's format, which happens at the same entry on every replica. Until then, an older release can
     * open the store. The leader accepts a command that needs a new format only when all members support it.
     */
    void raiseFormat(long format) throws RocksDBException {
        if (format > knownFormat) {
            knownFormat = format;
            hasSystemRows = true;
            system.withAuth |= format >= Formats.SECURITY;
            writes.put(database.meta(), KeyLayout.FORMAT_KEY, KeyLayout.number(format));
        }
    }

    /** Whether the log has a command of {@link Formats#ETCD}. */
    boolean hasEtcdFormat() {
        return system.withResults && knownFormat >= Formats.ETCD;
    }

    long stateHash() {
        return stateHash;
    }

    /** The current revision, including any unsealed changes. */
    long revision() {
        return revision;
    }

    /** The revision for the next change. All changes share it until {@link #seal}. */
    long revisionOfChange() {
        return changes.isEmpty() ? revision + 1 : revision;
    }

    long compactRevision() {
        return compactRevision;
    }

    void compact(long to) {
        compactRevision = to;
        fold(HashChain.Event.COMPACTED, new byte[0], to, 0);
    }

    /** Attributes the following writes to this command's author. */
    void writeAs(Command command) {
        authorship = command.hasAuthorship() ? KeyLayout.authorship(command.getAuthorship()) : NO_AUTHORSHIP;
        folderUsage.writeAs(command);
    }

    /** Advances log time. It never goes back, even if a leader's clock does. */
    void reach(long timeMillis) {
        if (hasSystemRows) {
            system.timeMillis = Math.max(system.timeMillis, timeMillis);
        }
    }

    /**
     * Raises the revision and marks all earlier history as compacted, because writes that were lost before a restore or
     * recovery may have used the skipped revisions.
     */
    void raiseRevision(long by) {
        revision = Math.addExact(revision, by);
        compactRevision = revision;
        stateHash = HashChain.raise(stateHash, revision);
    }

    void reachFirstRevision() {
        if (revision == 0) {
            revision = 1;
            stateHash = HashChain.raise(stateHash, revision);
        }
    }

    KeyState key(byte[] key) {
        PendingKey pending = keys.get(key);
        KeyState known = pending != null ? pending.state() : database.recent().state(key);
        return known != null ? known : database.keyState(database.latest(), key);
    }

    /** The value of a key that this batch has written. */
    Optional<ByteString> pendingValue(byte[] key) {
        return Optional.ofNullable(keys.get(key)).map(PendingKey::value);
    }

    /** What this batch has written to the span's keys. Do not change it. */
    NavigableMap<byte[], PendingKey> pendingIn(KeySpan span) {
        return span.within(keys);
    }

    void put(byte[] key, KeyState before, KeyState after, ByteString value) throws RocksDBException {
        change(KeyLayout.PUT, key, before);
        if (!before.exists()) {
            counted.add(new CountTable.Change(key, revision, 1));
        }
        folderUsage.written(key, value.size());
        load(key, before, after, value);
    }

    /** Writes the key at its own revision, and records no change. */
    void load(byte[] key, KeyState before, KeyState after, ByteString value) throws RocksDBException {
        byte[] record = KeyLayout.putRecord(after, authorship, value);
        writes.put(database.index(), key, after.encode());
        writes.put(database.versions(), KeyLayout.versionKey(key, after.modRevision()), record);
        feed.add(after.modRevision(), KeyLayout.PUT, key, record);
        keyCount += before.exists() ? 0 : 1;
        stateHash = HashChain.put(stateHash, key, after, record, record.length - value.size());
        keys.compute(key, (_, earlier) -> new PendingKey(after, value, record.length, after.modRevision(), earlier));
    }

    /** @param key must exist */
    void delete(byte[] key) throws RocksDBException {
        delete(key, key(key));
    }

    void delete(byte[] key, KeyState before) throws RocksDBException {
        change(KeyLayout.DELETE, key, before);
        deletions.add(new DeletedKeys.Deletion(key, before, revision));
        counted.add(new CountTable.Change(key, revision, -1));
        folderUsage.deleted(key);
        deleteAt(key, revision);
    }

    /** Like {@link #load}, for a deletion. */
    void deleteAt(byte[] key, long at) throws RocksDBException {
        writes.delete(database.index(), key);
        byte[] record = KeyLayout.deleteRecord(authorship);
        writes.put(database.versions(), KeyLayout.versionKey(key, at), record);
        feed.add(at, KeyLayout.DELETE, key, record);
        keyCount--;
        stateHash = HashChain.delete(stateHash, key, at);
        keys.compute(key, (_, earlier) -> new PendingKey(KeyState.ABSENT, ByteString.EMPTY, record.length, at, earlier));
    }

    void putChanges(long at, byte[] row) throws RocksDBException {
        writes.put(database.changes(), KeyLayout.number(at), row);
    }

    long keyCount() {
        return keyCount;
    }

    boolean isMigrating() {
        return migrating;
    }

    void beginMigration() {
        migrating = true;
    }

    void endMigration(long compactedTo, long reached) throws RocksDBException {
        deleteRow(SystemLayout.automaticCompaction());
        migrating = false;
        endsMigration = true;
        compactRevision = compactedTo;
        revision = reached;
    }

    /** Deletes all keys, history and leases. The batch's reads do not show that, so it must take no further entry. */
    void discardData() throws RocksDBException {
        for (ColumnFamilyHandle family : List.of(database.index(), database.versions(), database.changes())) {
            writes.deleteRange(family, new byte[0], KeyLayout.beyondAllRows());
        }
        for (byte type : new byte[] {SystemLayout.LEASE, SystemLayout.ATTACHMENT, SystemLayout.MIGRATED_PART}) {
            writes.deleteRange(database.system(), new byte[] {type}, new byte[] {(byte) (type + 1)});
        }
        keyCount = 0;
        system.leases = 0;
        discards = true;
    }

    void ticketChanged(long token) {
        changedTickets.add(token);
    }

    void turnCame(Ticket holder) {
        ticketChanged(holder.getToken());
        turns.add(holder);
    }

    void lockChanged(LockName lock) {
        byte[] key = ByteBuffer.allocate(1 + lock.name().length).put(lock.space()).put(lock.name()).array();
        change(KeyLayout.LOCK, key, KeyState.ABSENT);
        feed.add(revision, KeyLayout.LOCK, key, new byte[0]);
    }

    BatchChanges feed() {
        return feed;
    }

    private void change(byte kind, byte[] key, KeyState before) {
        revision = revisionOfChange();
        changes.add(KeyLayout.change(kind, key));
        queued.add(new ChangeQueue.Change(
                revision, new KeyLayout.Changed(kind, key), before.modRevision(), kind == KeyLayout.LOCK ? 0 : storedBytes(key)));
    }

    private int storedBytes(byte[] key) {
        PendingKey pending = keys.get(key);
        return pending != null ? pending.storedBytes() : database.recent().storedBytes(key, compactRevision);
    }

    void fold(HashChain.Event event, byte[] name, long one, long other) {
        stateHash = HashChain.event(stateHash, event, name, one, other);
    }

    /** Finishes the current revision, if it has any changes. */
    void seal() throws RocksDBException {
        if (changes.isEmpty()) {
            return;
        }
        writes.put(database.changes(), KeyLayout.number(revision), changes.size() == 1 ? changes.getFirst() : joined());
        changes.clear();
        if (authorship.length > 0) {
            fold(HashChain.Event.AUTHORED, authorship, revision, 0);
        }
        sample();
    }

    /** Records the current revision under the log time, unless the last sample is recent. */
    void sample() throws RocksDBException {
        if (hasSystemRows && system.timeMillis >= system.sampledMillis + SAMPLE_MILLIS) {
            system.sampledMillis = system.timeMillis;
            putRow(SystemLayout.sample(system.timeMillis), KeyLayout.number(revision));
        }
    }

    private byte[] joined() {
        ByteBuffer row = ByteBuffer.allocate(changes.stream().mapToInt(change -> change.length).sum());
        changes.forEach(row::put);
        return row.array();
    }

    Optional<byte[]> row(byte[] row) {
        Optional<byte[]> pendingRows = rows.get(row);
        return pendingRows != null ? pendingRows : database.get(database.system(), database.latest(), row);
    }

    void putRow(byte[] row, byte[] value) throws RocksDBException {
        writes.put(database.system(), row, value);
        rows.put(row, Optional.of(value));
    }

    void deleteRow(byte[] row) throws RocksDBException {
        writes.delete(database.system(), row);
        rows.put(row, Optional.empty());
    }

    void leaseChanged(LeaseChange change) {
        leaseChanges.add(change);
    }

    List<LeaseChange> leaseChanges() {
        return leaseChanges;
    }

    List<Ticket> turns() {
        return turns;
    }

    List<Long> changedTickets() {
        return changedTickets;
    }

    /**
     * The first {@code limit} existing keys in the span, in ascending order, including pending changes. The list ends early with the
     * key that exceeds {@code maxBytes}.
     */
    List<byte[]> keysIn(KeySpan span, int limit, long maxBytes) {
        return merged(() -> database.keys(database.latest(), indexBefore, span), keys, PendingKey::exists, span, limit, maxBytes);
    }

    /** Like {@link #keysIn}, for system rows. */
    List<byte[]> rowsIn(KeySpan span, int limit) {
        return merged(() -> database.rows(database.latest(), indexBefore, span), rows, Optional::isPresent, span, limit, Long.MAX_VALUE);
    }

    private <T> List<byte[]> merged(
            Supplier<Cursor> cursor, NavigableMap<byte[], T> pendingRows, Predicate<T> present, KeySpan span, int limit, long maxBytes) {
        if (span.isEmpty() || limit == 0) {
            return List.of();
        }
        List<byte[]> found = new ArrayList<>();
        Map.Entry<byte[], T> pending = pendingRows.ceilingEntry(span.start().array());
        try (Cursor stored = cursor.get()) {
            stored.first();
            long bytes = 0;
            while (found.size() < limit && bytes <= maxBytes) {
                if (pending != null && span.endsAfter(pending.getKey())
                        && (!stored.isValid() || Arrays.compareUnsigned(pending.getKey(), stored.key()) <= 0)) {
                    if (present.test(pending.getValue())) {
                        found.add(pending.getKey());
                        bytes += found.getLast().length;
                    } else {
                        skippedDeletions++;
                    }
                    pending = pendingRows.higherEntry(pending.getKey());
                } else if (stored.isValid()) {
                    if (!pendingRows.containsKey(stored.key())) {
                        found.add(stored.key());
                        bytes += found.getLast().length;
                    }
                    // Advance only if another row is needed, because the search could step over many tombstones.
                    if (found.size() < limit) {
                        stored.next();
                    }
                } else {
                    break;
                }
            }
        }
        return found;
    }

    long skippedDeletions() {
        return skippedDeletions;
    }

    long writtenBytes() {
        return writes.getDataSize();
    }

    /** Atomically writes the batch together with the new applied index. */
    StoreState commit(long appliedIndex, long appliedEpoch) throws RocksDBException {
        StoreState after =
                new StoreState(appliedIndex, appliedEpoch, revision, compactRevision, keyCount, stateHash, migrating);
        writes.put(database.meta(), KeyLayout.STATE_KEY, after.encode());
        byte[] systemAfter = system.encode();
        if (hasSystemRows && !systemBefore.filter(before -> Arrays.equals(before, systemAfter)).isPresent()) {
            writes.put(database.meta(), KeyLayout.SYSTEM_KEY, systemAfter);
        }
        database.withoutKeys().beforeWrite(appliedIndex, keys, PendingKey::exists);
        database.withoutRows().beforeWrite(appliedIndex, rows, Optional::isPresent);
        if (endsMigration) {
            database.deleted().clear();
        } else {
            database.deleted().beforeWrite(revisionBefore, deletions);
        }
        database.countTable().beforeWrite(stateBefore, after, counted);
        if (migrating || wasMigrating || endsMigration) {
            database.changeQueue().clear();
        } else {
            database.changeQueue().add(revisionBefore, queued);
        }
        if (discards) {
            database.writeBetweenReclaims(writes);
        } else {
            database.write(writes);
        }
        database.countTable().written();
        if (migrating || wasMigrating) {
            database.recent().clear(migrating ? RecentKeys.SUSPENDED : revision);
        } else {
            database.recent().applied(keys, revision);
        }
        if (hasSystemRows) {
            database.systemStateWritten(systemAfter, knownFormat);
        }
        return after;
    }

    @Override
    public void close() {
        writes.close();
    }
}
