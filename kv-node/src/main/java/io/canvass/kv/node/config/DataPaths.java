package io.canvass.kv.node.config;

import java.nio.file.Files;
import java.nio.file.LinkOption;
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

    /** Records that this node formed its cluster without data, and which backups existed then. */
    public static Path formedEmpty(Path dataDir) {
        return dataDir.resolve("FORMED-EMPTY");
    }

    /** The last public keys of each issuer, for a start while the issuer is down. */
    public static Path issuers(Path dataDir) {
        return dataDir.resolve("issuers");
    }

    /** Marks a running or interrupted restore. A node refuses to start while this directory exists. */
    public static Path restoring(Path dataDir) {
        return dataDir.resolve("restoring");
    }

    /**
     * Without this check, a partly restored directory would look empty, and the node would form a new cluster.
     *
     * @throws InvalidSettingException if a restore into this directory was interrupted or is in progress
     */
    public static void requireNoUnfinishedRestore(String dataDir) {
        if (Files.exists(restoring(Path.of(dataDir)), LinkOption.NOFOLLOW_LINKS)) {
            throw new InvalidSettingException(
                    "kv.data-dir",
                    dataDir,
                    "a restore into it was not finished",
                    "restore the snapshot again, with --replace");
        }
    }
}
