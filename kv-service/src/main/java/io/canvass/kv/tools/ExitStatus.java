package io.canvass.kv.tools;

/** The exit statuses of kvctl, for use in scripts. */
final class ExitStatus {
    /** Done, or the answer is yes. */
    static final int DONE = 0;
    /** Refused, failed, or the answer is no: nothing was changed. */
    static final int REFUSED = 1;
    /** The command line is invalid. */
    static final int USAGE = 2;
    /** The node or cluster is unavailable. Nothing was changed, and a retry may succeed. */
    static final int UNAVAILABLE = 3;
    /** The request was sent, but its outcome is unknown. */
    static final int UNKNOWN = 4;

    private ExitStatus() {}
}
