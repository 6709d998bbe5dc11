package io.canvass.raft.storage;

/** Stored data is corrupt or too new. Callers add the directory and rethrow it as a {@link StorageException}. */
final class UnreadableException extends Exception {
    private static final long serialVersionUID = 1L;

    /**
     * The advice is cautious because a voter that lost its log could elect a leader that lacks committed entries. The
     * state must be removed too, or it would be ahead of the empty log.
     */
    static final String REPLACE = "Keep this directory as it is for analysis. If every other voter is running and has"
            + " caught up with the leader, move the node's whole data directory away, both log and state, and start the"
            + " node again. It joins as a new replica and receives all data from the leader. Do not do this while"
            + " another voter is down or behind: a voter that has lost its log could help to elect a leader that lacks"
            + " committed entries.";

    private static final String UPGRADE = "Start this node with the version of Canvass that wrote this data, or a newer one.";

    private enum Kind { DAMAGED, NEWER }

    private final Kind kind;
    private final String whatToDo;

    private UnreadableException(Kind kind, String what, String whatToDo) {
        super(what);
        this.kind = kind;
        this.whatToDo = whatToDo;
    }

    /** @param what a phrase such as "log entry 7 fails its checksum" */
    static UnreadableException damaged(String what) {
        return new UnreadableException(Kind.DAMAGED, what, REPLACE);
    }

    /** Like {@link #damaged}, if only the end of the write-ahead log is affected. */
    static UnreadableException damagedEnd(String what) {
        return new UnreadableException(Kind.DAMAGED, what, REPLACE + " If no majority of the voters can start, see"
                + " kvctl recover --drop-damaged-end.");
    }

    /** @param what a phrase that names the release, if it is known */
    static UnreadableException newer(String what) {
        return new UnreadableException(Kind.NEWER, what, UPGRADE);
    }

    boolean isDamage() {
        return kind == Kind.DAMAGED;
    }

    String what() {
        return String.valueOf(getMessage());
    }

    String whatToDo() {
        return whatToDo;
    }
}
