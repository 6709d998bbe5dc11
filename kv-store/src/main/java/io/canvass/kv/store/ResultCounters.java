package io.canvass.kv.store;

import java.nio.ByteBuffer;

/** The part of {@link SystemState} that describes {@link ResultQueue} and {@link LargeResults}. Mutable and not thread-safe. */
final class ResultCounters {
    static final int BYTES = 9 * Long.BYTES;

    /** The queue has the sequence numbers from this one up to, but not including, {@code next}. */
    long first;
    long next;
    /** No row in the queue is older. Most entries therefore need no read to learn that nothing is due. */
    long oldestMillis;
    /** The number of results in the queue. */
    long stored;
    /** The number of results that have left the queue. */
    long evicted;

    /** Like {@link #first}, {@link #next} and {@link #oldestMillis}, for the large results. */
    long firstLarge;
    long nextLarge;
    long oldestLargeMillis;
    long largeBytes;

    void writeTo(ByteBuffer row) {
        row.putLong(first).putLong(next).putLong(oldestMillis).putLong(stored).putLong(evicted);
        row.putLong(firstLarge).putLong(nextLarge).putLong(oldestLargeMillis).putLong(largeBytes);
    }

    void readFrom(ByteBuffer row) {
        first = row.getLong();
        next = row.getLong();
        oldestMillis = row.getLong();
        stored = row.getLong();
        evicted = row.getLong();
        firstLarge = row.getLong();
        nextLarge = row.getLong();
        oldestLargeMillis = row.getLong();
        largeBytes = row.getLong();
    }
}
