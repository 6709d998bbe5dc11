package io.canvass.raft.progress;

/** Why a running replica cannot do its work. Later releases may add values. */
public enum Impairment {
    /** A write to its log does not finish. */
    LOG_STALLED,
    /** Its state machine does not apply the committed entries, or cannot be read. */
    APPLY_STALLED,
    /** It leads and commits nothing, although a majority could store the entries. */
    COMMIT_STALLED,
    /** It leads, and so many voters cannot call it that the rest is no majority, or is one only through detours. */
    UNREACHABLE,
    /** It follows a leader that does not answer its calls, or its large packets reach no majority. */
    CUT_OFF,
    /** It fell ten election timeouts behind the others, and is not yet within three. It may await a snapshot. */
    BEHIND,
    /** Its application has declared that it cannot store more, as on a nearly full disk. */
    DECLARED
}
