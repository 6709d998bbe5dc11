package io.canvass.raft.simulation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.canvass.raft.core.Input;
import io.canvass.raft.core.Message;
import io.canvass.raft.core.Role;
import org.jspecify.annotations.Nullable;

/**
 * Checks stable leadership (see {@code docs/design/elections.md}). Suppose that no higher epoch exists, and that a
 * fixed majority including the leader has been in contact for two election timeouts, with every gap in contact shorter
 * than one timeout. Then no replica may become Candidate, whatever happens in the rest of the network. Evidence that the
 * leader is gone counts as a gap.
 */
final class StableLeadership implements Observer {
    /** A period in which a replica never went a full election timeout, on its own clock, without hearing from the leader. */
    private record Contact(long epoch, long sinceNanos, long lastNanos) {}

    private record Office(long epoch, long sinceNanos, long life) {}

    private final Simulation simulation;
    private final Failover failover;
    private final Map<Integer, Contact> contacts = new HashMap<>();
    private final Map<Integer, Office> offices = new HashMap<>();
    /** The highest epoch so far, in any replica or message. */
    private long highestEpoch;

    StableLeadership(Simulation simulation, Failover failover) {
        this.failover = failover;
        this.simulation = simulation;
    }

    @Override
    public void stepped(Step step) {
        if (Promotions.isPromotion(step) && Promotions.causeOf(step) == Promotions.Cause.ROUND_WON) {
            judge(step);
        }
        if (step.input() instanceof Input.PeerGone && failover.knowsLeaderGone(step.replica(), step.stateAfter().epoch())) {
            contacts.remove(step.replica().number());
        }
        highestEpoch = Math.max(highestEpoch, step.stateAfter().epoch());
        if (step.after() instanceof Role.Leader && !(step.before() instanceof Role.Leader)) {
            offices.put(
                    step.replica().number(),
                    new Office(step.stateAfter().epoch(), step.nowNanos(), step.replica().life()));
        }
        if (step.input() instanceof Input.Received received
                && received.message() instanceof Message.AppendRequest append
                && append.epoch() >= step.stateBefore().epoch()
                && append.to().matches(step.replica().key())) {
            contact(step.replica().number(), append.epoch(), step.replica().machineNanos());
        }
    }

    private void contact(int number, long epoch, long now) {
        Contact before = contacts.get(number);
        boolean goesOn =
                before != null && before.epoch() == epoch && now - before.lastNanos() < RunOptions.TIMEOUT_NANOS;
        contacts.put(number, new Contact(epoch, goesOn && before != null ? before.sinceNanos() : now, now));
    }

    private void judge(Step step) {
        SimulatedReplica leader = leaderOf(highestEpoch);
        if (leader == null || step.stateBefore().epoch() > highestEpoch) {
            return;
        }
        List<String> steady = new ArrayList<>();
        steady.add(leader.key().nodeId());
        for (SimulatedReplica replica : simulation.votersOf(leader.core().configuration())) {
            Contact contact = contacts.get(replica.number());
            if (replica != leader
                    && contact != null
                    && contact.epoch() == highestEpoch
                    && replica.machineNanos() - contact.lastNanos() < RunOptions.TIMEOUT_NANOS
                    && replica.machineNanos() - contact.sinceNanos() >= 2 * RunOptions.TIMEOUT_NANOS) {
                steady.add(replica.key().nodeId());
            }
        }
        if (steady.size() >= leader.core().configuration().majority()) {
            throw new InvariantViolation(
                    "StableLeadership",
                    step.replica().key().nodeId() + " becomes Candidate of epoch " + step.stateAfter().epoch() + " while "
                            + steady + " are in steady contact with " + leader.key().nodeId());
        }
    }

    private @Nullable SimulatedReplica leaderOf(long epoch) {
        for (SimulatedReplica replica : simulation.replicas()) {
            Office office = offices.get(replica.number());
            if (office != null
                    && office.epoch() == epoch
                    && office.life() == replica.life()
                    && replica.leads()
                    && simulation.now() - office.sinceNanos() >= 2 * RunOptions.TIMEOUT_NANOS) {
                return replica;
            }
        }
        return null;
    }
}
