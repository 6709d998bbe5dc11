package io.canvass.kv.e2e.faults;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.canvass.kv.e2e.harness.NamespacedNode;
import io.canvass.kv.e2e.harness.Namespaces;
import io.canvass.kv.e2e.harness.Repository;
import io.canvass.kv.e2e.harness.Tempo;
import io.canvass.kv.e2e.harness.ZonedCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;

import static io.canvass.kv.e2e.harness.ZonedCluster.until;
import static org.assertj.core.api.Assertions.assertThat;

/** Tunnels work in a cluster in which one node runs the last release. */
@Timeout(1200)
@EnabledIf(
        value = "io.canvass.kv.e2e.harness.Namespaces#mayDelayLinks",
        disabledReason = "needs cc, network namespaces and TUN devices")
@Tag("full")
class MixedDetoursIT {
    private static final String SEPARATOR = "--";
    /** More than an end may send without new credit. */
    private static final String VALUE = "v".repeat(600_000);

    @Test
    void theLastReleaseIsAnEndOfATunnelAndItsRelay() throws IOException, InterruptedException {
        List<String> released = new ArrayList<>(Repository.application(Repository.releasedJar()));
        released.add(SEPARATOR);
        Namespaces.run(Scenario.class, Duration.ofMinutes(15), released, Repository.application());
    }

    static final class Scenario {
        private Scenario() {}

        /** @param args the JVM arguments of the release, the separator, and those of the current code */
        public static void main(String[] args) {
            List<String> all = List.of(args);
            List<String> current = all.subList(all.indexOf(SEPARATOR) + 1, all.size());
            ZonedCluster.runAndExit(Tempo.PATIENT, all.subList(0, all.indexOf(SEPARATOR)), List.of(), cluster -> {
                NamespacedNode released = cluster.nodes().getFirst();
                List<NamespacedNode> upgraded = cluster.others(released);
                for (NamespacedNode node : upgraded) {
                    node.stop();
                    cluster.start(node, current);
                    cluster.awaitWhole();
                }
                cluster.makeLeader(upgraded.getFirst());
                requireDetour(cluster, upgraded.getFirst(), released, upgraded.getLast());
                requireDetour(cluster, upgraded.getFirst(), upgraded.getLast(), released);
            });
        }

        /** Each end dials the other. The write goes to the leader, and its entry comes back. */
        private static void requireDetour(
                ZonedCluster cluster, NamespacedNode leader, NamespacedNode follower, NamespacedNode relay) {
            List<Victim> ends = List.of(new Victim(cluster, leader), new Victim(cluster, follower));
            long epoch = leader.health().epoch();
            ends.getFirst().breakLinkTo(follower);
            until("a detour", () -> ends.stream().allMatch(Victim::takesADetour) && follower.acceptsAWrite());

            String path = "/v1/kv/through/" + relay.id();
            assertThat(follower.send("PUT", path, VALUE).status()).isEqualTo(201);
            assertThat(follower.send("GET", path, "").body().equals(VALUE)).as("the value is whole").isTrue();
            assertThat(ends).allMatch(Victim::takesADetour);
            assertThat(cluster.nodes()).extracting(node -> node.health().epoch()).containsOnly(epoch);
            System.out.println(leader + " and " + follower + " reach each other through " + relay);

            cluster.endFaults(follower);
            until("the direct link", () -> ends.stream().noneMatch(Victim::takesADetour));
        }
    }
}
