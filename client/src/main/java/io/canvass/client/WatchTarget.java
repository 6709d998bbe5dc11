package io.canvass.client;

import java.util.Optional;

/** What a {@link Watch} reports. By default, it reports the changes that follow its start. Immutable. */
public final class WatchTarget {
    static final long NOW = -1;

    private final String parameter;
    private final String name64;
    private final boolean initial;
    private final long after;
    private final Optional<String> cluster;

    private WatchTarget(String parameter, String name64, boolean initial, long after, Optional<String> cluster) {
        if (initial && after != NOW) {
            throw new IllegalArgumentException("A watch begins either with the existing keys or after a revision, but not both");
        }
        this.parameter = parameter;
        this.name64 = name64;
        this.initial = initial;
        this.after = after;
        this.cluster = cluster;
    }

    /** The keys that begin with the prefix. An empty prefix matches all keys. */
    public static WatchTarget prefix(String prefix) {
        return new WatchTarget("prefix64", Request.base64(prefix), false, NOW, Optional.empty());
    }

    /** Exactly this key. */
    public static WatchTarget key(String key) {
        return new WatchTarget("key64", Request.base64(key), false, NOW, Optional.empty());
    }

    /**
     * Reports the existing keys first, see {@link WatchListener#initial}.
     *
     * @throws IllegalArgumentException after {@link #after}
     */
    public WatchTarget withInitial() {
        return new WatchTarget(parameter, name64, true, after, cluster);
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
        return new WatchTarget(parameter, name64, initial, revision, cluster);
    }

    /**
     * The watch begins only in this cluster, and otherwise fails with {@code cluster-changed}. Use it with a revision that you have
     * stored.
     *
     * @param clusterId see {@link CanvassClient#clusterId}
     */
    public WatchTarget inCluster(String clusterId) {
        return new WatchTarget(parameter, name64, initial, after, Optional.of(Request.clusterId(clusterId)));
    }

    Request request() {
        return Request.of("GET", "/v1/watch").query(parameter, name64);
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
