package io.canvass.raft.runtime;

import java.time.Duration;
import java.util.OptionalLong;

/** What only the application knows about its replica's health. The core thread calls these methods, so they must not block or throw. */
public interface ApplicationVitals {
    /** Reports nothing. */
    ApplicationVitals NONE = new ApplicationVitals() {};

    /** Whether this replica cannot store more, as on a nearly full disk. A leader then hands over if the other voters can. */
    default boolean isUnfit() {
        return false;
    }

    /**
     * How many more bytes the log's disk takes before this replica {@link #isUnfit is unfit}; 0 or less if none. A
     * leader holds no more than this for its peers.
     */
    default long spareBytes() {
        return isUnfit() ? 0 : Long.MAX_VALUE;
    }

    /** How long the application's own calls to the current leader have brought no sign of life. */
    default Duration unansweredFor() {
        return Duration.ZERO;
    }

    /** The age of the oldest running read of the state that a follower's command waits for. */
    default Duration stateStalledFor() {
        return Duration.ZERO;
    }

    /**
     * Whether a large transfer, such as a backup, may be on this host's link. It should wait while
     * {@link RaftNode#pausesTransfers}. A leader does not judge its link until then, or for a minute.
     */
    default boolean isSending() {
        return false;
    }

    /** The CPU time of this process since its start. Without it, a leader that is starved of CPU is taken to be busy, and stays. */
    default OptionalLong cpuNanos() {
        return OptionalLong.empty();
    }
}
