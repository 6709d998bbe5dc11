package io.canvass.kv.e2e.harness;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The changes of leader that some nodes see from now on. These nodes must not restart. */
public final class LeaderChanges {
    private final List<NamespacedNode> nodes;
    private final long epoch;
    private final List<Long> before;

    public LeaderChanges(List<NamespacedNode> nodes) {
        this.nodes = List.copyOf(nodes);
        epoch = nodes.getFirst().health().epoch();
        before = nodes.stream().map(LeaderChanges::total).toList();
    }

    /** A new epoch counts even if it has the same leader. */
    public long count() {
        long counted = IntStream.range(0, nodes.size()).mapToLong(i -> total(nodes.get(i)) - before.get(i)).max().orElseThrow();
        return Math.max(counted, nodes.stream().anyMatch(node -> node.health().epoch() > epoch) ? 1 : 0);
    }

    /** The metric also counts a faulty leader that was lost and heard again, but each replacement needs an epoch. */
    public long countReplacements() {
        return Math.min(count(), nodes.stream().mapToLong(node -> node.health().epoch()).max().orElseThrow() - epoch);
    }

    /** The nodes' reports of these elections. */
    public String stories() {
        return nodes.stream()
                .flatMap(node -> node.get("/actuator/raft/elections").path("elections").valueStream()
                        .filter(election -> election.path("epoch").asLong(Long.MAX_VALUE) > epoch)
                        .map(election -> "\n    " + node + ": " + election.path("story").asString()))
                .collect(Collectors.joining());
    }

    private static long total(NamespacedNode node) {
        return (long) node.metric("kv_raft_leader_changes_total");
    }
}
