package io.canvass.kv.node.service;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;

import io.canvass.kv.node.security.DeniedException;
import io.canvass.kv.store.model.RequiredPermission;
import org.jspecify.annotations.Nullable;

/** One request's wait. It holds no thread: the request continues when the future of {@link #sleep} completes. Thread-safe. */
public final class Wait implements AutoCloseable {
    private static final CompletableFuture<?> NOW = CompletableFuture.completedFuture(true);

    private final Waits waits;
    private final Admitted request;
    private final Runnable release;
    private final int number;
    /** Completes with the reason if the node cannot serve. The wait then ends, even if the node recovers. */
    private final CompletableFuture<String> outage = new CompletableFuture<>();
    private final List<RequiredPermission> needs;
    private volatile BooleanSupplier due = () -> false;
    private volatile boolean clientLeft;
    volatile Runnable onWake = this::endSleep;

    // Guarded by this.
    private @Nullable CompletableFuture<Boolean> sleeping;
    private boolean woken;

    /** Why a wait must end. */
    public enum End {
        CLIENT_LEFT,
        NODE_STOPS,
        NOT_A_MEMBER,
        OUT_OF_SERVICE,
        RIGHT_LOST
    }

    Wait(Waits waits, Admitted request, List<RequiredPermission> needs, Runnable release) {
        this.waits = waits;
        this.request = request;
        this.needs = needs;
        this.release = release;
        this.number = waits.begun.incrementAndGet();
    }

    /**
     * Makes the periodic check of {@link Waits} wake this wait when the test holds, which costs less than a timer. The
     * test must not block.
     */
    public void wakeWhen(BooleanSupplier test) {
        due = test;
    }

    boolean isDue() {
        return due.getAsBoolean();
    }

    /** Completes at the next {@link #wake}, or at once if there was one since the last sleep. */
    public synchronized CompletableFuture<?> sleep() {
        if (woken) {
            woken = false;
            return NOW;
        }
        sleeping = new CompletableFuture<>();
        return sleeping;
    }

    /** Like {@link #sleep()}, with a time limit. */
    public CompletableFuture<?> sleep(long nanos) {
        CompletableFuture<?> next = sleep();
        if (next.isDone()) {
            return next;
        }
        // All requests share the lock of the timers, so wake must never wait for it.
        Future<?> timer = waits.timers.after(nanos, this::wake);
        return next.thenRun(() -> timer.cancel(false));
    }

    /** Never blocks and runs none of the request's work, so the apply thread may call it. */
    public void wake() {
        onWake.run();
    }

    private synchronized void endSleep() {
        CompletableFuture<Boolean> sleeper = sleeping;
        if (sleeper == null) {
            woken = true;
            return;
        }
        sleeping = null;
        waits.host.execute(() -> sleeper.complete(true));
    }

    /** Returns why the wait must end, or empty if it may continue. A disconnect is noticed within about a second. */
    public Optional<End> end() {
        if (waits.isStopping()) {
            return Optional.of(End.NODE_STOPS);
        }
        if (!isAllowed()) {
            return Optional.of(End.RIGHT_LOST);
        }
        if (waits.membershipFailure().isPresent()) {
            return Optional.of(End.NOT_A_MEMBER);
        }
        if (outage.isDone()) {
            return Optional.of(End.OUT_OF_SERVICE);
        }
        return clientLeft ? Optional.of(End.CLIENT_LEFT) : Optional.empty();
    }

    void shed(String reason) {
        outage.complete(reason);
    }

    /** Whether the node cannot serve, even if the periodic check has not ended this wait yet. */
    public boolean isShed() {
        return outage.isDone() || waits.outage().isPresent();
    }

    /** Runs the action on a new thread if the node cannot serve, even while a step of the request is blocked. */
    public void onShed(Runnable action) {
        CompletableFuture<?> _ = outage.thenRunAsync(action, waits.host::execute);
    }

    /** Like {@link #end}, but checks the connection now. Call it before acting for the client. */
    public Optional<End> endNow() {
        if (!clientLeft && request.client().isGone()) {
            clientLeft = true;
        }
        return end();
    }

    /** Whether the caller still has the rights that the wait needs. */
    private boolean isAllowed() {
        for (RequiredPermission need : needs) {
            if (!waits.security.may(request.call().caller(), need)) {
                return false;
            }
        }
        return true;
    }

    /** Whether the caller's JWT has ended. That is routine, so a waiter keeps its place for the next token. */
    public boolean needsNewJwt() {
        return waits.security.needsNewJwt(request.call().caller());
    }

    public Refusal refusal(End end) {
        return switch (end) {
            case NODE_STOPS -> Refusal.of(Refusal.Kind.DRAINING, "This node is stopping, so the wait was cancelled. Send"
                    + " the request to another node.");
            case NOT_A_MEMBER -> ClusterRefusals.of(ClusterRefusals.Attempt.WAIT, waits.membershipFailure().orElseThrow());
            case OUT_OF_SERVICE -> Waits.outOfService(outage.resultNow());
            case RIGHT_LOST -> denial();
            case CLIENT_LEFT -> Refusal.of(Refusal.Kind.TOO_STALE, "The client disconnected, so the wait was cancelled.");
        };
    }

    private Refusal denial() {
        try {
            needs.forEach(need -> waits.security.require(request.call(), need));
        } catch (DeniedException e) {
            return Refusal.from(e).orElseThrow();
        }
        return Refusal.of(Refusal.Kind.FORBIDDEN, "The caller temporarily lost a required right while the request waited."
                + " Retry the request.");
    }

    /** Makes the order in which waits are checked repeatable. */
    @Override
    public int hashCode() {
        return number;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other;
    }

    /** Work that is still asleep wakes up, and finds that its client has left. A second call does nothing. */
    @Override
    public void close() {
        if (waits.remove(this)) {
            clientLeft = true;
            release.run();
            wake();
        }
    }
}
