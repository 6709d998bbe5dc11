package io.canvass.kv.node.watch;

import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

import io.canvass.kv.store.KvQueries.Change;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.raft.core.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Finds the subscriptions that match a change without scanning the others. Keys and locks use a hash map, prefixes use
 * one lookup per distinct prefix length, and other ranges use an interval tree. Not thread-safe.
 */
final class SubscriptionIndex<S extends WatchHub.Subscription> {
    // Most groups have one watcher, and the tables would double their memory.
    private @Nullable S only;
    private @Nullable Tables tables;

    void add(S subscription) {
        if (tables != null) {
            tables.add(subscription);
        } else if (only == null) {
            only = subscription;
        } else {
            tables = new Tables();
            tables.add(only);
            tables.add(subscription);
            only = null;
        }
    }

    /** @return whether the subscription was present */
    boolean remove(S subscription) {
        if (subscription.equals(only)) {
            only = null;
            return true;
        }
        return tables != null && tables.remove(subscription);
    }

    boolean isEmpty() {
        return all().isEmpty();
    }

    /** In the order in which they were added. Valid until the next change. */
    Set<S> all() {
        return tables != null ? tables.all : only != null ? Set.of(only) : Set.of();
    }

    /** Reports each matching subscription once. */
    void find(Change change, Consumer<S> found) {
        if (tables != null) {
            switch (change) {
                case Change.Put put -> tables.find(put.entry().key(), found);
                case Change.Delete delete -> tables.find(delete.key(), found);
                case Change.Lock lock -> tables.report(new WatchFilter.Queue(lock.space(), lock.name()), found);
            }
        } else if (only != null && only.filter().includes(change)) {
            found.accept(only);
        }
    }

    /** The total number of map entries, tree nodes and subscriptions visited, for tests. */
    long visited() {
        return tables == null ? 0 : tables.visited + tables.spans.visited();
    }

    private final class Tables {
        private final Set<S> all = new LinkedHashSet<>();
        private final Map<WatchFilter, Set<S>> byFilter = new HashMap<>();
        /** The number of subscriptions to prefixes, by length. */
        private final TreeMap<Integer, Integer> prefixLengths = new TreeMap<>();
        private final SpanTree<S> spans = new SpanTree<>();
        private long visited;

        void add(S subscription) {
            all.add(subscription);
            if (subscription.filter() instanceof WatchFilter.Span(KeySpan span)) {
                spans.add(span.start(), span.end(), subscription);
            } else {
                byFilter.computeIfAbsent(subscription.filter(), _ -> Collections.newSetFromMap(new IdentityHashMap<>(1))).add(subscription);
                count(subscription, 1);
            }
        }

        boolean remove(S subscription) {
            if (!all.remove(subscription)) {
                return false;
            }
            if (subscription.filter() instanceof WatchFilter.Span) {
                spans.remove(subscription);
            } else {
                byFilter.computeIfPresent(subscription.filter(), (_, same) -> same.remove(subscription) && same.isEmpty() ? null : same);
                count(subscription, -1);
            }
            return true;
        }

        private void count(S subscription, int more) {
            if (subscription.filter() instanceof WatchFilter.Prefix(Bytes prefix)) {
                prefixLengths.merge(prefix.size(), more, (count, _) -> count + more == 0 ? null : count + more);
            }
        }

        void find(Bytes key, Consumer<S> found) {
            report(new WatchFilter.Key(key), found);
            for (int length : prefixLengths.headMap(key.size(), true).keySet()) {
                report(new WatchFilter.Prefix(Bytes.wrap(Arrays.copyOf(key.array(), length))), found);
            }
            spans.find(key, found);
        }

        void report(WatchFilter filter, Consumer<S> found) {
            Set<S> concerned = byFilter.getOrDefault(filter, Set.of());
            visited += 1 + concerned.size();
            concerned.forEach(found);
        }
    }
}
