package io.canvass.raft.transport;

import java.util.Arrays;

/**
 * The unanswered requests of one stream. This class numbers them consecutively, to translate between the correlation
 * IDs of the core and those on the wire. Not thread-safe.
 *
 * <p>The buffer grows up to a limit and then forgets the oldest request, so unanswered requests cannot exhaust memory.
 */
final class OutstandingRequests {
    /** Returned for a request that is not outstanding. */
    static final long NONE = -1;

    private static final int LEAST_CAPACITY = 64;

    private final int limit;
    private final long first;
    private long[] values = new long[LEAST_CAPACITY];

    // Increasing positions in the ring. The range [oldest, next) is in use.
    private long oldest;
    private long next;

    /**
     * @param first the number of the first request
     * @param limit the maximum number of requests; a power of two, at least {@value #LEAST_CAPACITY}
     */
    OutstandingRequests(long first, int limit) {
        this.first = first;
        this.limit = limit;
    }

    /** @return the number assigned to this request */
    long add(long value) {
        if (value < 0) {
            throw new IllegalArgumentException("A correlation ID must not be negative: " + value);
        }
        if (next - oldest == values.length) {
            makeRoom();
        }
        values[slot(next)] = value;
        return first + next++;
    }

    private void makeRoom() {
        if (values.length == limit) {
            oldest++;
            return;
        }
        long[] larger = new long[values.length * 2];
        Arrays.fill(larger, NONE);
        for (long at = oldest; at < next; at++) {
            larger[(int) (at & (larger.length - 1))] = values[slot(at)];
        }
        values = larger;
    }

    /** Removes the request with this number and returns its value, or {@link #NONE}. */
    long remove(long number) {
        long at = number - first;
        if (at < oldest || at >= next) {
            return NONE;
        }
        long value = values[slot(at)];
        values[slot(at)] = NONE;
        while (oldest < next && values[slot(oldest)] == NONE) {
            oldest++;
        }
        return value;
    }

    private int slot(long position) {
        return (int) (position & (values.length - 1));
    }
}
