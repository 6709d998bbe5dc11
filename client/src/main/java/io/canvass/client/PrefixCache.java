package io.canvass.client;

import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

import org.jspecify.annotations.Nullable;

/**
 * A copy in memory of the keys that begin with a prefix, which a watch keeps up to date until it is closed. Reads never block. During
 * an outage, the cache keeps its last state. It loads the prefix again after compaction, or if the cluster was replaced. Thread-safe.
 *
 * <p>When the cache loads the prefix again, listeners get the difference.
 *
 * <p>Keys are text. A key that is not valid UTF-8, or contains the replacement character U+FFFD, is left out.
 */
public final class PrefixCache implements AutoCloseable, Open {
    private static final System.Logger LOG = System.getLogger(PrefixCache.class.getName());
    private static final long RESTART_MILLIS = 1000;

    private final Calls calls;
    private final String prefix;
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();
    /** Held while the state changes and the listeners run. */
    private final Object delivery = new Object();
    private KeyTree<Entry> tree = KeyTree.empty();
    private volatile Snapshot snapshot = new Snapshot(0, Map.of());
    private volatile Follower follower = new Follower();
    private volatile @Nullable Watch watch;
    private volatile boolean closed;

    /**
     * The prefix exactly as the store had it at one revision. It never changes.
     *
     * @param entries by their whole keys, in the store's order
     */
    public record Snapshot(long revision, Map<String, Entry> entries) {}

    /** Is called for one change at a time, in order. The cache waits for it, so it must return quickly. An exception is logged. */
    @FunctionalInterface
    public interface Listener {
        /** @param changes the difference from the snapshot of the previous call */
        void changed(Snapshot snapshot, List<Change> changes);
    }

    PrefixCache(Calls calls, String prefix) {
        this.calls = calls;
        this.prefix = prefix;
    }

    PrefixCache start() {
        calls.opened(this);
        try {
            follow();
            return this;
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    private void follow() {
        Follower next = new Follower();
        follower = next;
        Watch started = Watch.ofKeys(calls, WatchTarget.prefix(prefix).withInitial(), next);
        watch = started;
        if (closed) {
            started.close();
        }
    }

    /** A watch ends if its token is revoked, for example. A rotated token or a restored right lets a new one work. */
    private void restartLater() {
        CompletableFuture.delayedExecutor(calls.pauseMillis(RESTART_MILLIS), TimeUnit.MILLISECONDS, calls::execute).execute(() -> {
            try {
                if (!closed) {
                    follow();
                }
            } catch (RuntimeException e) {
                LOG.log(Level.DEBUG, () -> this + " still cannot watch the store", e);
                restartLater();
            }
        });
    }

    /** The latest state. It takes no time and copies nothing. */
    public Snapshot snapshot() {
        return snapshot;
    }

    /** @param key the whole key, with the prefix */
    public Optional<Entry> get(String key) {
        return Optional.ofNullable(snapshot.entries().get(key));
    }

    /**
     * Whether the cache is following the store. It becomes false within seconds when no node with a leader can be reached, and when the
     * cache is closed. Even a current cache sees a write only a moment after it was acknowledged.
     */
    public boolean isCurrent() {
        return !closed && follower.isCurrent();
    }

    /** Adds a listener. Its first call is on this thread, and has all current entries as changes. */
    public void addListener(Listener listener) {
        synchronized (delivery) {
            listeners.add(listener);
            tell(listener, difference(Map.of(), tree));
        }
    }

    public void removeListener(Listener listener) {
        listeners.remove(listener);
    }

    private void publish(KeyTree<Entry> next, long revision, List<Change> changes) {
        tree = next;
        snapshot = new Snapshot(revision, next);
        if (!changes.isEmpty()) {
            listeners.forEach(listener -> tell(listener, changes));
        }
    }

    private void tell(Listener listener, List<Change> changes) {
        try {
            listener.changed(snapshot, changes);
        } catch (RuntimeException | Error e) {
            LOG.log(Level.ERROR, () -> "A listener of " + this + " failed", e);
        }
    }

    private static List<Change> difference(Map<String, Entry> before, Map<String, Entry> after) {
        List<Change> changes = new ArrayList<>();
        before.keySet().stream().filter(key -> !after.containsKey(key)).forEach(key -> changes.add(new Change(key, Optional.empty())));
        after.forEach((key, entry) -> {
            Entry old = before.get(key);
            // Another cluster may have another value at the same revision.
            if (old == null || old.revision() != entry.revision() || !old.lease().equals(entry.lease()) || !Arrays.equals(old.value(), entry.value())) {
                changes.add(new Change(key, Optional.of(entry)));
            }
        });
        return List.copyOf(changes);
    }

    /** Different binary keys can decode to the same text. */
    private static boolean isText(String key) {
        return key.indexOf('\ufffd') < 0;
    }

    /** Stops following the store. The last state can still be read. */
    @Override
    public void close() {
        closed = true;
        calls.ended(this);
        Optional.ofNullable(watch).ifPresent(Watch::close);
    }

    /** Like {@link #close}, which does not block. */
    @Override
    public CompletableFuture<?> closeAsync() {
        close();
        return CompletableFuture.completedFuture(true);
    }

    @Override
    public String toString() {
        return "the cache of " + Json.write(prefix);
    }

    /** The listener of one watch. */
    private final class Follower implements WatchListener {
        private volatile boolean connected;
        /** Whether the entries are those of the connected cluster. */
        private volatile boolean loaded;
        private Optional<String> cluster = Optional.empty();

        boolean isCurrent() {
            return connected && loaded;
        }

        /** A watch that did not start in time may still deliver one event. */
        private boolean isObsolete() {
            return closed || !equals(follower);
        }

        @Override
        public void connected(Optional<String> clusterId) {
            if (clusterId.isPresent()) {
                loaded = loaded && (cluster.isEmpty() || cluster.equals(clusterId));
                cluster = clusterId;
            }
            connected = true;
        }

        @Override
        public void disconnected(CanvassException reason) {
            connected = false;
        }

        @Override
        public void initial(List<Entry> entries, long revision) {
            KeyTree<Entry> next = KeyTree.empty();
            for (Entry entry : entries) {
                String key = entry.key();
                next = isText(key) ? next.with(key, entry) : next;
            }
            synchronized (delivery) {
                if (!isObsolete()) {
                    publish(next, revision, listeners.isEmpty() ? List.of() : difference(tree, next));
                    loaded = true;
                }
            }
        }

        @Override
        public void changed(long revision, List<Change> changes) {
            List<Change> ofText = changes.stream().filter(change -> isText(change.key())).toList();
            synchronized (delivery) {
                KeyTree<Entry> next = tree;
                for (Change change : ofText) {
                    next = change.value().isPresent() ? next.with(change.key(), change.value().get()) : next.without(change.key());
                }
                if (!isObsolete()) {
                    publish(next, revision, ofText);
                }
            }
        }

        @Override
        public void ended(CanvassException reason) {
            connected = false;
            if (!isObsolete()) {
                LOG.log(Level.WARNING, () -> "The watch for " + PrefixCache.this + " ended, and will be started again: " + reason.getMessage());
                restartLater();
            }
        }
    }
}
