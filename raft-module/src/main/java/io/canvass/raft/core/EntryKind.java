package io.canvass.raft.core;

/** The type of a log entry. The codes are stored on disk and sent to peers, so they must never change. */
public enum EntryKind {
    /**
     * The first entry of each epoch. A leader can commit entries of earlier epochs only by committing an entry of its
     * own epoch.
     */
    LEADER_CHANGE(1),
    /** A {@link Configuration}. It takes effect when it is appended, before it is committed. */
    CONFIGURATION(2),
    /** A command for the state machine. */
    COMMAND(3);

    private final int code;

    EntryKind(int code) {
        this.code = code;
    }

    public int code() {
        return code;
    }

    /** @throws IllegalArgumentException for a code that this version does not know */
    public static EntryKind ofCode(int code) {
        return switch (code) {
            case 1 -> LEADER_CHANGE;
            case 2 -> CONFIGURATION;
            case 3 -> COMMAND;
            default -> throw new IllegalArgumentException("Unknown kind of log entry: " + code);
        };
    }
}
