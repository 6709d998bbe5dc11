package io.canvass.client;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

import org.jspecify.annotations.Nullable;

/**
 * An immutable map in the store's order of keys. A changed copy takes logarithmic time and shares the rest with the original. It is a
 * treap: a search tree whose nodes also form a heap of random priorities, which keeps it balanced.
 */
final class KeyTree<V> extends AbstractMap<String, V> {
    private final @Nullable Node<V> root;
    private final int size;

    private record Node<V>(String key, V value, int priority, @Nullable Node<V> left, @Nullable Node<V> right) {
        Node<V> with(@Nullable Node<V> newLeft, @Nullable Node<V> newRight) {
            return new Node<>(key, value, priority, newLeft, newRight);
        }
    }

    private KeyTree(@Nullable Node<V> root, int size) {
        this.root = root;
        this.size = size;
    }

    static <V> KeyTree<V> empty() {
        return new KeyTree<>(null, 0);
    }

    /** The order of UTF-8 bytes is that of code points, where surrogates come after all other chars. */
    private static int compare(String one, String other) {
        for (int i = 0; i < one.length() && i < other.length(); i++) {
            if (one.charAt(i) != other.charAt(i)) {
                return Integer.compare(rank(one.charAt(i)), rank(other.charAt(i)));
            }
        }
        return Integer.compare(one.length(), other.length());
    }

    private static int rank(char unit) {
        return Character.isSurrogate(unit) ? unit + Character.MIN_SUPPLEMENTARY_CODE_POINT : unit;
    }

    KeyTree<V> with(String key, V value) {
        return new KeyTree<>(insert(root, key, value), containsKey(key) ? size : size + 1);
    }

    KeyTree<V> without(String key) {
        return root != null && containsKey(key) ? new KeyTree<>(delete(root, key), size - 1) : this;
    }

    private static <V> Node<V> insert(@Nullable Node<V> node, String key, V value) {
        if (node == null) {
            return new Node<>(key, value, ThreadLocalRandom.current().nextInt(), null, null);
        }
        int order = compare(key, node.key);
        if (order < 0) {
            Node<V> left = insert(node.left, key, value);
            return left.priority > node.priority ? left.with(left.left, node.with(left.right, node.right)) : node.with(left, node.right);
        }
        if (order > 0) {
            Node<V> right = insert(node.right, key, value);
            return right.priority > node.priority ? right.with(node.with(node.left, right.left), right.right) : node.with(node.left, right);
        }
        return new Node<>(node.key, value, node.priority, node.left, node.right);
    }

    private static <V> @Nullable Node<V> delete(@Nullable Node<V> node, String key) {
        if (node == null) {
            return null;
        }
        int order = compare(key, node.key);
        if (order == 0) {
            return join(node.left, node.right);
        }
        return order < 0 ? node.with(delete(node.left, key), node.right) : node.with(node.left, delete(node.right, key));
    }

    private static <V> @Nullable Node<V> join(@Nullable Node<V> low, @Nullable Node<V> high) {
        if (low == null || high == null) {
            return low == null ? high : low;
        }
        return low.priority > high.priority ? low.with(low.left, join(low.right, high)) : high.with(join(low, high.left), high.right);
    }

    @Override
    public @Nullable V get(@Nullable Object key) {
        Node<V> node = root;
        while (node != null && key instanceof String text) {
            int order = compare(text, node.key);
            if (order == 0) {
                return node.value;
            }
            node = order < 0 ? node.left : node.right;
        }
        return null;
    }

    @Override
    public boolean containsKey(@Nullable Object key) {
        return get(key) != null;
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public Set<Map.Entry<String, V>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<Map.Entry<String, V>> iterator() {
                return new InOrder<>(root);
            }

            @Override
            public int size() {
                return size;
            }
        };
    }

    private static final class InOrder<V> implements Iterator<Map.Entry<String, V>> {
        private final Deque<Node<V>> pending = new ArrayDeque<>();

        InOrder(@Nullable Node<V> root) {
            descend(root);
        }

        private void descend(@Nullable Node<V> top) {
            for (Node<V> node = top; node != null; node = node.left) {
                pending.push(node);
            }
        }

        @Override
        public boolean hasNext() {
            return !pending.isEmpty();
        }

        @Override
        public Map.Entry<String, V> next() {
            Node<V> node = pending.pop();
            descend(node.right);
            return Map.entry(node.key, node.value);
        }
    }
}
