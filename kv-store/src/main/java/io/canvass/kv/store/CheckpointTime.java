package io.canvass.kv.store;

import java.nio.ByteBuffer;

import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.kv.store.model.StoreException;

/**
 * The stored lease time, in which checkpoints record deadlines. See the node's {@code CheckpointClock}.
 *
 * @param millis the time of the last checkpoint
 * @param voidUntilMillis deadlines up to this time count as not recorded
 */
public record CheckpointTime(long millis, long voidUntilMillis) {
    static final CheckpointTime NONE = new CheckpointTime(0, 0);

    private static final int BYTES = 2 * Long.BYTES;

    CheckpointTime advancedTo(long otherMillis) {
        return new CheckpointTime(Math.max(millis, otherMillis), voidUntilMillis);
    }

    /** Skips past every recorded deadline, which voids them all without rewriting a million leases. */
    CheckpointTime voided() {
        long beyond = millis + 2 * ApplyLimits.MAX_TTL_MILLIS;
        return new CheckpointTime(beyond, beyond);
    }

    byte[] encode() {
        return ByteBuffer.allocate(BYTES).putLong(millis).putLong(voidUntilMillis).array();
    }

    static CheckpointTime decode(byte[] row) {
        if (row.length != BYTES) {
            throw StoreException.damaged("its lease time is " + row.length + " bytes long instead of " + BYTES);
        }
        ByteBuffer in = ByteBuffer.wrap(row);
        return new CheckpointTime(in.getLong(), in.getLong());
    }
}
