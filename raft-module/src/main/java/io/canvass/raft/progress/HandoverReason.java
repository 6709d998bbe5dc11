package io.canvass.raft.progress;

/** Why a leader gives up leadership by itself. All but the last two are {@link Impairment impairments} of the leader. */
public enum HandoverReason {
    LOG_STALLED,
    APPLY_STALLED,
    COMMIT_STALLED,
    UNREACHABLE,
    DECLARED,
    /** Another voter would be far faster. */
    SLOW,
    /** Another voter has a higher priority. */
    PRIORITY
}
