package io.canvass.kv.store;

import java.util.Optional;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.canvass.kv.store.model.CommandRefusals;
import io.canvass.kv.store.model.KeyState;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.proto.kv.v1.KeyValue;
import io.canvass.proto.kv.v1.Put;
import io.canvass.proto.kv.v1.Refused;
import io.canvass.raft.core.Bytes;
import org.rocksdb.RocksDBException;

/** Writes user keys to an {@link ApplyBatch} and maintains their lease attachments. */
final class Keys {
    private final ApplyBatch batch;
    private final Leases leases;
    private Shown shown = Shown.VALUES;

    Keys(ApplyBatch batch, Leases leases) {
        this.batch = batch;
        this.leases = leases;
    }

    /** Why the put cannot be applied to the current state; empty if it can. */
    Optional<Refused> whyNot(Put put) {
        return switch (put.getLifeCase()) {
            case LIFE_NOT_SET, KEEP_LEASE -> Optional.empty();
            case LEASE -> leases.find(put.getLease()).isPresent()
                    ? Optional.empty()
                    : Optional.of(Leases.notFound(put.getLease()));
            case TTL_MILLIS -> leases.whyNotGranted();
        };
    }

    /** Why the put cannot keep the key's value or lease; empty if it can, or keeps neither. */
    static Optional<Refused> whyNotKept(Put put, KeyState before) {
        return before.exists() || !(put.getKeepValue() || put.hasKeepLease())
                ? Optional.empty()
                : Optional.of(CommandRefusals.of(Refused.Reason.KEY_NOT_FOUND, "The key does not exist.").build());
    }

    /** Why a single put that passed {@link #whyNotKept} exceeds the {@link FolderUsage}; empty if it does not. */
    Optional<Refused> whyNoSpace(Put put, byte[] key, KeyState before) {
        int valueBytes = (put.getKeepValue() ? value(key, before) : put.getValue()).size();
        return batch.folderUsage().whyNot(batch.folderUsage().growth(key, valueBytes), valueBytes);
    }

    /** @param put a put that passed {@link #whyNot} and {@link #whyNotKept} */
    KeyState put(Put put, byte[] key, KeyState before) throws RocksDBException {
        long lease = switch (put.getLifeCase()) {
            case LIFE_NOT_SET -> 0;
            case LEASE -> put.getLease();
            case KEEP_LEASE -> before.lease();
            case TTL_MILLIS -> leases.grant(put.getTtlMillis(), Leases.Ownership.ANONYMOUS);
        };
        return put(key, before, put.getKeepValue() ? value(key, before) : put.getValue(), lease);
    }

    KeyState put(byte[] key, KeyState before, ByteString value, long lease) throws RocksDBException {
        if (lease != before.lease()) {
            if (lease != 0) {
                leases.attach(lease, SystemLayout.ATTACHED_KEY, key);
            }
            detach(key, before);
        }
        KeyState after = before.written(batch.revisionOfChange(), lease);
        batch.put(key, before, after, value);
        return after;
    }

    /** @param before the state of an existing key */
    void delete(byte[] key, KeyState before) throws RocksDBException {
        detach(key, before);
        batch.delete(key, before);
    }

    private void detach(byte[] key, KeyState before) throws RocksDBException {
        if (before.lease() != 0) {
            leases.detach(before.lease(), SystemLayout.ATTACHED_KEY, key);
        }
    }

    /** Whether results include the values that the command requested. */
    enum Shown {
        VALUES,
        /** Metadata only, because no caller reads the result. */
        VERSIONS
    }

    void show(Shown what) {
        shown = what;
    }

    /** Builds the result entry for a command that requested the value. */
    KeyValue shown(ByteString name, byte[] key, KeyState state) {
        KeyValue entry = withoutValue(name, state);
        return shown == Shown.VALUES ? entry.toBuilder().setValue(value(key, state)).build() : entry;
    }

    /** @param state the state of an existing key */
    ByteString value(byte[] key, KeyState state) {
        return batch.pendingValue(key).orElseGet(() -> {
            Database database = batch.database();
            StoredValue stored = Reads.existing(database, database.latest(), Bytes.wrap(key), state);
            return UnsafeByteOperations.unsafeWrap(stored.value().array());
        });
    }

    static KeyValue withoutValue(ByteString name, KeyState state) {
        return KeyValue.newBuilder()
                .setKey(name)
                .setCreateRevision(state.createRevision())
                .setModRevision(state.modRevision())
                .setVersion(state.version())
                .setLease(state.lease())
                .build();
    }
}
