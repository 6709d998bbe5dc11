package io.canvass.kv.node.maintenance.state;

import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Compares the state hashes of replicas, to detect corruption and commands that were applied non-deterministically.
 * Stateless.
 */
final class StateComparator {
    private StateComparator() {}

    /** The result of a comparison. */
    sealed interface Verdict {
        /** No two replicas reported the same index. */
        record Nothing() implements Verdict {}

        /** All replicas that reported this index agree. */
        record Same(long index) implements Verdict {}

        /**
         * A majority of all voters agrees, and some replicas differ.
         *
         * @param diverged the hash of each differing node
         */
        record Diverged(long index, long majority, Set<String> agreed, Map<String, Long> diverged) implements Verdict {}

        /**
         * The hashes differ and no majority of all voters agrees, so the correct one is unknown.
         *
         * @param hashes the hash of each node
         */
        record Undecided(long index, Map<String, Long> hashes) implements Verdict {}
    }

    /**
     * Compares at the index that the most replicas reported, preferring the highest. One index is enough, because
     * hashes that have diverged stay different.
     *
     * @param reported each node's hashes by index
     * @param voters all voters, including those that did not respond
     */
    static Verdict judge(Map<String, Map<Long, Long>> reported, Set<String> voters) {
        Optional<Long> index = index(reported.values());
        if (index.isEmpty()) {
            return new Verdict.Nothing();
        }
        Map<String, Long> hashes = new TreeMap<>();
        reported.forEach((node, samples) -> {
            Long hash = samples.get(index.get());
            if (hash != null) {
                hashes.put(node, hash);
            }
        });
        Map<Long, Set<String>> groups = hashes.entrySet().stream()
                .collect(Collectors.groupingBy(
                        Map.Entry::getValue, Collectors.mapping(Map.Entry::getKey, Collectors.toCollection(TreeSet::new))));
        if (groups.size() == 1) {
            return new Verdict.Same(index.get());
        }
        for (Map.Entry<Long, Set<String>> group : groups.entrySet()) {
            long agreeing = group.getValue().stream().filter(voters::contains).count();
            if (agreeing > voters.size() / 2) {
                Map<String, Long> diverged = new TreeMap<>(hashes);
                diverged.keySet().removeAll(group.getValue());
                return new Verdict.Diverged(index.get(), group.getKey(), group.getValue(), diverged);
            }
        }
        return new Verdict.Undecided(index.get(), hashes);
    }

    private static Optional<Long> index(Collection<Map<Long, Long>> reported) {
        Map<Long, Long> speakers = reported.stream()
                .flatMap(samples -> samples.keySet().stream())
                .collect(Collectors.groupingBy(index -> index, Collectors.counting()));
        return speakers.entrySet().stream()
                .filter(entry -> entry.getValue() > 1)
                .max(Comparator.comparing((Map.Entry<Long, Long> entry) -> entry.getValue())
                        .thenComparing(Map.Entry::getKey))
                .map(Map.Entry::getKey);
    }
}
