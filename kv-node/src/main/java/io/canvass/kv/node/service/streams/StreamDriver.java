package io.canvass.kv.node.service.streams;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.canvass.kv.node.security.Caller;
import io.canvass.kv.node.service.Admitted;
import io.canvass.kv.node.service.Refusal;
import io.canvass.kv.node.service.Wait;
import io.canvass.kv.node.service.Waits;
import io.canvass.kv.node.watch.WatchGroup;
import io.canvass.kv.node.watch.WatchGroup.Mode;
import io.canvass.kv.store.KvQueries.FeedPage;
import io.canvass.kv.store.model.AuthState;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.Principal;
import io.canvass.kv.store.model.RequiredPermission;
import io.canvass.kv.store.model.Right;

/**
 * Drives one stream of either API. It checks the caller's rights, times the progress, retries on an overloaded node,
 * and counts the memory. One thread at a time may use it, but any thread may call {@link #isDue}.
 */
final class StreamDriver {
    private static final RequiredPermission READ_ANYWHERE = RequiredPermission.of(Right.READ);

    final Wait wait;
    final Admitted request = Admitted.current().orElseThrow();
    final List<WatchGroup> groups = new ArrayList<>(1);
    /** The rights that the stream needs beside those on the keys of its groups. */
    final List<RequiredPermission> needs = new ArrayList<>(0);

    private final Caller caller = request.call().caller();
    private final Watches watches;
    private final Waits waits;
    private final Mode mode;
    private final long intervalNanos;
    private final AtomicBoolean retrying = new AtomicBoolean();
    private volatile Access checked;
    private volatile long progressNanos;
    private volatile boolean sendsProgress;

    /** All that a caller's rights depend on. A credential can expire, which changes no revision. */
    private record Access(long authRevision, Optional<Principal> principal, boolean isValid) {}

    StreamDriver(Watches watches, Wait wait, Mode mode, Duration progressInterval) {
        this.watches = watches;
        this.waits = watches.waits;
        this.wait = wait;
        this.mode = mode;
        this.intervalNanos = progressInterval.toNanos();
        this.checked = access();
    }

    /** Opens a group, which is closed with the request. Ten groups of one watcher count as one stream. */
    WatchGroup newGroup() {
        Meter meter = new Meter(request, mode, groups.size() % WatchGroup.WATCHERS_PER_PLACE == 0);
        WatchGroup group = watches.hub.group(mode, meter, wait::wake);
        groups.add(group);
        // Closing waits for the hub and for a poll, which may be reading the disk.
        request.onClose(() -> waits.host.execute(group::close));
        return group;
    }

    /** Whether the stream must wake, because progress is due or its rights may have changed. It does not block. */
    boolean isDue() {
        return isProgressDue() || !access().equals(checked);
    }

    static RequiredPermission need(KeySpan span) {
        return RequiredPermission.on(Right.READ, span);
    }

    /** Whether the caller still has the rights for all watches. Ask after reading an event, and before sending it. */
    boolean isAllowed() {
        Access now = access();
        if (now.isValid() && now.equals(checked)) {
            return true;
        }
        Stream<RequiredPermission> ofKeys = groups.stream()
                .flatMap(group -> group.watchers().stream()).map(watcher -> need(watcher.options().span()));
        boolean allowed = !waits.security.isOn()
                || Stream.concat(needs.stream(), ofKeys).allMatch(need -> waits.security.may(caller, need));
        if (allowed) {
            checked = now;
        }
        return allowed;
    }

    private Access access() {
        AuthState auth = waits.security.auth();
        if (caller instanceof Caller.Known known) {
            Optional<Principal> principal = waits.security.principal(auth, known);
            return new Access(auth.revision(), principal, principal.isPresent());
        }
        return new Access(auth.revision(), Optional.empty(), waits.security.may(caller, READ_ANYWHERE));
    }

    /** Progress is due one interval from now. */
    void beginInterval() {
        progressNanos = waits.host.nanoTime();
        sendsProgress = true;
        if (hasOwnTimer()) {
            Future<?> _ = waits.timers.after(intervalNanos, wait::wake);
        }
    }

    /** A stream without its own timer sends progress at the periodic check that is nearest to the interval's end. */
    boolean isProgressDue() {
        long early = hasOwnTimer() ? 0 : Waits.CHECK_NANOS / 2;
        return sendsProgress && waits.host.nanoTime() - progressNanos >= intervalNanos - early;
    }

    /** Only a short interval needs a timer. The periodic check of {@link Waits} wakes the other streams. */
    private boolean hasOwnTimer() {
        return intervalNanos < 2 * Waits.CHECK_NANOS;
    }

    /** Wakes the stream for another attempt if the node is overloaded. Throws any other failure. */
    void retryAfter(RuntimeException failure) {
        if (Refusal.from(failure).filter(refusal -> refusal.kind() == Refusal.Kind.OVERLOADED).isEmpty()) {
            throw failure;
        }
        if (retrying.compareAndSet(false, true)) {
            // A single watcher has already waited for its budget.
            Future<?> _ = waits.timers.after(Duration.ofMillis(mode == Mode.SINGLE ? 1000 : 100).toNanos(), () -> {
                retrying.set(false);
                wait.wake();
            });
        }
    }

    /**
     * Counts a group's memory. A single watcher's events count as its request's result, because its write may block. A
     * multiplexed group holds its deliveries for only one turn, and few turns run at once. Only its large revisions
     * wait for the budget, so that large reads cannot starve its watchers.
     */
    private record Meter(Admitted request, Mode mode, boolean takesPlaces) implements WatchGroup.Meter {
        @Override
        @SuppressWarnings("ThreadPriorityCheck") // Virtual threads are not preempted, and a large revision has many pages.
        public FeedPage read(Supplier<FeedPage> page) {
            if (mode == Mode.SINGLE) {
                return request.scan(page, WatchGroup::heapOf);
            }
            Thread.yield();
            request.madeProgress();
            return request.scan(page, _ -> 0);
        }

        @Override
        public void reserve(long bytes) {
            if (mode == Mode.SINGLE) {
                request.holdResult(bytes);
            } else if (bytes > WatchGroup.PART_BYTES) {
                request.holdMessage(bytes);
            }
        }
    }
}
