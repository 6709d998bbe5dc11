package io.canvass.raft.simulation;

import java.util.Set;

import io.canvass.raft.core.MemberChange;
import org.junit.jupiter.api.Test;

import static io.canvass.raft.simulation.Scenario.T;
import static org.assertj.core.api.Assertions.assertThat;

/** A cluster has grown from one voter, whose settings still list only itself. Random runs rarely reach this. */
class LostDiskScenariosTest {
    @Test
    void theFirstVoterRejoinsTheClusterThatGrewFromIt() {
        for (long isolatedNanos : new long[] {0, T, 10 * T}) {
            loseTheFirstVotersDisk(isolatedNanos);
        }
    }

    /** {@link EmptyStart} fails the run if the server forms a second cluster. */
    private static void loseTheFirstVotersDisk(long isolatedNanos) {
        Scenario script = new Scenario(
                RunOptions.calm(1).with(new RunOptions.Cluster(1, 2, 0, Set.of(), false, Set.of(), true)));
        SimulatedReplica first = script.steadyLeader();
        for (SimulatedReplica observer : script.others(first)) {
            script.simulation.clients().change(first, new MemberChange.Promote(observer.key(), 0));
            script.simulation.runFor(T);
        }
        assertThat(first.latestConfiguration().voters()).hasSize(3);

        first.crash();
        first.loseDisk();
        script.isolate(first);
        first.start();
        script.simulation.runFor(isolatedNanos);
        script.network.mendAll();
        script.simulation.runFor(10 * T);

        assertThat(first.isUp()).isTrue();
        assertThat(script.leader()).isNotSameAs(first);
        assertThat(first.latestConfiguration().isVoter(script.leader().key())).isTrue();
    }
}
