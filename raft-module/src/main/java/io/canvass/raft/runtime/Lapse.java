package io.canvass.raft.runtime;

/**
 * A time of more than an election timeout in which a leader had no contact with a majority, and after which it still
 * led. That happens if its process was paused while the others could not elect another leader.
 *
 * @param begunAtMillis the last contact before it, in wall-clock milliseconds since 1970
 * @param tookMillis the time until the next contact
 */
public record Lapse(long epoch, long begunAtMillis, long tookMillis) {
    /** A replica keeps this many. */
    public static final int MAX_KEPT = 64;
}
