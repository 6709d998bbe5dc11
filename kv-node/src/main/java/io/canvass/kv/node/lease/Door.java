package io.canvass.kv.node.lease;

import java.time.Duration;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

import io.canvass.raft.runtime.Leadership;

/**
 * Reports to the leader how long new client connections wait for this node, because a lease holder that has to
 * reconnect cannot renew meanwhile. Thread-safe.
 */
public final class Door {
    private volatile Supplier<Duration> longestWait = () -> Duration.ZERO;

    /** @param oldest the age of the oldest connection that waits for this node, and not for its client */
    public void watch(Supplier<Duration> oldest) {
        longestWait = oldest;
    }

    /** Call it on every tick. It reports nothing while the wait is too short to hinder renewals. */
    void report(Leadership leadership, Hindrances own, BiConsumer<Leadership, Duration> remote) {
        Duration waited = longestWait.get();
        if (waited.toNanos() < Hindrances.LEAST_NANOS || leadership.leader().isNone()) {
            return;
        }
        if (leadership.here()) {
            own.waitsAtDoor(waited.toNanos());
        } else {
            remote.accept(leadership, waited);
        }
    }
}
