package io.canvass.raft.simulation;

import java.util.List;

import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.Effect;
import io.canvass.raft.core.Input;
import io.canvass.raft.core.Message;
import io.canvass.raft.core.ReplicaKey;

/** Checks the reads that a leader confirms without a heartbeat round. A wrong one is rarely stale, so {@link Clients} could miss it. */
final class FollowerReads implements Observer {
    private final Simulation simulation;

    FollowerReads(Simulation simulation) {
        this.simulation = simulation;
    }

    @Override
    public void stepped(Step step) {
        if (!(step.input() instanceof Input.Received received)) {
            return;
        }
        for (Effect effect : step.outcome().effects()) {
            if (received.message() instanceof Message.ReadIndexRequest request
                    && effect instanceof Effect.Send send
                    && send.message() instanceof Message.ReadIndexResponse response
                    && response.confirmed()) {
                check(step.replica(), received.from(), request, response);
                count(step.replica(), simulation.replica(received.from().nodeId()));
            } else if (received.message() instanceof Message.ReadIndexResponse && effect instanceof Effect.Apply) {
                simulation.tally().count(Tally.Count.APPLIED_AFTER_A_READ_RESPONSE);
            }
        }
    }

    private static void check(SimulatedReplica leader, ReplicaKey asker, Message.ReadIndexRequest request, Message.ReadIndexResponse response) {
        List<Configuration.Member> voters = leader.latestConfiguration().voters();
        long witnesses = voters.stream().filter(voter -> voter.key().matches(leader.key()) || voter.key().matches(asker)).count();
        if (2 * witnesses <= voters.size() || request.epoch() != response.epoch() || request.readId() != response.readId()) {
            throw new InvariantViolation("ReadsHaveAMajority", leader.key() + " confirms " + request + " of " + asker + " among " + voters);
        }
        if (response.readIndex() == 0 || leader.positionOf(response.readIndex()).epoch() != response.epoch()) {
            throw new InvariantViolation("ReadIndexIsCurrent", leader.key() + " answers with an index of an earlier epoch: " + response);
        }
    }

    private void count(SimulatedReplica leader, SimulatedReplica asker) {
        if (!asker.isVoterIn(leader.latestConfiguration())) {
            // A sole voter needs nobody's confirmation.
            return;
        }
        simulation.tally().count(Tally.Count.READ_WITHOUT_A_ROUND);
        if (leader.core().configurationAt().index() > leader.core().status().commitIndex()) {
            simulation.tally().count(Tally.Count.READ_WITHOUT_A_ROUND_DURING_A_CHANGE);
        }
    }
}
