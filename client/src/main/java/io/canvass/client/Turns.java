package io.canvass.client;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

import org.jspecify.annotations.Nullable;

/**
 * One watch for all {@linkplain Waiter waiters} of a client for locks and elections. A node signals when one of them may have its turn, and
 * whenever a stream begins. Without the watch, the next heartbeat shows the turn. Thread-safe.
 */
final class Turns implements TurnSignals {
    /** The watch stays for this long without a waiter, so that a busy lock opens no stream for each wait. */
    private static final long LINGER_NANOS = TimeUnit.MINUTES.toNanos(1);
    /** The least time between two starts of a watch that the nodes refuse. */
    static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Calls calls;
    /** The prefix of each place's ID. It is short, so that the ID leaves 1,000 bytes for the owner's name. */
    private final String client = Long.toUnsignedString(UUID.randomUUID().getLeastSignificantBits(), Character.MAX_RADIX);
    // Guarded by this.
    private final Set<Waiter> waiters = new HashSet<>();
    private long places;
    private long signals;
    private @Nullable Watch watch;
    private long startedNanos;
    private Future<?> idle = CompletableFuture.completedFuture(true);

    Turns(Calls calls) {
        this.calls = calls;
    }

    /** Returns a new ID for a place in a queue. */
    synchronized String nextId() {
        return client + "-" + Long.toString(places++, Character.MAX_RADIX);
    }

    /** The number of signals so far. A signal can overtake the response that gives a place. */
    synchronized long signals() {
        return signals;
    }

    @Override
    public synchronized void add(Waiter waiter, Waiter.Start start) {
        idle.cancel(false);
        waiters.add(waiter);
        keepWatching(waiter);
        if (signals != start.signals()) {
            waiter.hurry();
        }
    }

    @Override
    public synchronized void remove(Waiter waiter) {
        if (waiters.remove(waiter) && waiters.isEmpty()) {
            idle = calls.later(LINGER_NANOS, this::closeIfIdle);
        }
    }

    @Override
    public synchronized void keepWatching(Waiter waiter) {
        boolean due = watch == null || (watch.isClosed() && System.nanoTime() - startedNanos > RETRY_NANOS);
        if (due && !waiters.isEmpty() && !calls.holdings().isClosing()) {
            startedNanos = System.nanoTime();
            watch = Watch.inBackground(calls, new Signals());
        }
    }

    private synchronized void closeIfIdle() {
        if (watch != null && waiters.isEmpty()) {
            watch.close();
            watch = null;
        }
    }

    private synchronized void signalled() {
        signals++;
        waiters.forEach(Waiter::hurry);
    }

    /** Nothing depends on a revision, so the watch also follows a replaced cluster. */
    private final class Signals implements Feed {
        private volatile boolean begun;

        @Override
        public Request request() {
            return Request.of("GET", "/v1/turns/" + client + "/watch");
        }

        @Override
        public void accepted(Optional<String> cluster) {}

        @Override
        public void take(String kind, JsonObject event, Watch owner) {
            begun = true;
            if (kind.equals("turn")) {
                owner.deliver(Turns.this::signalled);
            }
        }

        @Override
        public boolean isLoading() {
            return false;
        }

        @Override
        public boolean hasBegun() {
            return begun;
        }

        @Override
        public void recover(CanvassException refusal) {
            throw refusal;
        }

        @Override
        public boolean isOptional() {
            return true;
        }

        @Override
        public long revision() {
            return UNKNOWN;
        }
    }
}
