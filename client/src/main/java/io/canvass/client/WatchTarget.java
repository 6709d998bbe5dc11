package io.canvass.client;

import java.util.Optional;
import java.util.function.UnaryOperator;

/** What a {@link Watch} reports. By default, it reports the changes that follow its start. Immutable. */
public final class WatchTarget {
    static final long NOW = -1;

    private final UnaryOperator<Request> keys;
    private final boolean initial;
    private final long after;
    private final Optional<String> cluster;

    private WatchTarget(UnaryOperator<Request> keys, boolean initial, long after, Optional<String> cluster) {
        if (initial && after != NOW) {
            throw new IllegalArgumentException("A watch begins either with the existing keys or after a revision, but not both");
        }
        this.keys = keys;
        this.initial = initial;
        this.after = after;
        this.cluster = cluster;
    }

    /** The keys that begin with the prefix. An empty prefix matches all keys. */
    public static WatchTarget prefix(String prefix) {
        return range(KeyRange.prefix(prefix));
    }

    public static WatchTarget range(KeyRange range) {
        return new WatchTarget(range::applyTo, false, NOW, Optional.empty());
    }

    /** Exactly this key. */
    public static WatchTarget key(String key) {
        String key64 = Request.base64(key);
        return new WatchTarget(request -> request.query("key64", key64), false, NOW, Optional.empty());
    }

    /**
     * Reports the existing keys first, see {@link WatchListener#initial}.
     *
     * @throws IllegalArgumentException after {@link #after}
     */
    public WatchTarget withInitial() {
        return new WatchTarget(keys, true, after, cluster);
    }

    /** Also reports the entries that each revision replaced or deleted, see {@link WatchListener#previous}. */
    public WatchTarget withPrevious() {
        return new WatchTarget(request -> keys.apply(request).query("prev", true), initial, after, cluster);
    }

    /**
     * Reports the changes after this revision, such as an earlier {@link Watch#revision}. If they have been compacted, the watch
     * fails with a {@link RevisionCompactedException}.
     *
     * @throws IllegalArgumentException if the revision is negative, or after {@link #withInitial}
     */
    public WatchTarget after(long revision) {
        if (revision < 0) {
            throw new IllegalArgumentException("The revision of a watch must be 0 or more, but is " + revision);
        }
        return new WatchTarget(keys, initial, revision, cluster);
    }

    /**
     * The watch begins only in this cluster, and otherwise fails with {@code cluster-changed}. Use it with a revision that you have
     * stored.
     *
     * @param clusterId see {@link CanvassClient#clusterId}
     */
    public WatchTarget inCluster(String clusterId) {
        return new WatchTarget(keys, initial, after, Optional.of(Request.clusterId(clusterId)));
    }

    Request request() {
        return keys.apply(Request.of("GET", "/v1/watch"));
    }

    boolean hasInitial() {
        return initial;
    }

    long revision() {
        return after;
    }

    Optional<String> cluster() {
        return cluster;
    }
}
