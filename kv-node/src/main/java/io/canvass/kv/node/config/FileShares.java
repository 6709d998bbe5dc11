package io.canvass.kv.node.config;

import io.canvass.raft.system.OpenFiles;

/**
 * Divides the process's file descriptors, so that clients cannot take those that storage and peers need.
 *
 * @param state open files of the state store
 * @param log open files of the Raft log
 * @param peers incoming connections on the peer port
 * @param management connections on a separate management port
 * @param clients connections on the HTTP port
 */
public record FileShares(int state, int log, int peers, int management, int clients) {
    /** For jars, selectors, outgoing connections, snapshots, and the files that RocksDB is writing. */
    static final int OTHER_FILES = 256;

    private static final int LEAST = 32;

    public static FileShares of(long openFiles) {
        OpenFiles files = new OpenFiles(openFiles);
        int state = files.state();
        int log = files.log();
        int peers = files.peerConnections();
        int management = files.share(32, 128);
        long left = openFiles - OTHER_FILES - state - log - peers - management;
        return new FileShares(state, log, peers, management, Math.clamp(left, LEAST, Integer.MAX_VALUE));
    }
}
