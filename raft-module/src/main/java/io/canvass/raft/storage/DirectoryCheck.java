package io.canvass.raft.storage;

import java.nio.file.Path;
import java.util.List;
import java.util.UUID;

import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.Entry;
import io.canvass.raft.core.LogBase;
import io.canvass.raft.core.LogPosition;

/** Read-only checks that a directory matches the node's settings and is internally consistent. */
final class DirectoryCheck {
    private DirectoryCheck() {}

    /** @throws StorageException if the directory belongs to another node or cluster */
    static void requireOwner(Path directory, StorageIdentity found, Formation formation) {
        if (!found.nodeId().equals(formation.nodeId())) {
            throw DirectoryErrors.of(directory, "the data of node \"" + found.nodeId() + "\"",
                    "the data of node \"" + formation.nodeId() + "\"",
                    "Give each node its own directory, or start this node as \"" + found.nodeId()
                            + "\". Never copy a directory to create another node.");
        }
        UUID required = formation.requiredCluster().orElse(found.clusterId());
        if (!found.clusterId().equals(required)) {
            throw DirectoryErrors.of(directory, "the data of cluster " + found.clusterId(), "the data of cluster " + required,
                    "Correct the configured cluster id, or give this node the directory of that cluster or an empty"
                            + " one.");
        }
    }

    /** @throws StorageException if the caller expected a formatted directory instead of this empty one */
    static void requireFormation(Path directory, Formation formation) {
        if (formation instanceof Formation.Existing) {
            throw DirectoryErrors.of(directory, "an empty directory", "the data of node \"" + formation.nodeId() + "\"",
                    "Check that the volume is mounted and the path is spelled right.");
        }
    }

    /** @throws UnreadableException if the log has a configuration that only a newer version reads */
    static void requireReadableConfigurations(LogScan log) throws UnreadableException {
        for (Entry entry : log.configurations()) {
            try {
                Configuration.decode(entry.data());
            } catch (IllegalArgumentException e) {
                throw UnreadableException.newer("log entry " + entry.index()
                        + " with a configuration that this version cannot read (" + e.getMessage() + ")");
            }
        }
    }

    /** @throws UnreadableException if records are missing or contradict each other */
    static void requireConsistent(StoredMeta meta, LogScan log) throws UnreadableException {
        LogPosition end = log.shape().end();
        if (!end.equals(meta.logEnd())) {
            throw UnreadableException.damaged("a log that ends at index " + end.index() + " in epoch " + end.epoch()
                    + ", although index " + meta.logEnd().index() + " in epoch " + meta.logEnd().epoch()
                    + " was acknowledged");
        }
        // An epoch is always stored before or together with its entries, so only corruption can cause this.
        if (meta.hardState().epoch() < end.epoch()) {
            throw UnreadableException.damaged("a stored epoch of " + meta.hardState().epoch()
                    + ", although the log ends in epoch " + end.epoch() + ", so this node may have forgotten a vote");
        }
        if (meta.base() == null && meta.format().isJoinedFormat()) {
            throw UnreadableException.damaged("no record of where the log begins, although one was written when"
                    + " the directory was formatted");
        }
        Entry first = StoreFormatter.firstEntry(meta.bootstrap());
        if (meta.base() == null && !log.configurations().stream().limit(1).toList().equals(List.of(first))) {
            throw UnreadableException.damaged("a first log entry that is not the one this directory was formatted"
                    + " with");
        }
        requireNoteOfLaterSnapshot(meta);
    }

    /**
     * The installation marker is cleared in the same batch that moves the log base, so a marker that is still present
     * must be ahead of the base.
     */
    private static void requireNoteOfLaterSnapshot(StoredMeta meta) throws UnreadableException {
        LogBase noted = meta.installing();
        if (noted != null && noted.position().index() <= meta.logBegin().index()) {
            throw UnreadableException.damaged("a pending installation of a snapshot up to index "
                    + noted.position().index() + ", but a log that begins after index " + meta.logBegin().index());
        }
    }
}
