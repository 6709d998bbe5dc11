package io.canvass.raft.simulation;

import java.util.List;
import java.util.Set;

import io.canvass.raft.core.Entry;
import io.canvass.raft.core.Message;
import org.junit.jupiter.api.Test;

import static io.canvass.raft.simulation.Scenario.T;
import static org.assertj.core.api.Assertions.assertThat;

/** Keeps a follower ahead of its leader, which random runs do only for moments. The checkers judge every read. */
class FollowerCommitScenariosTest {
    private final Scenario script =
            new Scenario(RunOptions.calm(3).with(new RunOptions.Cluster(3, 0, 0, Set.of(), true, Set.of(), true)));

    @Test
    void readsOnTheLeaderWaitForWhatAFollowerHasCommitted() {
        SimulatedReplica leader = script.steadyLeader();
        commitAheadOf(leader, script.others(leader).getFirst());
        long served = script.count(Tally.Count.READS_SERVED);

        // Two of three reads may use the lease.
        script.simulation.clients().read(leader, 3);
        script.simulation.clients().read(script.others(leader).getLast(), 1);
        script.simulation.runFor(T / 4);
        assertThat(script.count(Tally.Count.READS_SERVED)).as("only the other follower's").isEqualTo(served + 1);

        script.network.letGo();
        script.simulation.runFor(T / 4);
        assertThat(script.count(Tally.Count.READS_SERVED)).isEqualTo(served + 4);
        assertThat(script.count(Tally.Count.READS_BY_LEASE)).isEqualTo(2);
    }

    @Test
    void theFormerLeaderHasWhatOnlyAFollowerCommitted() {
        SimulatedReplica leader = script.steadyLeader();
        SimulatedReplica follower = script.others(leader).getFirst();
        SimulatedReplica third = script.others(leader).getLast();
        script.isolate(third);
        Entry written = commitAheadOf(leader, follower);

        follower.crash();
        leader.crash();
        script.network.letGo();
        script.network.mendAll();
        leader.start();

        assertThat(script.simulation.runUntil(() -> third.applied() >= written.index(), 20 * T)).isTrue();
        assertThat(third.memory()).contains(written);
    }

    @Test
    void anAnnouncementCommitsNoEntryOfAFormerLeader() {
        SimulatedReplica former = script.steadyLeader();
        script.isolate(former);
        script.simulation.clients().propose(former, 1);
        long applied = former.applied();
        List<SimulatedReplica> rest = script.others(former);
        assertThat(script.simulation.runUntil(() -> rest.stream().anyMatch(SimulatedReplica::leads), 20 * T)).isTrue();
        script.simulation.runFor(T);
        SimulatedReplica leader = script.leader();
        SimulatedReplica follower = rest.stream().filter(one -> one != leader).findFirst().orElseThrow();
        script.network.detain(FollowerCommitScenariosTest::hasEntries);
        script.network.mendAll();
        assertThat(script.simulation.runUntil(script::allFollowOne, 5 * T)).isTrue();
        commitAheadOf(leader, follower);
        long answers = script.count(Tally.Count.ANNOUNCED_READ_INDEX);
        long served = script.count(Tally.Count.READS_SERVED);

        script.simulation.clients().read(former, 1);
        script.simulation.runFor(T / 4);
        assertThat(script.count(Tally.Count.ANNOUNCED_READ_INDEX)).isEqualTo(answers + 1);
        assertThat(former.applied()).isEqualTo(applied);

        script.network.letGo();
        assertThat(script.simulation.runUntil(() -> script.count(Tally.Count.READS_SERVED) > served, 5 * T)).isTrue();
    }

    /** Holds back the acknowledgements of a new entry, and all entries for a replica whose log differs. */
    private Entry commitAheadOf(SimulatedReplica leader, SimulatedReplica follower) {
        script.simulation.clients().read(follower, 1);
        script.simulation.runFor(T / 10);
        long before = leader.memory().size();
        Entry last = leader.memory().getLast();
        script.network.detain(envelope -> (hasEntries(envelope) && !envelope.to().memory().contains(last))
                || (envelope.message() instanceof Message.AppendResponse answer
                        && answer.result() instanceof Message.AppendResult.Matched matched
                        && matched.index() > before));

        script.simulation.clients().propose(leader, 1);

        assertThat(script.simulation.runUntil(() -> follower.applied() > before, T / 4)).isTrue();
        assertThat(leader.core().status().commitIndex()).isEqualTo(before);
        return leader.memory().getLast();
    }

    private static boolean hasEntries(Network.Envelope envelope) {
        return envelope.message() instanceof Message.AppendRequest append && !append.entries().isEmpty();
    }
}
