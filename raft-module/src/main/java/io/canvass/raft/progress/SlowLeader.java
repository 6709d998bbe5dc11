package io.canvass.raft.progress;

/**
 * A leader counts as slow, and has not handed over.
 *
 * @param nanos for how long it has counted as slow
 */
public record SlowLeader(long nanos, Stays why) {
    /** Why it still leads. Later releases may add values. */
    public enum Stays {
        /** It is finding out whether its own traffic is the reason, or is handing over. */
        CHECKING,
        /** Its round trips fell when it stopped sending, so its own traffic fills its link. */
        OWN_TRAFFIC,
        /** An operator has moved the leadership to it. */
        OPERATOR,
        /** It has tried to hand over before, and waits before the next attempt. */
        EARLIER_ATTEMPT
    }
}
