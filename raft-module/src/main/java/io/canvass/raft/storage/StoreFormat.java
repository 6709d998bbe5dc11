package io.canvass.raft.storage;

/**
 * The version of a store's layout.
 *
 * @param number increases with each layout that older releases cannot read
 * @param writtenBy the release that first wrote this format to the directory, for error messages
 */
record StoreFormat(int number, String writtenBy) {
    /** The log starts at entry 1. A new cluster uses this format. */
    static final int WHOLE_LOG = 1;
    /**
     * Adds {@link MetaKey#LOG_BASE} and {@link MetaKey#INSTALLING}, so that the log can be compacted. The first write
     * of either record upgrades the directory permanently.
     */
    static final int LOG_WITH_BASE = 2;
    /**
     * Like {@link #LOG_WITH_BASE}, for a directory formatted to join a cluster. Its log started empty with a base at
     * index 0, and {@link MetaKey#BOOTSTRAP} holds the members reported when joining. No directory is upgraded to this
     * format.
     */
    static final int LOG_FROM_NOTHING = 3;

    private static final int NEWEST = LOG_FROM_NOTHING;

    static StoreFormat of(int number) {
        String version = StoreFormat.class.getPackage().getImplementationVersion();
        return new StoreFormat(number, "Canvass " + (version == null ? "(a build without a version)" : version));
    }

    boolean knowsBases() {
        return number >= LOG_WITH_BASE;
    }

    boolean isJoinedFormat() {
        return number >= LOG_FROM_NOTHING;
    }

    /** @throws UnreadableException if this release does not know the format */
    void requireKnown() throws UnreadableException {
        if (number > NEWEST) {
            throw UnreadableException.newer("the newer storage format " + number + ", written by " + writtenBy
                    + "; this version reads formats " + WHOLE_LOG + " to " + NEWEST + " only");
        }
        if (number < WHOLE_LOG) {
            throw UnreadableException.damaged("storage format " + number + ", which no version has written");
        }
    }
}
