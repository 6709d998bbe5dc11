package io.canvass.client;

import java.net.URI;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Returns a client to its first URL, which is random, some time after a failure. Otherwise the node that restarted last
 * would keep no clients. Thread-safe.
 */
final class Spread {
    static final long RETURN_MILLIS = TimeUnit.MINUTES.toMillis(2);

    private final Nodes nodes;
    private final URI home;
    private final LongSupplier nanoClock;
    private volatile boolean away;
    private volatile long dueNanos;
    private volatile int returns;

    Spread(Nodes nodes, URI home, LongSupplier nanoClock) {
        this.nodes = nodes;
        this.home = home;
        this.nanoClock = nanoClock;
    }

    /** Each failure postpones the return, so that nothing moves during an outage or a rolling restart. */
    void failed() {
        dueNanos = nanoClock.getAsLong() + TimeUnit.MILLISECONDS.toNanos(Backoff.withJitter(RETURN_MILLIS));
        away = true;
    }

    /** Begins the return if it is due. A probe goes first, so that no call waits for a node that is still down. */
    void check(Calls calls) {
        if (away && takeTurn()) {
            var unused = calls.probes().isReady(home).thenAccept(ready -> {
                if (ready) {
                    arrive(calls);
                }
            });
        }
    }

    private synchronized boolean takeTurn() {
        boolean due = nanoClock.getAsLong() - dueNanos >= 0;
        if (due) {
            failed();
        }
        return due;
    }

    private synchronized void arrive(Calls calls) {
        if (nodes.size() == 1) {
            // Only a new connection lets a load balancer choose again.
            calls.sockets().distrust(home, System.nanoTime());
        }
        nodes.prefer(home);
        away = false;
        returns++;
    }

    /** How often the client has returned. */
    int returns() {
        return returns;
    }

    /**
     * Whether a lasting connection should be opened again on the preferred route.
     *
     * @param returnsBefore the value of {@link #returns} when it was opened
     */
    boolean shouldLeave(Calls calls, URI route, int returnsBefore) {
        check(calls);
        return returns != returnsBefore && !away && (nodes.size() == 1 || !route.equals(home));
    }
}
