package io.canvass.raft.simulation;

import io.canvass.raft.core.Message;
import io.canvass.raft.core.RoleName;
import org.junit.jupiter.api.Test;

import static io.canvass.raft.simulation.Scenario.T;
import static org.assertj.core.api.Assertions.assertThat;

/** Servers that return to a cluster with the longest log, an empty log or a higher epoch. */
class ReturningServersTest {
    @Test
    void aCappedServerWithTheLongestLogIsElectedAndNothingIsLost() {
        int old = 2;
        Scenario script = new Scenario(RunOptions.calm(3).withOldPeer(old));
        SimulatedReplica capped = script.simulation.replica(old);
        SimulatedReplica leader = script.steadyLeaderOtherThan(capped);
        SimulatedReplica behind =
                script.others(leader).stream().filter(replica -> replica != capped).findFirst().orElseThrow();
        script.isolate(behind);
        script.simulation.clients().propose(leader, 3);
        script.simulation.runFor(T);
        assertThat(leader.applied()).isEqualTo(leader.memory().size());
        assertThat(behind.memory().size()).isEqualTo(leader.memory().size() - 3);

        leader.crash();
        script.network.mendAll();
        assertThat(script.simulation.runUntil(() -> script.simulation.leader() != null, 20 * T)).isTrue();
        assertThat(script.leader()).as("the only one of the two that holds what is committed").isSameAs(capped);
        script.simulation.clients().propose(capped, 1);
        script.simulation.runFor(3 * T);
        assertThat(behind.applied()).isEqualTo(capped.memory().size());

        leader.start();
        script.simulation.runFor(10 * T);
        assertThat(script.allFollowOne()).isTrue();
        assertThat(script.simulation.replicas())
                .allSatisfy(replica -> assertThat(replica.memory()).isEqualTo(capped.memory()));
    }

    /** The leader was elected while this server was away, and the server has none of its entries. */
    @Test
    void aServerThatJoinsEmptyIsBroughtUpToDateAndDisturbsNobody() {
        Scenario script = Scenario.ofVoters(3);
        SimulatedReplica empty = script.simulation.replica(2);
        empty.crash();
        SimulatedReplica first = writesThirtyTimes(script);
        script.resign(first);
        assertThat(script.simulation.runUntil(
                        () -> script.simulation.leader() != null && script.leader() != first, 20 * T))
                .isTrue();
        SimulatedReplica leader = writesThirtyTimes(script);
        long epoch = script.highestEpoch();
        long stood = script.candidacies();

        empty.start();
        assertThat(empty.memory()).as("the first configuration and nothing else").hasSize(1);
        script.simulation.runFor(5 * T);

        assertThat(script.allFollowOne()).isTrue();
        assertThat(script.leader()).isSameAs(leader);
        assertThat(script.highestEpoch()).isEqualTo(epoch);
        assertThat(script.candidacies()).isEqualTo(stood);
        assertThat(leader.memory()).hasSizeGreaterThan(120);
        assertThat(empty.memory()).isEqualTo(leader.memory());
        assertThat(empty.applied()).isEqualTo(leader.memory().size());
    }

    private static SimulatedReplica writesThirtyTimes(Scenario script) {
        assertThat(script.simulation.runUntil(() -> script.simulation.leader() != null, 20 * T)).isTrue();
        SimulatedReplica leader = script.leader();
        for (int write = 0; write < 30; write++) {
            script.simulation.clients().propose(leader, 2);
            script.simulation.runFor(T / 2);
        }
        return leader;
    }

    /** The server supports Pre-Vote, but campaigned twice while it was isolated. */
    @Test
    void aPreVoteOfAHigherEpochDeposesNobodyAndTheReturnOfItsSenderCostsOneElection() {
        Scenario script = Scenario.ofVoters(3);
        SimulatedReplica first = script.steadyLeader();
        SimulatedReplica other = script.others(first).getFirst();
        SimulatedReplica higher = script.others(first).getLast();
        long epoch = standsTwiceUnheard(script, first, other, higher);
        first.start();
        assertThat(script.simulation.runUntil(() -> leads(script, first) || leads(script, other), 20 * T)).isTrue();
        script.simulation.runFor(5 * T);
        SimulatedReplica leader = first.leads() ? first : other;
        assertThat(script.epoch(leader)).isEqualTo(epoch + 1);

        // The replica can send but not receive.
        script.network.mend(higher.number(), first.number());
        script.network.mend(higher.number(), other.number());
        long asked = higher.core().status().preVoteRounds();
        script.simulation.runFor(100 * T);
        assertThat(higher.core().status().preVoteRounds()).as("it keeps sending pre-votes").isGreaterThan(asked + 40);
        assertThat(leader.leads()).isTrue();
        assertThat(script.epoch(first)).isEqualTo(epoch + 1);
        assertThat(script.epoch(other)).isEqualTo(epoch + 1);
        assertThat(higher.role()).isEqualTo(RoleName.PROSPECTIVE);
        long stood = script.candidacies();

        script.network.mendAll();
        script.simulation.runFor(10 * T);
        assertThat(script.allFollowOne()).isTrue();
        assertThat(script.candidacies()).isEqualTo(stood + 1);
        assertThat(script.highestEpoch()).isEqualTo(epoch + 3);
        script.simulation.runFor(50 * T);
        assertThat(script.highestEpoch()).as("one election, and no more").isEqualTo(epoch + 3);
    }

    /** Leaves the server isolated. Its epoch is then two higher than the epoch that this method returns. */
    private static long standsTwiceUnheard(
            Scenario script, SimulatedReplica leader, SimulatedReplica other, SimulatedReplica higher) {
        long epoch = script.highestEpoch();
        script.network.detain(envelope ->
                envelope.message() instanceof Message.VoteRequest && !isPreVoteOf(higher, envelope));
        leader.crash();
        assertThat(script.simulation.runUntil(() -> script.epoch(higher) == epoch + 2, 20 * T)).isTrue();
        assertThat(script.epoch(other)).isEqualTo(epoch);
        script.isolate(higher);
        script.network.detain(envelope -> false);
        return epoch;
    }

    private static boolean isPreVoteOf(SimulatedReplica asker, Network.Envelope envelope) {
        return envelope.from() == asker && Scenario.isPreVoteRequest(envelope);
    }

    private static boolean leads(Scenario script, SimulatedReplica replica) {
        return replica.leads()
                && script.others(replica).stream()
                        .anyMatch(one -> one.isUp() && script.epoch(one) == script.epoch(replica));
    }
}
