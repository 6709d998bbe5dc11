package io.canvass.kv.health;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

import io.canvass.kv.config.KvProperties;
import io.canvass.kv.members.MemberState;
import io.canvass.kv.members.Removal;
import io.canvass.kv.replica.NodeGate;
import io.canvass.kv.service.DurationText;
import io.canvass.raft.runtime.RaftStatus;

/** Interprets the replica's status for the health probes. See the probe table in docs/operate/monitoring.md. */
record NodeStatus(RaftStatus status, NodeGate.State gate, MemberState membership, KvProperties properties) {
    /** Election timeouts without a leader before readiness fails, so that a normal election does not affect it. */
    private static final int GRACE_TIMEOUTS = 3;

    /** Whether this node heard from the leader within one election timeout. A leader must have heard from a quorum. */
    boolean hasFreshLeader() {
        if (status.leader().isNone()) {
            return false;
        }
        boolean soleVoterLeads = status.leads() && status.quorum().voters() == 1;
        return soleVoterLeads || (contactKnown() && contactMillis() <= electionTimeoutMillis());
    }

    /** Whether the leader was lost so recently that an election may still be in progress. */
    boolean isElecting() {
        return !hasFreshLeader() && contactKnown() && contactMillis() < graceMillis();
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
        if (status.loopAgeMillis() > stuckMillis()) {
            return Optional.of("The consensus loop has been stuck for " + formatAge(status.loopAgeMillis()));
        }
        if (isWriteStuck()) {
            return Optional.of("A write has waited for the disk for " + formatAge(status.stalledWriteMillis()));
        }
        return Optional.empty();
    }

    /** Returns why the node is running but not in service, if that is the case. */
    Optional<String> outOfService() {
        if (damage().isPresent()) {
            return damage().map(what -> "The node's data is damaged: " + what);
        }
        return switch (gate) {
            case STARTING -> Optional.of("The node is starting");
            case DRAINING -> Optional.of("The node is stopping");
            case OPEN -> {
                Optional<String> noMember = removed().or(this::joins);
                if (noMember.isPresent()) {
                    yield noMember;
                }
                yield status.caughtUp() ? becomesVoter() : Optional.of(behind());
            }
        };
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
        return status.stalledWriteMillis() > stuckMillis();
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
