package io.canvass.raft.core;

/**
 * One entry of the replicated log.
 *
 * @param index the position in the log, starting at 1
 * @param epoch the epoch of the leader that created the entry; 0 only for the bootstrap entry
 * @param timestampMillis the time at which the leader created the entry, in milliseconds since 1970. The leader sets
 *     it only for commands, and uses 0 for other entries. The timestamp follows the leader's wall clock but may differ
 *     from it. It is not monotonic, and it is the only time source that a state machine may use
 * @param data opaque to Raft, except for {@link EntryKind#CONFIGURATION}
 */
public record Entry(long index, long epoch, EntryKind kind, long timestampMillis, Bytes data) {
    /** Fixed overhead that each entry counts towards byte limits, in addition to its data. */
    public static final int OVERHEAD_BYTES = 32;

    public Entry {
        if (index < 1 || epoch < 0) {
            throw new IllegalArgumentException("Invalid entry: index " + index + ", epoch " + epoch);
        }
    }

    /** The size that counts towards byte limits. */
    public int sizeBytes() {
        return data.size() + OVERHEAD_BYTES;
    }
}
