package io.canvass.kv.node.health;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

import io.canvass.kv.node.cluster.membership.MemberState;
import io.canvass.kv.node.cluster.membership.Removal;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.replication.Impairments;
import io.canvass.kv.node.replication.NodeGate;
import io.canvass.kv.node.service.DurationText;
import io.canvass.raft.core.VoteRefusal;
import io.canvass.raft.progress.Impairment;
import io.canvass.raft.runtime.RaftStatus;

/**
 * Interprets the replica's status for the health probes. See the probe table in docs/operate/monitoring.md.
 *
 * @param lasting an empty start, or a {@link LastingFault}
 * @param silenceMillis the {@link ObservedAge} of the last contact with a leader
 * @param hangMillis the {@link ObservedAge} of the loop's last pass or of a waiting write, whichever is older
 */
record NodeStatus(
        RaftStatus status, NodeGate.State gate, MemberState membership, KvProperties properties, Optional<Outage> lasting,
        long silenceMillis, long hangMillis) {
    /** Election timeouts without a leader before readiness fails, so that a normal election does not affect it. */
    private static final int GRACE_TIMEOUTS = 3;

    /** The same while a majority answers, so that a failover that takes several rounds does not affect it either. */
    private static final int MAJORITY_GRACE_TIMEOUTS = 7;

    /** If the fault were the leader's, it would have handed over within this many election timeouts. */
    private static final int CUT_OFF_TIMEOUTS = 6;

    /** Whether this node heard from the leader within one election timeout. A leader must have heard from a quorum. */
    boolean hasFreshLeader() {
        if (status.leader().isNone()) {
            return false;
        }
        boolean soleVoterLeads = status.leads() && status.quorum().voters() == 1;
        return soleVoterLeads || (contactKnown() && contactMillis() <= electionTimeoutMillis());
    }

    /** Whether this node hears a leader, or a voter has just told it of one. */
    boolean knowsOfALeader() {
        return hasFreshLeader() || status.preVote().lastRound()
                .filter(last -> NoLeader.explainsNow(last, this))
                .filter(last -> last.round().refusedBy().containsValue(VoteRefusal.LEADER_ALIVE))
                .isPresent();
    }

    /** Whether the leader was lost so recently that an election may still be in progress. */
    boolean isElecting() {
        return !hasFreshLeader() && contactKnown() && silenceMillis < graceMillis();
    }

    /** Describes the data damage that halted the replica, if any. A restart does not repair it. */
    Optional<String> damage() {
        return status.damaged() ? status.halted() : Optional.empty();
    }

    /** Returns why the node needs a restart, if it does. */
    Optional<String> stuck() {
        if (status.halted().isPresent()) {
            return status.damaged() ? Optional.empty() : Optional.of("The replica has halted: " + status.halted().get());
        }
        if (Math.min(status.loopAgeMillis(), hangMillis) > stuckMillis()) {
            return Optional.of("The consensus loop has been stuck for " + formatAge(status.loopAgeMillis()));
        }
        if (isWriteStuck()) {
            return Optional.of("A write has waited for the disk for " + formatAge(status.stalledWriteMillis()));
        }
        return Optional.empty();
    }

    /** Why the node is out of service; empty if it is in service. The reasons that shed clients come first. */
    Optional<Outage> outage() {
        return as(Outage.Kind.STUCK, stuck())
                .or(() -> as(Outage.Kind.DAMAGED, damage().map(what -> "The node's data is damaged: " + what)))
                .or(() -> as(Outage.Kind.STARTING, atGate(NodeGate.State.STARTING, "The node is starting")))
                .or(() -> as(Outage.Kind.REMOVED, removed()))
                .or(() -> as(Outage.Kind.JOINING, joins()))
                .or(() -> status.caughtUp() ? lasting : Optional.of(new Outage(Outage.Kind.CATCHING_UP, behind())))
                .or(() -> as(Outage.Kind.STOPPING, atGate(NodeGate.State.DRAINING, "The node is stopping")))
                .or(() -> as(Outage.Kind.AWAITING_PROMOTION, becomesVoter()))
                .or(() -> as(Outage.Kind.NO_LEADER, leaderMissing()));
    }

    private static Optional<Outage> as(Outage.Kind kind, Optional<String> reason) {
        return reason.map(text -> new Outage(kind, text));
    }

    private Optional<String> atGate(NodeGate.State state, String reason) {
        return gate == state ? Optional.of(reason) : Optional.empty();
    }

    private boolean isLeaderOverdue() {
        return properties.health().readiness().requireLeader() && !hasFreshLeader() && !isElecting();
    }

    private Optional<String> leaderMissing() {
        return isLeaderOverdue() && !mayElectSoon() ? Optional.of("The node has no leader: " + NoLeader.explain(this)) : Optional.empty();
    }

    /** Candidates send nothing to an observer, so it counts its connections. */
    private boolean mayElectSoon() {
        long answering = status.peers().stream()
                .filter(peer -> peer.voter() && peer.connected())
                .filter(peer -> !status.voter() || (peer.contactAgeMillis() >= 0 && peer.contactAgeMillis() < graceMillis()))
                .count();
        return !status.leads() && contactKnown() && silenceMillis < MAJORITY_GRACE_TIMEOUTS * electionTimeoutMillis()
                && answering + (status.voter() ? 1 : 0) >= status.quorum().needed();
    }

    /** The outage that this impairment causes if it lasts. */
    Optional<Outage> outageBy(Impairment impairment) {
        Optional<String> reason = Optional.of(Impairments.describe("The node", impairment));
        return switch (impairment) {
            case LOG_STALLED, APPLY_STALLED, COMMIT_STALLED -> as(Outage.Kind.STALLED, reason);
            case CUT_OFF, UNREACHABLE -> as(Outage.Kind.CUT_OFF, reason.filter(_ -> properties.health().readiness().requireLeader()));
            case BEHIND -> as(Outage.Kind.CATCHING_UP, reason);
            // With a full disk, the node still reads, and forwards writes.
            case DECLARED -> Optional.empty();
        };
    }

    /** Present if this node has lost a leader that another voter still hears. */
    Optional<Outage> cutOff() {
        boolean lost = isLeaderOverdue() && silenceMillis >= CUT_OFF_TIMEOUTS * electionTimeoutMillis();
        return as(Outage.Kind.CUT_OFF, Optional.of("The node is cut off from a leader that other voters still hear")
                .filter(_ -> lost && knowsOfALeader()));
    }

    /** Returns an explanation if the node no longer belongs to its cluster. */
    Optional<String> removed() {
        if (membership instanceof MemberState.Removed(Removal removal)) {
            return Optional.of("The node was removed from its cluster, by the entry at index " + removal.index() + " in epoch "
                    + removal.epoch());
        }
        if (membership instanceof MemberState.Outside(String why)) {
            return Optional.of(why);
        }
        return status.removed() ? Optional.of("The node was removed from its cluster") : Optional.empty();
    }

    private Optional<String> joins() {
        return membership instanceof MemberState.Joining(String answer)
                ? Optional.of("The node is joining its cluster" + (answer.isEmpty() ? "" : ": " + answer))
                : Optional.empty();
    }

    /** A permanent observer is in service. An observer that awaits automatic promotion is not. */
    private Optional<String> becomesVoter() {
        if (status.voter()) {
            return Optional.empty();
        }
        return status.configuration().observers().stream()
                .filter(member -> member.key().matches(status.self()))
                .findFirst()
                .map(member -> switch (member.promotion()) {
                    case MANUAL -> Optional.<String>empty();
                    case AUTO -> Optional.of("The node is an observer and will be promoted to voter when it has caught up");
                })
                .orElse(Optional.of("The node is not a member of its latest known configuration"));
    }

    String behind() {
        return "The node is catching up after its start: it has applied index " + status.log().appliedIndex()
                + " and must reach at least index " + status.log().commitIndex();
    }

    boolean isWriteStuck() {
        return Math.min(status.stalledWriteMillis(), hangMillis) > stuckMillis();
    }

    long electionTimeoutMillis() {
        return properties.raft().electionTimeout().toMillis();
    }

    long graceMillis() {
        return GRACE_TIMEOUTS * electionTimeoutMillis();
    }

    /** Rounds down to the largest unit that fits at least twice. */
    static String formatAge(long millis) {
        Duration age = Duration.ofMillis(millis);
        for (ChronoUnit unit : List.of(ChronoUnit.HOURS, ChronoUnit.MINUTES, ChronoUnit.SECONDS)) {
            if (age.dividedBy(unit.getDuration()) >= 2) {
                return DurationText.format(age.truncatedTo(unit));
            }
        }
        return DurationText.format(age);
    }

    private long stuckMillis() {
        return properties.health().liveness().stuckLimit().toMillis();
    }

    private boolean contactKnown() {
        return contactMillis() >= 0;
    }

    private long contactMillis() {
        return status.leaderContactAgeMillis();
    }
}
