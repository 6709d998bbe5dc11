package io.canvass.kv.store.model;

import java.nio.ByteBuffer;

/**
 * The store's position and counters. They are stored as one row, in the same batch as the data.
 *
 * @param appliedIndex the index of the last applied entry; 0 if there is none
 * @param appliedEpoch the epoch of that entry
 * @param revision the revision of the last change; 0 if there is none
 * @param compactRevision the revision below which history is compacted; 0 if none is
 * @param keyCount the number of existing keys
 * @param stateHash the {@link HashChain} of all changes. It is the same on all replicas at the same index, regardless
 *     of how they batched the entries
 * @param migrating whether a migration is loading the store, which hides its data and refuses other writes
 */
public record StoreState(
        long appliedIndex, long appliedEpoch, long revision, long compactRevision, long keyCount, long stateHash, boolean migrating) {
    /** The hash of an empty store. It is non-zero, to distinguish it from a value that was never written. */
    public static final long EMPTY_HASH = 0x43616e7661737331L;
    public static final StoreState EMPTY = new StoreState(0, 0, 0, 0, 0, EMPTY_HASH);

    private static final int BYTES = 6 * Long.BYTES;

    /** A state outside a migration. */
    public StoreState(long appliedIndex, long appliedEpoch, long revision, long compactRevision, long keyCount, long stateHash) {
        this(appliedIndex, appliedEpoch, revision, compactRevision, keyCount, stateHash, false);
    }

    /** @throws MigratingException during a migration */
    public void requireVisible() {
        if (migrating) {
            throw new MigratingException();
        }
    }

    public byte[] encode() {
        return ByteBuffer.allocate(migrating ? BYTES + 1 : BYTES)
                .putLong(appliedIndex)
                .putLong(appliedEpoch)
                .putLong(revision)
                .putLong(compactRevision)
                .putLong(keyCount)
                .putLong(stateHash)
                .array();
    }

    public static StoreState decode(byte[] row) {
        if (row.length != BYTES && row.length != BYTES + 1) {
            throw StoreException.damaged("its state row is " + row.length + " bytes long instead of " + BYTES);
        }
        ByteBuffer in = ByteBuffer.wrap(row);
        return new StoreState(in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.hasRemaining());
    }

    /** Returns the state with the higher applied index. */
    public static StoreState later(StoreState one, StoreState other) {
        return one.appliedIndex >= other.appliedIndex ? one : other;
    }
}
