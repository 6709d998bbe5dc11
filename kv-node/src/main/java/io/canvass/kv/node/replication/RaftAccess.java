package io.canvass.kv.node.replication;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.canvass.kv.store.model.Commands;
import io.canvass.proto.kv.v1.Result;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.MemberChange;
import io.canvass.raft.core.ReadIndex;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.progress.Impairment;
import io.canvass.raft.progress.SlowLeader;
import io.canvass.raft.progress.internal.Links;
import io.canvass.raft.runtime.Applied;
import io.canvass.raft.runtime.Election;
import io.canvass.raft.runtime.Lapse;
import io.canvass.raft.runtime.Leadership;
import io.canvass.raft.runtime.RaftStatus;
import io.canvass.raft.runtime.ReplicaQueues;
import io.canvass.raft.runtime.RoundOutcome;
import io.canvass.raft.runtime.VoteAnswer;

/** The service's view of its replica. Thread-safe. Only {@link #close} blocks. */
public interface RaftAccess extends AutoCloseable {
    /**
     * Replicates a command if this replica is the leader. A {@link io.canvass.raft.runtime.RaftException} says whether
     * the command may have been applied. After any other failure, the outcome is unknown.
     */
    CompletableFuture<Applied<Result>> propose(Bytes command);

    /** Like {@link #propose}, but fails with {@code NotLeader} unless this replica leads the given epoch. */
    CompletableFuture<Applied<Result>> proposeInEpoch(Bytes command, long epoch);

    /**
     * Completes when this replica has applied everything that was committed before the call. Works in any role. Fails
     * with {@code NotLeader} if no leader is known, or with {@code Overloaded} or {@code Stopped}.
     */
    CompletableFuture<Long> readIndex();

    /** See {@link io.canvass.raft.runtime.RaftNode#readIndexFor}. */
    Optional<ReadIndex> readIndexFor(ReplicaKey follower, long epoch);

    /** See {@link io.canvass.raft.runtime.RaftNode#awaitApplied}. */
    CompletableFuture<Long> awaitApplied(ReadIndex answer);

    /**
     * Like {@link #readIndex}, but a leader with a lease skips the round trip, which is linearizable only within the
     * clock drift limit. Completes with whether the lease was used.
     */
    CompletableFuture<Boolean> leaseRead();

    /** See {@link io.canvass.raft.runtime.RaftNode#reportWaiters}. */
    default void reportWaiters() {}

    /** Whether this node's settings allow lease reads. */
    boolean offersLeaseReads();

    /** Cheap enough to call for every request. */
    Leadership leadership();

    /** Does no I/O. The leader contact age is kept across role changes, so a candidate reports it too. */
    RaftStatus status();

    /** Like {@link RaftStatus#damaged}, but cheap enough to call for every request. */
    default boolean isDamaged() {
        return status().damaged();
    }

    /** See {@link io.canvass.raft.runtime.RaftNode#listeningNanos}. Cheap. */
    long listeningNanos();

    /** See {@link io.canvass.raft.runtime.RaftNode#stalenessMillis}. */
    default long stalenessMillis() {
        return status().leaderContactAgeMillis();
    }

    /** See {@link io.canvass.raft.runtime.RaftNode#reportedCommitIndex}. */
    default long reportedCommitIndex() {
        return 0;
    }

    /** Why this replica cannot do its work, if so. Cheap. */
    default Optional<Impairment> impairment() {
        return Optional.empty();
    }

    /** What the other members have recently reported about themselves, by node ID. Does no I/O. */
    default Map<String, Impairment> impairments() {
        return Map.of();
    }

    /** Present if this replica leads and counts as slow. Cheap. */
    default Optional<SlowLeader> slowLeader() {
        return Optional.empty();
    }

    /** Which members reach each other directly. Cheap. */
    default Links links() {
        return Links.NONE;
    }

    /** The relay for each member that this node dials through a detour, by node ID. Does no I/O. */
    default Map<String, String> relays() {
        return Map.of();
    }

    /** The number of voting rounds since startup, by outcome. */
    Map<RoundOutcome, Long> rounds();

    /** The most recent elections since startup, oldest first. The last may be in progress. */
    List<Election> elections();

    /** The most recent answers to other nodes' vote requests, oldest first. */
    List<VoteAnswer> voteAnswers();

    /** The most recent periods out of contact that {@link #elections} does not show, oldest first. */
    default List<Lapse> lapses() {
        return List.of();
    }

    /** The lengths of this replica's queues. */
    ReplicaQueues queues();

    /** Gives up leadership. Completes when another leader is known, or after an election timeout. */
    CompletableFuture<Void> resign();

    /**
     * Changes the membership, and completes with the entry's index when this replica has applied it. Fails with
     * {@code NotLeader}, {@code ChangeRefused}, {@code Superseded}, {@code OutcomeUnknown}, {@code Overloaded} or
     * {@code Stopped}.
     *
     * @param force proceed even if no majority of the resulting voters is responding
     */
    CompletableFuture<Long> changeMembers(MemberChange change, boolean force);

    /**
     * A dry run: returns why the change would be refused, or empty. Fails with {@code NotLeader} unless this is the
     * leader.
     */
    CompletableFuture<Optional<MemberChange.Refusal>> checkChange(MemberChange change, boolean force);

    /** See {@link io.canvass.raft.runtime.RaftNode#successors}. */
    List<String> successors();

    /**
     * Transfers leadership, and completes when a new leader is known. Fails with {@code NotLeader} or
     * {@code TransferFailed}.
     *
     * @param target a voter, or {@link ReplicaKey#NONE} for the first of the {@link #successors}
     * @param timeout positive and at most {@link io.canvass.raft.runtime.RaftNode#MAX_TRANSFER_TIMEOUT}
     */
    CompletableFuture<Void> transfer(ReplicaKey target, Duration timeout);

    /** This replica's latest configuration, which is in effect even if it is not committed. */
    Configuration configuration();

    /**
     * The protocol version that the state needs. A restored cluster has not recorded its members' versions yet. Cheap.
     */
    default int versionInUse() {
        return Commands.FLOOR;
    }

    @Override
    void close();
}
