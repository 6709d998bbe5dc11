package io.canvass.raft.runtime;

import io.canvass.raft.core.Effect;
import io.canvass.raft.core.LogBase;
import io.canvass.raft.core.Message;
import io.canvass.raft.core.RaftCore;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.transport.Transport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects the core loop to outgoing and incoming snapshots, and orders the steps of an installation. A replica without
 * log compaction has no snapshots. Used on the core thread.
 */
final class SnapshotTraffic {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotTraffic.class);

    private final RaftCore core;
    private final Inbox inbox;
    private final LogWriter writer;
    private final Applier<?> applier;
    private final @Nullable Snapshots snapshots;
    private boolean installing;
    private @Nullable Runnable noteToWrite;

    SnapshotTraffic(
            RaftCore core, Inbox inbox, LogWriter writer, Applier<?> applier, @Nullable Snapshots snapshots) {
        this.core = core;
        this.inbox = inbox;
        this.writer = writer;
        this.applier = applier;
        this.snapshots = snapshots;
    }

    // ---- sending

    /**
     * Replies with the checkpoint's log position and configuration. The request fails if a compaction or an installed
     * snapshot has moved the log base past the checkpoint.
     */
    void tellBase(Event.BaseAsked asked) {
        if (asked.index() < Math.max(1, core.logBase())) {
            asked.base().completeExceptionally(new IllegalStateException("The log was compacted up to index "
                    + core.logBase() + ", past the index " + asked.index() + " of the checkpoint"));
        } else {
            asked.base().complete(core.baseAt(asked.index()));
        }
    }

    void send(Effect.SendSnapshot send) {
        if (snapshots == null) {
            throw new IllegalStateException("Cannot send a snapshot: log compaction is disabled");
        }
        snapshots.send(send, core.logBase());
    }

    void answered(ReplicaKey from, Message.SnapshotResponse response) {
        if (snapshots != null) {
            snapshots.answered(from, response);
        }
    }

    /** Returns whether the core must be notified that this transfer ended. */
    boolean over(Event.SnapshotEnded ended) {
        return snapshots != null && snapshots.over(ended);
    }

    void lost(ReplicaKey peer) {
        if (snapshots != null) {
            snapshots.lost(peer);
        }
    }

    boolean awaitsChunks() {
        return snapshots != null && snapshots.awaitsChunks();
    }

    /** Cancels all outgoing transfers when leadership ends. */
    void endAll() {
        if (snapshots != null) {
            snapshots.endAll();
        }
    }

    // ---- receiving

    void take(Transport.Inbound in, Message.SnapshotRequest part) {
        if (snapshots == null) {
            in.release();
        } else {
            snapshots.take(in, part);
        }
    }

    /** @param step passes the chunk to the core, which may then request an {@linkplain #install installation} */
    void stepPart(Message.SnapshotRequest part, Runnable step) {
        installing = false;
        step.run();
        if (part.last() && !installing && snapshots != null) {
            snapshots.clear();
        }
    }

    void install(LogBase base) {
        if (snapshots == null) {
            throw new IllegalStateException("Cannot install a snapshot: no snapshot directory is configured");
        }
        installing = true;
        LOG.info("Installing the snapshot up to log entry {}", base.position());
        Snapshots from = snapshots;
        Runnable then = () -> inbox.offer(new Event.Installed(base));
        noteToWrite =
                () -> writer.submitNote(base, () -> applier.install(from.directoryOf(base), base.position(), then));
    }

    /** Queues the write that records the pending snapshot installation. Call it after submitting the core's earlier writes. */
    void writeNote() {
        if (noteToWrite != null) {
            noteToWrite.run();
            noteToWrite = null;
        }
    }

    void installed(LogBase base) {
        LOG.info("Installed the snapshot up to log entry {}", base.position());
        if (snapshots != null) {
            snapshots.installed();
        }
    }
}
