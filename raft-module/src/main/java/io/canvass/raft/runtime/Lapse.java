package io.canvass.raft.runtime;

/**
 * A time of more than an election timeout in which a replica was out of contact, and of which it has no
 * {@link Election}. The usual reason is a pause of its process.
 *
 * @param led true if the replica led without contact with a majority, and still led afterwards. False if it did not
 *     lead, and did not run
 * @param begunAtMillis in wall-clock milliseconds since 1970
 */
public record Lapse(long epoch, boolean led, long begunAtMillis, long tookMillis) {
    /** A replica keeps this many. */
    public static final int MAX_KEPT = 64;
}
