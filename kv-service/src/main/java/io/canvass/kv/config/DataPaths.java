package io.canvass.kv.config;

import java.nio.file.Path;

/** The layout of a node's data directory. */
public final class DataPaths {
    private DataPaths() {}

    /** The log, the epoch and the vote. */
    public static Path raft(Path dataDir) {
        return dataDir.resolve("raft");
    }

    public static Path state(Path dataDir) {
        return dataDir.resolve("state");
    }

    /** Snapshots in transfer. They are useless after a crash. */
    public static Path snapshots(Path dataDir) {
        return dataDir.resolve("snapshots");
    }

    /** Records how long this node has promised to refuse votes, for the leader's lease reads. */
    public static Path leasePromise(Path dataDir) {
        return dataDir.resolve("LEASE-PROMISE");
    }

    /**
     * Records the highest peer message limit ever configured on this node, because the log may hold an entry of that
     * size.
     */
    public static Path messageLimit(Path dataDir) {
        return dataDir.resolve("MESSAGE-LIMIT");
    }

    /** Marks a running or interrupted restore. A node refuses to start while this file exists. */
    public static Path restoring(Path dataDir) {
        return dataDir.resolve("restoring");
    }
}
