package io.canvass.kv.node.simulation;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/** What one node holds, by kind: the elements of each collection that it can reach, its threads and timers, and its files. */
record Footprint(Map<String, Long> sizes) {
    /** Small numbers vary by more than a factor. */
    private static final long SLACK = 40;
    /** These have a fixed limit, which the few requests of a simulated year reach late or never. */
    private static final Pattern CAPPED =
            Pattern.compile("DeletedKeys.oldestFirst|Known.deletions|EmptySpans.(empty|unconfirmed)");
    /** The simulator's own objects remember the whole run. */
    private static final Pattern PRODUCTION =
            Pattern.compile("io\\.canvass\\.(kv|raft)(?!.*\\.simulation\\.|\\.runtime\\.Virtual)\\..*");

    static Footprint of(NodeProcess process) {
        Map<String, Long> sizes = new TreeMap<>();
        long[] files = Folders.sizes(process.settings.stateDirectory().toFile()).toArray();
        sizes.put("files", (long) files.length);
        sizes.put("tens of KiB on disk", LongStream.of(files).sum() / 10_240);
        sizes.put("keys", process.node.store.keyCount());
        sizes.put("tens of kept revisions", (process.node.store.revision() - process.node.store.reclaimedRevision()) / 10);
        sizes.put("threads and timers", (long) process.server.threadsAndTimers());
        walk(process.node, "", sizes, Collections.newSetFromMap(new IdentityHashMap<>()));
        return new Footprint(sizes);
    }

    private static void walk(@Nullable Object object, String field, Map<String, Long> sizes, Set<Object> seen) {
        if (object == null || object instanceof Enum || !seen.add(object)) {
            return;
        }
        Collection<?> elements = switch (object) {
            case Collection<?> collection -> collection;
            case Map<?, ?> map -> map.values();
            case Optional<?> optional -> optional.stream().toList();
            case AtomicReference<?> reference -> Collections.singleton(reference.get());
            default -> List.of();
        };
        sizes.merge(field, (long) elements.size(), Long::sum);
        new ArrayList<>(elements).forEach(element -> walk(element, field, sizes, seen));
        if (PRODUCTION.matcher(object.getClass().getName()).matches()) {
            ReflectionUtils.doWithFields(object.getClass(), member -> {
                member.setAccessible(true);
                walk(member.get(object), member.getDeclaringClass().getSimpleName() + "." + member.getName(), sizes, seen);
            }, member -> !member.getType().isPrimitive() && member.getDeclaringClass().getName().startsWith("io.canvass"));
        }
    }

    /**
     * Whatever grows steadily from the restart on day 150 has half as much again on day 365 as on day 290, and what stays
     * on disk a quarter more.
     */
    static void requireLevel(List<Footprint> earlier, List<Footprint> later, Map<String, Long> report) {
        Map<String, Long> before = most(earlier);
        List<String> grown = new ArrayList<>();
        most(later).forEach((kind, size) -> {
            long was = before.getOrDefault(kind, 0L);
            if (size > was + was / 5 + SLACK && !CAPPED.matcher(kind).matches()) {
                grown.add(kind + " from " + was + " to " + size);
            }
            if (!kind.contains(".") && !kind.isEmpty()) {
                report.put(kind + ", days 220 to 290", was);
                report.put(kind + ", days 290 to 365", size);
            }
        });
        Checks.require(grown.isEmpty(), "NothingGrows", () -> String.join(", ", grown));
    }

    static Footprint sum(List<Footprint> nodes) {
        Map<String, Long> sum = new TreeMap<>();
        nodes.forEach(node -> node.sizes.forEach((kind, size) -> sum.merge(kind, size, Long::sum)));
        return new Footprint(sum);
    }

    /** Finds a slow leak, which stays within the slack of {@link #requireLevel}: a collection that never shrinks. */
    static void requireNoSteadyGrowth(List<Footprint> series) {
        List<String> grown = new ArrayList<>();
        series.getLast().sizes.forEach((kind, last) -> {
            List<Long> sizes = series.stream().map(sample -> sample.sizes.getOrDefault(kind, 0L)).toList();
            boolean steady = sizes.equals(sizes.stream().sorted().toList()) && last > sizes.getFirst() + SLACK;
            if (steady && kind.contains(".") && !CAPPED.matcher(kind).matches()) {
                grown.add(kind + " only grows, from " + sizes.getFirst() + " to " + last);
            }
        });
        Checks.require(grown.isEmpty(), "NothingGrows", () -> String.join(", ", grown));
    }

    private static Map<String, Long> most(List<Footprint> samples) {
        Map<String, Long> most = new TreeMap<>();
        samples.forEach(sample -> sample.sizes.forEach((kind, size) -> most.merge(kind, size, Math::max)));
        return most;
    }
}
