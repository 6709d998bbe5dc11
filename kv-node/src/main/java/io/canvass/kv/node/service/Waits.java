package io.canvass.kv.node.service;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

import io.canvass.kv.node.config.Capacity;
import io.canvass.kv.node.replication.Replication;
import io.canvass.kv.node.replication.ReplicationException;
import io.canvass.kv.node.security.Caller;
import io.canvass.kv.node.security.Security;
import io.canvass.kv.node.security.SharedBudget;
import io.canvass.kv.node.support.tasks.GuardedScheduler;
import io.canvass.kv.store.model.RequiredPermission;
import io.canvass.raft.runtime.Host;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;

/**
 * Keeps track of the waiting requests: long polls, lock and election queues, streams and reads that wait for a revision.
 * Once a second, it wakes those that must end or have work. Thread-safe.
 */
public final class Waits {
    /** The interval between checks. Checking a connection costs a system call. */
    public static final long CHECK_NANOS = Duration.ofSeconds(1).toNanos();

    public final Host host;
    public final Security security;
    public final GuardedScheduler timers;

    private final Replication replication;
    private final Outages outages;
    final SharedBudget waiters;
    final AtomicInteger begun = new AtomicInteger();
    private final Set<Wait> open = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean checking = new AtomicBoolean();
    private final List<Runnable> stopActions = new CopyOnWriteArrayList<>();
    private volatile boolean stopping;

    public Waits(Replication replication, Outages outages, Security security, Capacity capacity, GuardedScheduler timers) {
        this.replication = replication;
        this.outages = outages;
        this.security = security;
        this.timers = timers;
        this.host = timers.host();
        this.waiters = new SharedBudget(capacity.waiters());
    }

    public void onStop(Runnable action) {
        stopActions.add(action);
    }

    /** Runs before the web server waits for requests in progress. */
    @EventListener(ContextClosedEvent.class)
    public void nodeStops() {
        stopping = true;
        stopActions.forEach(Runnable::run);
        open.forEach(Wait::wake);
    }

    /**
     * Starts a wait for the current request. The caller must limit the number of such waits.
     *
     * @param needs the rights that the caller must keep while it waits
     * @throws Refusal if the node cannot serve
     */
    public Wait begin(RequiredPermission... needs) {
        requireInService();
        return begin(List.of(needs), () -> {});
    }

    /**
     * Starts a wait that does not sleep, even if the node cannot serve. The caller must limit and end such waits.
     *
     * @param ready runs at each {@link Wait#wake}, and must not block
     */
    public Wait beginWithCallback(Runnable ready) {
        Wait wait = begin(List.of(), () -> {});
        wait.onWake = ready;
        return wait;
    }

    /**
     * Like {@link #begin}, but counts the request as a waiter.
     *
     * @throws Refusal if there are too many, or the node cannot serve
     */
    public Wait beginCounted(RequiredPermission... needs) {
        requireInService();
        Caller caller = SharedBudget.currentCaller();
        if (!waiters.tryTake(caller, 1)) {
            String what = waiters.limit() + " requests are waiting for locks, elections and revisions on this node";
            throw Budgets.overloaded(what, Budgets.WAITERS, waiters.limit());
        }
        return begin(List.of(needs), () -> waiters.release(caller, 1));
    }

    private Wait begin(List<RequiredPermission> needs, Runnable release) {
        Admitted request = Admitted.current().orElseThrow();
        Wait wait = new Wait(this, request, needs, release);
        open.add(wait);
        request.onClose(wait::close);
        if (stopping) {
            wait.wake();
        }
        scheduleCheck();
        return wait;
    }

    /**
     * Call it before anything that delays the start of a wait, such as the read barrier.
     *
     * @throws Refusal if the node cannot serve
     */
    public void requireInService() {
        Optional<String> reason = outage();
        if (reason.isPresent()) {
            throw outOfService(reason.get());
        }
    }

    /** Why the node cannot serve. Empty if it is stopping, removed or damaged, because those have their own errors. */
    Optional<String> outage() {
        return outages.cannotServe().filter(_ -> !stopping && membershipFailure().isEmpty());
    }

    static Refusal outOfService(String reason) {
        return Refusal.of(
                Refusal.Kind.OUT_OF_SERVICE, reason + ". No request can wait on this node. Use another node.");
    }

    /** Returns true for the first call only. */
    boolean remove(Wait wait) {
        return open.remove(wait);
    }

    private void scheduleCheck() {
        if (checking.compareAndSet(false, true)) {
            Future<?> _ = timers.after(CHECK_NANOS, this::check);
        }
    }

    private void check() {
        checking.set(false);
        if (open.isEmpty()) {
            return;
        }
        scheduleCheck();
        Optional<String> outage = outage();
        for (Wait wait : open) {
            outage.ifPresent(wait::shed);
            boolean due = wait.isDue();
            if (wait.endNow().isPresent() || due) {
                wait.wake();
            }
        }
    }

    public boolean isStopping() {
        return stopping;
    }

    /** A removed or damaged node stays in that state until it restarts. */
    Optional<ReplicationException> membershipFailure() {
        try {
            replication.requireMember();
            return Optional.empty();
        } catch (ReplicationException e) {
            return Optional.of(e);
        }
    }
}
