package io.canvass.client;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * A lease, which this client renews until it is closed. Keys that are attached to it are deleted when it ends, for example when
 * this process crashes. Thread-safe.
 */
public final class Lease implements AutoCloseable, Open {
    private final Calls calls;
    private final String id;
    private final Renewal renewal;

    private Lease(Calls calls, String id, Duration ttl, long sentNanos) {
        this.calls = calls;
        this.id = id;
        this.renewal = new Renewal(calls, ttl, sentNanos, this::renew);
    }

    private Lease start() {
        renewal.start();
        calls.opened(this);
        return this;
    }

    static CompletableFuture<Lease> grant(Calls calls, Duration ttl) {
        long sentNanos = System.nanoTime();
        CompletableFuture<Lease> result = new CompletableFuture<>();
        CompletableFuture<?> unused = calls.send(Request.of("POST", "/v1/leases").json(Map.of("ttl", ttl.toMillis() + "ms")))
                .thenApply(reply -> new Lease(calls, reply.json().string("id").orElseThrow(), ttl, sentNanos).start())
                .whenComplete((lease, failure) -> {
                    if (failure != null) {
                        result.completeExceptionally(Results.reason(failure));
                    } else if (!result.complete(lease)) {
                        lease.abandon();
                    }
                });
        return result;
    }

    /** Ends a lease that was granted after the caller stopped waiting. If that fails, the lease expires. */
    void abandon() {
        CompletableFuture<?> unused = closeAsync();
    }

    private CompletableFuture<Boolean> renew(Duration left) {
        return calls.send(Request.of("POST", path() + "/keepalive"), left).handle((reply, failure) -> {
            if (failure == null) {
                return true;
            }
            CanvassException reason = Results.reason(failure);
            if (reason.type().equals("lease-not-found")) {
                return false;
            }
            throw reason;
        });
    }

    private String path() {
        return "/v1/leases/" + id;
    }

    /** The lease's ID in the store. */
    public String id() {
        return id;
    }

    /** Whether the lease is valid. Returns false as soon as the lease may have expired. */
    public boolean isValid() {
        return renewal.isValid();
    }

    /** Registers a listener that is called once if the lease is lost before it is closed. The listener may block. */
    public void onLost(Runnable listener) {
        renewal.onLost(listener);
    }

    /** Ends the lease and deletes its keys. */
    @Override
    public void close() {
        Results.await(closeAsync());
    }

    /** Like {@link #close}, without blocking. */
    @Override
    public CompletableFuture<?> closeAsync() {
        renewal.stop();
        if (!calls.ended(this)) {
            return CompletableFuture.completedFuture(true);
        }
        return calls.send(Request.of("DELETE", path())).handle((reply, failure) -> {
            if (failure != null && !Results.reason(failure).type().equals("lease-not-found")) {
                throw Results.reason(failure);
            }
            return true;
        });
    }
}
