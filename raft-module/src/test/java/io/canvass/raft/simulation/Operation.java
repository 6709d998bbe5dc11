package io.canvass.raft.simulation;

import java.util.Optional;

/**
 * A client's operation on one key, and its result.
 *
 * @param invoked the call time, in a total order of all client events
 * @param returned the return time, or {@link #NEVER} if the outcome is unknown
 * @param value the value written or read
 * @param expected the value that a {@link Kind#COMPARE_AND_SET} expects
 * @param succeeded whether a completed compare-and-set found that value
 */
public record Operation(
        String key,
        Kind kind,
        long invoked,
        long returned,
        Optional<String> value,
        Optional<String> expected,
        boolean succeeded) {
    public static final long NEVER = Long.MAX_VALUE;

    public enum Kind {
        READ,
        WRITE,
        COMPARE_AND_SET
    }

    public boolean isPending() {
        return returned == NEVER;
    }
}
