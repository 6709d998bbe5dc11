package io.canvass.kv.store;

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
 */
public record StoreState(
        long appliedIndex, long appliedEpoch, long revision, long compactRevision, long keyCount, long stateHash) {
    static final StoreState EMPTY = new StoreState(0, 0, 0, 0, 0, HashChain.START);

    private static final int BYTES = 6 * Long.BYTES;

    byte[] encode() {
        return ByteBuffer.allocate(BYTES)
                .putLong(appliedIndex)
                .putLong(appliedEpoch)
                .putLong(revision)
                .putLong(compactRevision)
                .putLong(keyCount)
                .putLong(stateHash)
                .array();
    }

    static StoreState decode(byte[] row) {
        if (row.length != BYTES) {
            throw StoreException.damaged("its state row is " + row.length + " bytes long instead of " + BYTES);
        }
        ByteBuffer in = ByteBuffer.wrap(row);
        return new StoreState(in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getLong());
    }

    /** Returns the state with the higher applied index. */
    static StoreState later(StoreState one, StoreState other) {
        return one.appliedIndex >= other.appliedIndex ? one : other;
    }
}
