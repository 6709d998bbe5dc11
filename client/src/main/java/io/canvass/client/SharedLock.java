package io.canvass.client;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import org.jspecify.annotations.Nullable;

/**
 * A permit of a {@linkplain CanvassClient#semaphore semaphore}, or one side of a {@linkplain CanvassClient#readLock
 * read-write lock}. Waiters acquire it in order of arrival. It is renewed, suspended and lost like a {@link CanvassLock}.
 * Immutable and thread-safe.
 *
 * <p>Each acquisition is a key under {@code NAME.claims/}, on which the caller needs the rights {@code read} and
 * {@code write}. It is not reentrant: each acquisition takes another permit, and a reader cannot become a writer.
 */
public final class SharedLock {
    private static final int MAX_PERMITS = 1000;
    private static final int MAX_OWNER_BYTES = 1000;

    private final Calls calls;
    private final Claim.Rule rule;
    private final Duration ttl;
    private final Optional<String> owner;

    SharedLock(Calls calls, Claim.Rule rule) {
        this(calls, rule, Claimant.DEFAULT_TTL, Optional.empty());
        if (rule.permits() < 1 || rule.permits() > MAX_PERMITS) {
            throw new IllegalArgumentException("A semaphore must have 1 to " + MAX_PERMITS + " permits, but has " + rule.permits());
        }
    }

    private SharedLock(Calls calls, Claim.Rule rule, Duration ttl, Optional<String> owner) {
        this.calls = calls;
        this.rule = rule;
        this.ttl = ttl;
        this.owner = owner;
    }

    /** @see CanvassLock#ttl(Duration) */
    public SharedLock ttl(Duration value) {
        return new SharedLock(calls, rule, value, owner);
    }

    /**
     * A label for operators, which is the value of the claim's key. The default is the host name.
     *
     * @throws IllegalArgumentException if it has more than 1,000 bytes
     */
    public SharedLock owner(String value) {
        if (Names.utf8(value).length > MAX_OWNER_BYTES) {
            throw new IllegalArgumentException("An owner must have at most " + MAX_OWNER_BYTES + " bytes");
        }
        return new SharedLock(calls, rule, ttl, Optional.of(value));
    }

    /** Like {@link #acquire}, without waiting. An attempt that fails is in the queue for a moment, and can make another one fail. */
    public Optional<HeldLock> tryAcquire() {
        return acquire(Duration.ZERO);
    }

    /**
     * Waits for the lock, as {@link CanvassLock#acquire} does. The result is empty if the wait times out.
     *
     * @throws CanvassException with the type {@code claims-differ} if the name is in use with another number of permits or
     *     as another kind of lock, and {@code too-many-claims} if it has 2,000 holders and waiters
     */
    public Optional<HeldLock> acquire(Duration wait) {
        return Results.await(acquireAsync(wait, Thread.currentThread()), held -> held.ifPresent(HeldLock::abandon));
    }

    /** Like {@link #acquire}, but an interrupt only sets the thread's flag. */
    public Optional<HeldLock> acquireUninterruptibly(Duration wait) {
        return Results.awaitUninterruptibly(acquireAsync(wait, Thread.currentThread()));
    }

    /**
     * Returns a condition that holds until the store ends this acquisition. A transaction with it cannot be applied
     * after the lock or permit has passed on.
     *
     * @throws IllegalArgumentException if the argument is not an acquisition of this lock
     */
    public Condition fence(HeldLock held) {
        if (held.claimant() instanceof Claim claim && claim.rule().equals(rule)) {
            return claim.exists();
        }
        throw new IllegalArgumentException("The " + held + " is not an acquisition of " + this);
    }

    /** @param thread the thread that will work under the lock, if it is known */
    // Callbacks complete the result, so their own futures are not needed.
    @SuppressWarnings("FutureReturnValueIgnored")
    CompletableFuture<Optional<HeldLock>> acquireAsync(Duration wait, @Nullable Thread thread) {
        Acquisition acquisition = new Acquisition(calls, new Claim(calls, rule, ttl, owner), LocalQueues.bounded(wait));
        CompletableFuture<Optional<HeldLock>> result = new CallFuture<>();
        result.whenComplete((held, failure) -> acquisition.result().cancel(true));
        acquisition.result().whenCompleteAsync((held, failure) -> {
            if (failure != null) {
                result.completeExceptionally(Results.reason(failure));
                return;
            }
            // The thread is recorded before the check, so a concurrent close either sees the thread or is noticed here.
            held.ifPresent(lock -> lock.handTo(thread));
            if (calls.holdings().isClosing() || !result.complete(held)) {
                held.ifPresent(HeldLock::abandon);
                result.completeExceptionally(CanvassException.closed(CanvassException.Outcome.NOT_APPLIED));
            }
        }, calls::execute);
        acquisition.start();
        return result;
    }

    @Override
    public String toString() {
        return rule.own();
    }
}
