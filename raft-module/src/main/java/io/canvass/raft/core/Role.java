package io.canvass.raft.core;

import java.util.List;
import java.util.Set;

/**
 * A replica's role and the data that exists only in that role. The epoch and vote outlive roles and are in
 * {@link HardState}. See {@code docs/design/elections.md}.
 */
public sealed interface Role {
    /**
     * Follows no leader and is not campaigning.
     *
     * @param hint a known leader of this epoch, or {@link ReplicaKey#NONE}
     */
    record Unattached(ReplicaKey hint, ElectionTimer timer) implements Role {}

    /** Requests pre-votes without raising its epoch. */
    record Prospective(ReplicaKey hint, Round round, ElectionTimer timer) implements Role {}

    /** Has raised its epoch and voted for itself, and is requesting votes. */
    record Candidate(Round round, ElectionTimer timer) implements Role {}

    /** Has won the election. Unlike the data of other roles, the replication state is mutable, for speed. */
    record Leader(Replication replication) implements Role {}

    /**
     * @param heardFromLeader whether it has heard from the leader directly, not just from another peer (KAFKA-17641), and
     *     has not learned since that the leader resigned or is gone
     */
    record Follower(ReplicaKey leader, boolean heardFromLeader, ElectionTimer timer) implements Role {}

    /**
     * Was the leader of this epoch and has stepped down.
     *
     * @param unacknowledged node IDs of the voters that have not acknowledged the resignation
     * @param resendAtNanos when to resend the notice
     * @param resendUntilNanos when to stop resending
     */
    record Resigned(
            List<ReplicaKey> successors,
            Set<String> unacknowledged,
            long resendAtNanos,
            long resendUntilNanos,
            ElectionTimer timer)
            implements Role {}

    default RoleName name() {
        return switch (this) {
            case Unattached u -> RoleName.UNATTACHED;
            case Prospective p -> RoleName.PROSPECTIVE;
            case Candidate c -> RoleName.CANDIDATE;
            case Leader l -> RoleName.LEADER;
            case Follower f -> RoleName.FOLLOWER;
            case Resigned r -> RoleName.RESIGNED;
        };
    }

    /**
     * The leader that this role follows or has as a hint, or {@link ReplicaKey#NONE}. That leader may have resigned.
     */
    default ReplicaKey rememberedLeader() {
        return switch (this) {
            case Unattached u -> u.hint();
            case Prospective p -> p.hint();
            case Follower f -> f.leader();
            case Candidate c -> ReplicaKey.NONE;
            case Leader l -> ReplicaKey.NONE;
            case Resigned r -> ReplicaKey.NONE;
        };
    }

    /** The election timer. A leader's timer never expires. */
    default ElectionTimer electionTimer() {
        return switch (this) {
            case Unattached u -> u.timer();
            case Prospective p -> p.timer();
            case Candidate c -> c.timer();
            case Follower f -> f.timer();
            case Resigned r -> r.timer();
            case Leader l -> new ElectionTimer.Never();
        };
    }

    default Role withTimer(ElectionTimer timer) {
        return switch (this) {
            case Unattached u -> new Unattached(u.hint(), timer);
            case Prospective p -> new Prospective(p.hint(), p.round(), timer);
            case Candidate c -> new Candidate(c.round(), timer);
            case Follower f -> new Follower(f.leader(), f.heardFromLeader(), timer);
            case Resigned r ->
                new Resigned(r.successors(), r.unacknowledged(), r.resendAtNanos(), r.resendUntilNanos(), timer);
            case Leader l -> l;
        };
    }
}
