package io.canvass.raft.runtime;

import java.util.List;

import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.core.RoleName;
import io.canvass.raft.core.RoundSummary;

/**
 * Receives a replica's events, for logs and metrics. Methods run on the node's own threads and must not block or throw.
 */
public interface RaftListener {
    /** A listener that does nothing. */
    RaftListener NONE = new RaftListener() {};

    /** Returns a listener that calls the given listeners in order. */
    static RaftListener ofAll(List<RaftListener> listeners) {
        return new RaftListeners(listeners);
    }

    /**
     * The role, epoch or leader changed. Each change is reported once, in order, and epochs never decrease. An epoch
     * has at most one leader, but the replica may lose contact with that leader and report it again later. A new leader
     * is reported before it has committed anything. {@link RaftNode#leadership} already shows the change.
     *
     * @param leader the leader to send requests to, or {@link ReplicaKey#NONE}
     */
    default void roleChanged(RoleName role, long epoch, ReplicaKey leader) {}

    default void roundEnded(RoundSummary round) {}

    /** This replica lost its leader or learned of a new one. The election has no steps yet. */
    default void electionBegan(Election election) {}

    /** A leader is known again. Called once for each {@link #electionBegan}, unless the replica stops first. */
    default void electionEnded(Election election) {}

    /**
     * A batch was written and synced to the log.
     *
     * @param writes the number of core writes in the batch
     */
    default void synced(long nanos, int writes) {}

    /** A batch is durable. {@code nanos} is the latency of its oldest write, including time in the queue. */
    default void appended(long nanos) {}

    /** The leader committed a batch of proposals. {@code nanos} is the time since the batch was appended. */
    default void committed(long nanos) {}

    /** The state machine applied some entries. */
    default void applied(long nanos, int entries) {}

    /** A batch of reads received its read index after waiting for {@code nanos}. */
    default void readConfirmed(long nanos) {}

    /** A request or response was passed to the transport. The parts of snapshots do not count. */
    default void messageSent() {}

    /** A probe was passed to the transport. Each other voter gets about four in an election timeout. */
    default void probeSent(String voter) {}

    /** A probe found no connection to this voter. */
    default void probeDropped(String voter) {}

    /** A voter answered a probe after {@code nanos}. */
    default void probeAnswered(String voter, long nanos) {}

    /** The current configuration changed. Also called at startup. */
    default void membersChanged(Configuration configuration) {}

    /** The latest configuration that this replica knows to be committed changed. Also called at startup. */
    default void membersCommitted(Configuration configuration) {}

    /** A snapshot transfer to a peer ended. */
    default void snapshotSent(SnapshotEnding how) {}

    /** This replica installed a snapshot or refused a chunk of one. */
    default void snapshotTaken(SnapshotEnding how) {}

    /**
     * This replica applied a committed configuration that removes it. It keeps running. Called once, and again after a
     * restart if the log still shows the removal.
     *
     * @param index the log index of the configuration
     * @param epoch the epoch at that index; 0 if the index is before the log base
     */
    default void removed(long index, long epoch) {}

    /**
     * A peer refused this replica because another process is running on a copy of its data directory. The replica
     * halts. The application must record this durably, and must not use the directory again until an operator has
     * chosen which copy to keep. After a restart, the peers could otherwise accept this copy of the directory in place
     * of the other copy. This method may block.
     *
     * @param why a sentence for the operator, without a full stop
     */
    default void directoryCopied(String why) {}

    /** The replica stopped permanently after a failure. */
    default void halted(String reason) {}
}
