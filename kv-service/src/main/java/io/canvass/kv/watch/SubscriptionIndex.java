package io.canvass.kv.watch;

import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

import io.canvass.kv.store.KvQueries.Change;
import io.canvass.raft.core.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Finds the subscriptions that match a change without scanning the others. Keys and locks use hash maps, prefixes use
 * one lookup per distinct prefix length, and other ranges use an interval tree. Not thread-safe.
 */
final class SubscriptionIndex {
    private final Map<Bytes, Set<Subscription>> keys = new HashMap<>();
    private final Map<WatchFilter.Queue, Set<Subscription>> queues = new HashMap<>();
    private final Map<Bytes, Set<Subscription>> prefixes = new HashMap<>();
    /** The number of distinct prefixes, by length. */
    private final TreeMap<Integer, Integer> prefixLengths = new TreeMap<>();
    private final SpanTree<Subscription> spans = new SpanTree<>();
    private final Set<Subscription> all = Collections.newSetFromMap(new IdentityHashMap<>());
    private long visited;

    void add(Subscription subscription) {
        all.add(subscription);
        switch (subscription.filter()) {
            case WatchFilter.Key one -> put(keys, one.key(), subscription);
            case WatchFilter.Queue queue -> put(queues, queue, subscription);
            case WatchFilter.Prefix(Bytes prefix) -> {
                if (put(prefixes, prefix, subscription)) {
                    prefixLengths.merge(prefix.size(), 1, Integer::sum);
                }
            }
            case WatchFilter.Span(var span) -> spans.add(span.start(), span.end(), subscription);
        }
    }

    /** @return whether the subscription was present */
    boolean remove(Subscription subscription) {
        if (!all.remove(subscription)) {
            return false;
        }
        switch (subscription.filter()) {
            case WatchFilter.Key one -> take(keys, one.key(), subscription);
            case WatchFilter.Queue queue -> take(queues, queue, subscription);
            case WatchFilter.Prefix(Bytes prefix) -> {
                if (take(prefixes, prefix, subscription)) {
                    prefixLengths.computeIfPresent(prefix.size(), (_, count) -> count == 1 ? null : count - 1);
                }
            }
            case WatchFilter.Span span -> spans.remove(subscription);
        }
        return true;
    }

    boolean isEmpty() {
        return all.isEmpty();
    }

    /** Returns a copy. */
    Set<Subscription> all() {
        return Set.copyOf(all);
    }

    /** Reports each matching subscription once. */
    void find(Change change, Consumer<Subscription> found) {
        switch (change) {
            case Change.Put put -> find(put.entry().key(), found);
            case Change.Delete delete -> find(delete.key(), found);
            case Change.Lock lock -> tell(queues.get(new WatchFilter.Queue(lock.space(), lock.name())), found);
        }
    }

    /** The total number of map entries, tree nodes and subscriptions visited, for tests. */
    long visited() {
        return visited + spans.visited();
    }

    void find(Bytes key, Consumer<Subscription> found) {
        tell(keys.get(key), found);
        for (int length : prefixLengths.headMap(key.size(), true).keySet()) {
            tell(prefixes.get(Bytes.wrap(Arrays.copyOf(key.array(), length))), found);
        }
        spans.find(key, found);
    }

    private void tell(@Nullable Set<Subscription> concerned, Consumer<Subscription> found) {
        visited++;
        if (concerned != null) {
            visited += concerned.size();
            concerned.forEach(found);
        }
    }

    /** @return whether this is the key's first subscription */
    private static <K> boolean put(Map<K, Set<Subscription>> table, K key, Subscription subscription) {
        Set<Subscription> there =
                table.computeIfAbsent(key, _ -> Collections.newSetFromMap(new IdentityHashMap<>(1)));
        there.add(subscription);
        return there.size() == 1;
    }

    /** @return whether this was the key's last subscription */
    private static <K> boolean take(Map<K, Set<Subscription>> table, K key, Subscription subscription) {
        Set<Subscription> there = table.get(key);
        if (there == null) {
            return false;
        }
        there.remove(subscription);
        return there.isEmpty() && table.remove(key) != null;
    }
}
