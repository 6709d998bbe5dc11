package io.canvass.kv.node.watch;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

import io.canvass.raft.core.Bytes;

/**
 * An interval tree that finds the half-open spans that contain a key. Spans are sorted by start, and each node stores
 * the greatest end in its subtree. The first search after a change rebuilds the tree. Not thread-safe.
 */
final class SpanTree<T> {
    private static final Comparator<Bytes> ORDER = (one, other) -> Arrays.compareUnsigned(one.array(), other.array());

    private final List<Node<T>> nodes = new ArrayList<>();
    /** Items that are still in {@code nodes}. Removing them together keeps the removal of many spans linear. */
    private final Set<T> removed = new HashSet<>();
    private boolean built = true;
    private long visited;

    private static final class Node<T> {
        private final Bytes start;
        private final Optional<Bytes> end;
        private final T item;
        private Optional<Bytes> furthest;

        Node(Bytes start, Optional<Bytes> end, T item) {
            this.start = start;
            this.end = end;
            this.item = item;
            this.furthest = end;
        }
    }

    void add(Bytes start, Optional<Bytes> end, T item) {
        if (removed.contains(item)) {
            purge();
        }
        nodes.add(new Node<>(start, end, item));
        built = false;
    }

    void remove(T item) {
        removed.add(item);
        if (removed.size() > nodes.size() / 2) {
            purge();
        }
    }

    private void purge() {
        // Removal shifts the remaining nodes, so the tree must be rebuilt.
        built &= !nodes.removeIf(node -> removed.contains(node.item));
        removed.clear();
    }

    /** Reports every item whose span contains the key. */
    void find(Bytes key, Consumer<T> found) {
        if (!removed.isEmpty()) {
            purge();
        }
        if (!built) {
            nodes.sort(Comparator.comparing(node -> node.start, ORDER));
            if (!nodes.isEmpty()) {
                build(0, nodes.size());
            }
            built = true;
        }
        find(key, 0, nodes.size(), found);
    }

    /** The total number of nodes visited, for tests. */
    long visited() {
        return visited;
    }

    /** The root of each sublist is its middle element. Returns the sublist's greatest end. */
    private Optional<Bytes> build(int from, int to) {
        int middle = (from + to) >>> 1;
        Node<T> node = nodes.get(middle);
        node.furthest = node.end;
        if (from < middle) {
            node.furthest = later(node.furthest, build(from, middle));
        }
        if (middle + 1 < to) {
            node.furthest = later(node.furthest, build(middle + 1, to));
        }
        return node.furthest;
    }

    private static Optional<Bytes> later(Optional<Bytes> one, Optional<Bytes> other) {
        if (one.isEmpty() || other.isEmpty()) {
            return Optional.empty();
        }
        return ORDER.compare(one.get(), other.get()) >= 0 ? one : other;
    }

    private void find(Bytes key, int from, int to, Consumer<T> found) {
        if (from >= to) {
            return;
        }
        visited++;
        int middle = (from + to) >>> 1;
        Node<T> node = nodes.get(middle);
        if (!isBefore(key, node.furthest)) {
            return;
        }
        find(key, from, middle, found);
        if (ORDER.compare(node.start, key) > 0) {
            return;
        }
        if (isBefore(key, node.end)) {
            found.accept(node.item);
        }
        find(key, middle + 1, to, found);
    }

    private static boolean isBefore(Bytes key, Optional<Bytes> end) {
        return end.isEmpty() || ORDER.compare(key, end.get()) < 0;
    }
}
