package io.canvass.raft.progress;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;

import io.canvass.raft.progress.internal.Links;

/**
 * The one order of successors, for handovers, resignations, shutdowns and operators.
 *
 * @param writeNanos for each voter that is able to lead, how long a write would take with it
 * @param slower those of them that are clearly slower than another
 */
public record Successors(Map<String, Long> writeNanos, Set<String> slower) {
    /** Before the leader's first check. */
    public static final Successors UNJUDGED = new Successors(Map.of(), Set.of());

    /**
     * Returns these node IDs with the best first.
     *
     * @param lacking how many committed entries a voter lacks; writes wait until the successor has them
     */
    public List<String> order(Collection<String> voters, Links links, ToLongFunction<String> lacking) {
        return voters.stream()
                .sorted(Comparator.<String, Boolean>comparing(id -> !writeNanos.containsKey(id))
                        .thenComparing(id -> report(links, id).flatMap(Vitals::impairment).isPresent())
                        .thenComparing(slower::contains)
                        .thenComparingLong(links::brokenAt)
                        .thenComparing(id -> lacking.applyAsLong(id) > 0)
                        .thenComparingInt(id -> -report(links, id).map(Vitals::priority).orElse(0))
                        .thenComparingLong(id -> writeNanos.getOrDefault(id, 0L))
                        .thenComparingLong(lacking))
                .toList();
    }

    private static Optional<Vitals> report(Links links, String voter) {
        return Optional.ofNullable(links.reports().get(voter));
    }
}
