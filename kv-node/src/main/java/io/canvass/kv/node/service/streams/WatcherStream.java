package io.canvass.kv.node.service.streams;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;

import io.canvass.kv.node.security.Security;
import io.canvass.kv.node.service.Admitted;
import io.canvass.kv.node.service.Refusal;
import io.canvass.kv.node.service.Waits;
import io.canvass.kv.node.watch.Delivery;
import io.canvass.kv.node.watch.WatchGroup;
import io.canvass.kv.node.watch.WatchRefusedException;
import io.canvass.kv.node.watch.Watcher;
import io.canvass.kv.store.model.AuthState;
import io.canvass.kv.store.model.BusyStoreException;
import io.canvass.kv.store.model.RequiredPermission;
import io.canvass.kv.store.model.Right;

/**
 * The watchers of one request, with their rights and budgets. Call it inside that request, on a thread that may block. The
 * watchers are removed when the request is closed.
 */
public final class WatcherStream {
    /** The time between attempts to read on an overloaded node. */
    private static final long RETRY_NANOS = Duration.ofMillis(100).toNanos();

    /** How long a stream keeps a page of history while its client does not read. */
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    private static final RequiredPermission READ_ANYWHERE = RequiredPermission.of(Right.READ);

    private final WatchGroup group;
    private final Admitted request;
    private final Security security;
    private final Waits waits;
    private final Watches watches;
    private final Runnable ready;

    private final AtomicBoolean retrying = new AtomicBoolean();
    private volatile boolean hasWatchers;
    private volatile boolean wantsProgress;
    private volatile boolean progressDue;
    private volatile boolean rightsDue;
    /** Gives back the memory of the group's page of history. */
    private volatile Optional<Runnable> kept = Optional.empty();
    private boolean closed;

    // Used only by check().
    private AuthState checkedAuth;
    private long intervalBeganNanos;

    WatcherStream(WatchGroup group, Admitted request, Waits waits, Watches watches, Runnable ready) {
        this.group = group;
        this.request = request;
        this.security = waits.security;
        this.waits = waits;
        this.watches = watches;
        this.ready = ready;
        this.checkedAuth = security.auth();
        this.intervalBeganNanos = waits.host.nanoTime();
    }

    /**
     * Requires the right on the whole range. Forbidden keys are never silently filtered out.
     *
     * @throws io.canvass.kv.node.security.DeniedException if the caller lacks it
     */
    public void requireAllowed(Watcher.Options options) {
        security.require(request.call(), need(options));
    }

    /**
     * Adds a watcher, if {@link #requireAllowed} permits it. See {@link WatchGroup#add}.
     *
     * @throws Refusal if there are too many watchers on this node, or it is stopping
     */
    public synchronized WatchGroup.Added add(long id, Watcher.Options options, long askedAt) {
        if (closed) {
            throw Refusal.of(Refusal.Kind.DRAINING, "The stream has ended. The watch was not started.");
        }
        hasWatchers = true;
        requireAllowed(options);
        wantsProgress |= options.idle() == Watcher.Idle.PROGRESS;
        try {
            return group.add(id, options, askedAt);
        } catch (WatchRefusedException e) {
            throw watches.refusal(e);
        }
    }

    /** See {@link WatchGroup#remove}. */
    public synchronized void remove(Watcher watcher) {
        group.remove(watcher);
        countPage();
    }

    /** See {@link WatchGroup#requestProgress}. */
    public synchronized void requestProgress(long revision) {
        group.requestProgress(revision);
    }

    /** See {@link WatchGroup#isInRevision}. */
    public synchronized boolean isInRevision() {
        return group.isInRevision();
    }

    /** See {@link WatchGroup#poll}. Send each delivery before the next call, which gives its memory back. */
    public synchronized Delivery poll() {
        request.releaseMessage();
        request.madeProgress();
        if (!group.isInRevision()) {
            doDueWork();
        }
        Delivery next = pollGroup();
        countPage();
        return ifAllowed(next);
    }

    /** See {@link WatchGroup#pollQuick}. It never blocks. */
    public synchronized Optional<Delivery> pollQuick() {
        return rightsDue || progressDue ? Optional.empty() : group.pollQuick().map(this::ifAllowed);
    }

    private Delivery ifAllowed(Delivery next) {
        if ((next instanceof Delivery.Events events && !isAllowed(events.watcher()))
                || (next instanceof Delivery.Large large && !isAllowed(large.watcher()))) {
            group.endWith(Delivery.End.REVOKED);
            return Delivery.End.REVOKED;
        }
        return next;
    }

    private void doDueWork() {
        if (rightsDue) {
            rightsDue = false;
            if (!group.watchers().stream().allMatch(this::isAllowed)) {
                group.endWith(Delivery.End.REVOKED);
            }
            hasWatchers = !group.watchers().isEmpty();
        }
        if (progressDue) {
            progressDue = false;
            group.endProgressInterval();
        }
    }

    private Delivery pollGroup() {
        try {
            return group.poll();
        } catch (Refusal | BusyStoreException e) {
            if (Refusal.from(e).orElseThrow().kind() != Refusal.Kind.OVERLOADED) {
                throw e;
            }
            if (retrying.compareAndSet(false, true)) {
                Future<?> _ = waits.timers.after(RETRY_NANOS, () -> {
                    retrying.set(false);
                    ready.run();
                });
            }
            return new Delivery.Idle();
        }
    }

    /** The client may stall at any time, so a page stays in memory only if the budget allows. */
    private void countPage() {
        long bytes = group.pageBytes();
        if (bytes == 0) {
            kept.ifPresent(Runnable::run);
            kept = Optional.empty();
        } else if (kept.isEmpty()) {
            kept = request.keepResult(bytes);
            if (kept.isEmpty()) {
                group.dropPage();
            }
        }
    }

    private synchronized void dropPage() {
        group.dropPage();
        countPage();
    }

    private boolean isAllowed(Watcher watcher) {
        return !security.isOn() || security.may(request.call().caller(), need(watcher.options()));
    }

    private static RequiredPermission need(Watcher.Options options) {
        return RequiredPermission.on(Right.READ, options.span());
    }

    /** Why the stream must end, if it must. The client can resume its watchers on another node. */
    public Optional<Delivery.End> end() {
        return waits.isStopping() ? Optional.of(Delivery.End.SHUTDOWN) : group.end();
    }

    /** Frees the page of a stalled stream, and wakes it if its rights may have changed or progress is due. Runs on the timer's thread. */
    @SuppressWarnings("ReferenceEquality") // Each change makes a new state.
    void check(long nowNanos, long intervalNanos) {
        if (kept.isPresent() && request.sinceProgress().compareTo(PATIENCE) > 0) {
            waits.host.execute(this::dropPage);
        }
        AuthState auth = security.auth();
        boolean changed = auth != checkedAuth;
        checkedAuth = auth;
        // A credential can also expire, which changes no state.
        if (hasWatchers && security.isOn() && (changed || !security.may(request.call().caller(), READ_ANYWHERE))) {
            rightsDue = true;
            ready.run();
        }
        if (wantsProgress && nowNanos - intervalBeganNanos >= intervalNanos) {
            intervalBeganNanos = nowNanos - (nowNanos - intervalBeganNanos) % intervalNanos;
            progressDue = true;
            ready.run();
        }
    }

    synchronized void close() {
        closed = true;
        group.close();
        countPage();
    }
}
