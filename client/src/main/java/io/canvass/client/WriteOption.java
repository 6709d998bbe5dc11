package io.canvass.client;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** A condition, TTL or lease for a write. */
public final class WriteOption {
    private final Consumer<Request> change;
    /** The same option as a field of an operation in a batch. */
    private final Map<String, Object> field;
    private final Optional<String> cluster;

    private WriteOption(Consumer<Request> change, Map<String, Object> field) {
        this(change, field, Optional.empty());
    }

    private WriteOption(Consumer<Request> change, Map<String, Object> field, Optional<String> cluster) {
        this.change = change;
        this.field = field;
        this.cluster = cluster;
    }

    /** Writes only if the key's last write has this revision; 0 means that the key must not exist. */
    public static WriteOption ifRevision(long revision) {
        return revision == 0
                ? ifAbsent()
                : new WriteOption(request -> request.header("If-Match", "\"" + revision + "\""), Map.of("ifRevision", revision));
    }

    /** Writes only if the key does not exist. */
    public static WriteOption ifAbsent() {
        return new WriteOption(request -> request.header("If-None-Match", "*"), Map.of("ifExists", false));
    }

    /** Writes only if the key exists. */
    public static WriteOption ifPresent() {
        return new WriteOption(request -> request.header("If-Match", "*"), Map.of("ifExists", true));
    }

    /** The key is deleted after this time, unless it is written again. Applies only to puts. */
    public static WriteOption ttl(Duration ttl) {
        return new WriteOption(request -> request.query("ttl", Durations.text(ttl)), Map.of("ttl", Durations.text(ttl)));
    }

    /** The key is deleted when the lease ends. Applies only to puts. */
    public static WriteOption lease(Lease lease) {
        return new WriteOption(request -> request.query("lease", lease.id()), Map.of("lease", lease.id()), lease.cluster());
    }

    /** Like {@link #lease}, for a lease that another process renews. */
    public static WriteOption leaseId(String id) {
        return new WriteOption(request -> request.query("lease", id), Map.of("lease", id));
    }

    /**
     * Writes only in this cluster, and otherwise fails with {@code cluster-changed}. Use it with a revision that you have stored.
     *
     * @param clusterId see {@link CanvassClient#clusterId}
     */
    public static WriteOption inCluster(String clusterId) {
        return new WriteOption(request -> {}, Map.of(), Optional.of(Request.clusterId(clusterId)));
    }

    void applyTo(Map<String, Object> operation) {
        operation.putAll(field);
    }

    /** Ties a request to the cluster from which this option's lease or revision comes. */
    void bind(Request request) {
        request.expecting(cluster);
        if (field.containsKey("ifRevision") || (field.containsKey("lease") && cluster.isEmpty())) {
            request.withRevision();
        }
    }

    static Request apply(Request request, WriteOption... options) {
        for (WriteOption option : options) {
            option.change.accept(request);
            option.bind(request);
        }
        return request;
    }
}
