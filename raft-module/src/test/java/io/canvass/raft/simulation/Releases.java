package io.canvass.raft.simulation;

import io.canvass.raft.core.RaftConfig;

/**
 * Which server runs the release before followers could commit, and whether the configuration says so.
 *
 * @param earlier that server's number, or -1 for none
 * @param rolledBack whether that server changes its release at every start, while the configuration records the newest
 *     version for all. In production the transport refuses such a server, but the core must not depend on that
 */
record Releases(int earlier, boolean rolledBack) {
    static final Releases NEWEST = new Releases(-1, false);

    private static final int EARLIER_VERSION = RaftConfig.FOLLOWER_COMMIT_VERSION - 1;
    private static final int KINDS = 7;

    /** Of seven runs, one has an earlier server and two have a server that is rolled back. */
    static Releases ofSeed(long seed, int servers) {
        int server = Math.floorMod(seed / KINDS, servers);
        return switch (Math.floorMod(seed, KINDS)) {
            case 0 -> new Releases(server, false);
            case 1, 4 -> new Releases(server, true);
            default -> NEWEST;
        };
    }

    /** @param life the number of the server's start */
    int running(int server, long life) {
        boolean isEarlier = server == earlier && (!rolledBack || (server + life) % 2 == 0);
        return isEarlier ? EARLIER_VERSION : RaftConfig.NEWEST_VERSION;
    }
}
