package io.canvass.kv.e2e.operations;

import java.util.List;

import io.canvass.kv.e2e.harness.LeaderChanges;
import io.canvass.kv.e2e.harness.NamespacedNode;
import io.canvass.kv.e2e.harness.Tempo;
import io.canvass.kv.e2e.harness.ZonedCluster;
import io.canvass.kv.e2e.load.SteadyLoad;

import static io.canvass.kv.e2e.harness.ZonedCluster.until;
import static org.assertj.core.api.Assertions.assertThat;

/** A follower restarts with a higher priority under load. It must become the leader, and no request may fail. */
final class PreferredLeader {
    private PreferredLeader() {}

    /** @param args the JVM arguments of a node */
    public static void main(String[] args) {
        ZonedCluster.runAndExit(Tempo.PATIENT, List.of(args), List.of(), PreferredLeader::run);
    }

    private static void run(ZonedCluster cluster) {
        // An ordinary failover would choose the other follower.
        NamespacedNode preferred = cluster.after(cluster.after(cluster.awaitWhole()));
        LeaderChanges changes = new LeaderChanges(cluster.others(preferred));
        try (SteadyLoad throughout = new SteadyLoad(cluster, cluster.others(preferred))) {
            preferred.stop();
            cluster.start(preferred, "--kv.raft.priority=10");
            cluster.awaitWhole();
            try (SteadyLoad afterRestart = new SteadyLoad(cluster, List.of(preferred))) {
                until("the leadership of " + preferred, () -> preferred.health().leads());
                long enough = afterRestart.requests() + 20;
                until("requests to the new leader", () -> afterRestart.requests() >= enough);
                assertThat(afterRestart.finish()).isEmpty();
            }
            assertThat(throughout.finish()).isEmpty();
            System.out.println("None of " + throughout.requests() + " requests to the other nodes failed" + changes.stories());
        }
        assertThat(changes.count()).as("changes of leader").isOne();
    }
}
