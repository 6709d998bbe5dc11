package io.canvass.client;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** The locks and leases of a client, and their end when it closes: the holders are told first, and get time to stop. Thread-safe. */
final class Holdings {
    /** The longest time that closing waits for releases. It matters when no node is reachable. */
    static final Duration RELEASE_LIMIT = Duration.ofSeconds(2);

    /** A listener may only signal the work, so its return does not show that the work has stopped. */
    private static final Duration NOTICE = Duration.ofSeconds(1);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** What happens to a lock whose thread is still running after the wait. */
    enum Busy {
        RELEASE,
        LET_EXPIRE
    }

    private final Map<Renewal, Open> held = new ConcurrentHashMap<>();
    private final AtomicInteger releases = new AtomicInteger();
    private volatile boolean closing;

    void add(Renewal renewal, Open resource) {
        held.put(renewal, resource);
    }

    void remove(Renewal renewal) {
        held.remove(renewal);
    }

    /**
     * Stops the renewals and sends the release, which a closing client then waits for. Cancelling the result has no effect.
     *
     * @param send gets the result of {@link Renewal#stop}
     */
    CompletableFuture<Boolean> release(Renewal renewal, Function<Boolean, CompletableFuture<Boolean>> send) {
        CompletableFuture<Boolean> sending = new CompletableFuture<>();
        finishBeforeClose(sending);
        try {
            CompletableFuture<Boolean> sent = send.apply(renewal.stop());
            finishBeforeClose(sent);
            return sent.copy();
        } finally {
            sending.complete(true);
        }
    }

    /** Keeps the client open for this request, for at most {@link #RELEASE_LIMIT}. */
    void finishBeforeClose(CompletableFuture<?> request) {
        releases.incrementAndGet();
        CompletableFuture<?> unused = request.whenComplete((value, failure) -> releases.decrementAndGet());
    }

    /** From now on, the client takes no lock and no lease. */
    void beginClosing() {
        closing = true;
    }

    boolean isClosing() {
        return closing;
    }

    void close(Duration wait, Busy busy) {
        long noticeEndNanos = System.nanoTime() + NOTICE.toNanos();
        await(wait, () -> {
            held.forEach((renewal, resource) -> {
                renewal.revoke();
                boolean stopping = renewal.hasCalledListener() && noticeEndNanos - System.nanoTime() > 0;
                if (!stopping && !renewal.hasRunningListener() && !renewal.hasLiveHolderBesides(Thread.currentThread())) {
                    CompletableFuture<?> unused = resource.closeAsync();
                }
            });
            return held.isEmpty();
        });
        held.forEach((renewal, resource) -> {
            if (busy == Busy.RELEASE && !renewal.hasRunningListener()) {
                CompletableFuture<?> unused = resource.closeAsync();
            } else {
                renewal.lose();
                System.getLogger(Holdings.class.getName()).log(System.Logger.Level.WARNING,
                        "The client is closing, but the holder of the " + resource + " has not stopped. It will expire after its TTL.");
            }
        });
        await(RELEASE_LIMIT, () -> releases.get() == 0);
    }

    /** Reports the loss of whatever was granted during {@link #close}. */
    void loseAll() {
        held.keySet().forEach(Renewal::lose);
    }

    /** Polls, because the end of a thread has no callback. An interrupt does not end the wait. */
    private static void await(Duration limit, BooleanSupplier done) {
        long startNanos = System.nanoTime();
        boolean interrupted = false;
        while (!done.getAsBoolean() && System.nanoTime() - startNanos < TimeUnit.NANOSECONDS.convert(limit)) {
            interrupted |= Thread.interrupted();
            LockSupport.parkNanos(POLL_NANOS);
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
