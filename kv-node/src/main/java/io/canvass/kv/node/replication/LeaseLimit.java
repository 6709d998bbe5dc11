package io.canvass.kv.node.replication;

import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * How many leases the cluster can hold. Every member keeps every lease on its heap, so the smallest budget counts. The
 * leader collects the budgets with its replica checks, and announces the smallest with the next check. Thread-safe.
 */
public final class LeaseLimit {
    private final Budget own;
    private volatile Optional<Budget> learned = Optional.empty();

    /** The number of leases that fit this node's heap. */
    public record Budget(String nodeId, int leases) {}

    public LeaseLimit(Budget own) {
        this.own = own;
    }

    public Budget own() {
        return own;
    }

    /** Ignores what the leader says about this node, which may have restarted with a larger heap. */
    public Budget smallest() {
        return learned.filter(other -> other.leases < own.leases && !other.nodeId.equals(own.nodeId)).orElse(own);
    }

    /** @param smallest the leader's announcement; a budget of 0 means none */
    public void announced(Budget smallest) {
        learned = Optional.of(smallest).filter(budget -> budget.leases > 0);
    }

    /**
     * Called on the leader. If the smallest member is silent, it still counts, because it must load every lease when it
     * returns.
     *
     * @param peers the node IDs of all other members
     * @param reported the budgets of those that answered; 0 means none
     */
    public void collected(Collection<String> peers, Map<String, Integer> reported) {
        Optional<Budget> silent =
                learned.filter(last -> peers.contains(last.nodeId) && !reported.containsKey(last.nodeId));
        Stream<Budget> fresh = reported.entrySet().stream().map(peer -> new Budget(peer.getKey(), peer.getValue()));
        learned = Stream.concat(silent.stream(), fresh)
                .filter(budget -> budget.leases > 0)
                .min(Comparator.comparingInt(Budget::leases));
    }
}
