package io.canvass.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A lock that this client holds and renews until it is closed. Thread-safe.
 *
 * <p>A process that was paused may believe that it holds a lock that has a new holder. Send {@link #token} with each write to
 * the protected resource, which must reject a token lower than the highest it has seen.
 */
public final class HeldLock implements AutoCloseable, Open {
    private final Calls calls;
    private final CanvassLock lock;
    private final long token;
    private final Renewal renewal;

    HeldLock(Calls calls, CanvassLock lock, long token, long sentNanos) {
        this.calls = calls;
        this.lock = lock;
        this.token = token;
        this.renewal = new Renewal(calls, lock.ttl(), sentNanos, this::renew);
    }

    HeldLock start() {
        renewal.start();
        calls.opened(this);
        return this;
    }

    private CompletableFuture<Boolean> renew(Duration left) {
        return calls.send(lock.claim(), left).thenCompose(this::isSame).exceptionally(failure -> {
            CanvassException reason = Results.reason(failure);
            if (reason.type().equals("lock-held")) {
                return false;
            }
            throw reason;
        });
    }

    /**
     * Checks that a renewal returned the same token. A new token means that the lock was lost and the renewal acquired it
     * again. In that case the lock is released.
     */
    private CompletableFuture<Boolean> isSame(Reply reply) {
        long renewed = reply.json().number("token");
        return renewed == token
                ? CompletableFuture.completedFuture(true)
                : calls.send(lock.release(renewed)).handle((released, failure) -> false);
    }

    /** The fencing token. It is higher than that of every earlier holder. */
    public long token() {
        return token;
    }

    /** Whether the lock is held. Returns false as soon as the lock may have expired. */
    public boolean isHeld() {
        return renewal.isValid();
    }

    /**
     * Registers a listener that is called once if the lock is lost before it is closed. The listener should stop the protected
     * work, and may block.
     */
    public void onLost(Runnable listener) {
        renewal.onLost(listener);
    }

    /** Stops renewing the lock. Returns false if it was already closed. */
    boolean stopRenewing() {
        renewal.stop();
        return calls.ended(this);
    }

    /** Releases the lock. */
    @Override
    public void close() {
        Results.await(closeAsync());
    }

    /** Like {@link #close}, without blocking. */
    @Override
    public CompletableFuture<?> closeAsync() {
        if (!stopRenewing()) {
            return CompletableFuture.completedFuture(true);
        }
        return calls.send(lock.release(token)).handle((reply, failure) -> {
            // A failed precondition means that the lock was already lost.
            if (failure != null && !(Results.reason(failure) instanceof PreconditionFailedException)) {
                throw Results.reason(failure);
            }
            return true;
        });
    }
}
