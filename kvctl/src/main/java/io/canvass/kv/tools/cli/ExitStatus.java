package io.canvass.kv.tools.cli;

/** The exit statuses of kvctl, for use in scripts. */
public final class ExitStatus {
    /** Done, or the answer is yes. */
    public static final int DONE = 0;
    /** Refused, failed, or the answer is no: nothing was changed. */
    public static final int REFUSED = 1;
    /** The command line is invalid. */
    public static final int USAGE = 2;
    /** The node or cluster is unavailable. Nothing was changed, and a retry may succeed. */
    public static final int UNAVAILABLE = 3;
    /** The request was sent, but its outcome is unknown. */
    public static final int UNKNOWN = 4;

    private ExitStatus() {}
}
