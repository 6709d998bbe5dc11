package io.canvass.raft.core;

import java.nio.ByteBuffer;

/**
 * The data of an entry of kind {@link EntryKind#LEADER_CHANGE}: the leader's node ID, and optionally a zero byte and
 * its wall clock. The clock is not the entry's timestamp, because timestamps continue from the log and never jump.
 */
public final class LeaderChange {
    private static final int CLOCK_BYTES = 1 + Long.BYTES;

    private LeaderChange() {}

    /** @param wallClockMillis milliseconds since 1970; left out unless it is positive */
    public static Bytes data(String nodeId, long wallClockMillis) {
        Bytes id = Bytes.ofUtf8(nodeId);
        if (wallClockMillis <= 0) {
            return id;
        }
        ByteBuffer data = ByteBuffer.allocate(id.size() + CLOCK_BYTES);
        return Bytes.wrap(data.put(id.array()).put((byte) 0).putLong(wallClockMillis).array());
    }

    /** The leader's wall clock at its election, in milliseconds since 1970; 0 if the data has none. */
    public static long wallClockMillis(Bytes data) {
        int start = data.size() - CLOCK_BYTES;
        return start >= 0 && data.array()[start] == 0 ? ByteBuffer.wrap(data.array()).getLong(start + 1) : 0;
    }
}
