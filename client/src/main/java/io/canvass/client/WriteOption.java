package io.canvass.client;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** A condition, TTL or lease for a write. */
public final class WriteOption {
    private final Consumer<Request> change;

    private WriteOption(Consumer<Request> change) {
        this.change = change;
    }

    /** Writes only if the key's last write has this revision; 0 means that the key must not exist. */
    public static WriteOption ifRevision(long revision) {
        return revision == 0 ? ifAbsent() : new WriteOption(request -> request.header("If-Match", "\"" + revision + "\"").withRevision());
    }

    /** Writes only if the key does not exist. */
    public static WriteOption ifAbsent() {
        return new WriteOption(request -> request.header("If-None-Match", "*"));
    }

    /** Writes only if the key exists. */
    public static WriteOption ifPresent() {
        return new WriteOption(request -> request.header("If-Match", "*"));
    }

    /** The key is deleted after this time, unless it is written again. Applies only to puts. */
    public static WriteOption ttl(Duration ttl) {
        return new WriteOption(request -> request.query("ttl", ttl.toMillis() + "ms"));
    }

    /** The key is deleted when the lease ends. Applies only to puts. */
    public static WriteOption lease(Lease lease) {
        return new WriteOption(request -> request.query("lease", lease.id()).expecting(lease.cluster()));
    }

    /**
     * Writes only in this cluster, and otherwise fails with {@code cluster-changed}. Use it with a revision that you have stored.
     *
     * @param clusterId see {@link CanvassClient#clusterId}
     */
    public static WriteOption inCluster(String clusterId) {
        Optional<String> cluster = Optional.of(Request.clusterId(clusterId));
        return new WriteOption(request -> request.expecting(cluster));
    }

    static Request apply(Request request, WriteOption... options) {
        for (WriteOption option : options) {
            option.change.accept(request);
        }
        return request;
    }
}
