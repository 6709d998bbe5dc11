package io.canvass.kv.etcd.server;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

import io.canvass.kv.etcd.call.Backlog;
import io.canvass.kv.etcd.call.CallMeters;
import io.canvass.kv.node.support.tasks.ClientClock;

/** The open connections. When there are too many, idle ones make room for new ones. Only the accepting loop uses it. */
final class Connections {
    private static final String LIMIT = "kv.etcd.max-connections";

    /** A connection that was just opened or used is probably about to send a call. */
    private static final long GRACE_NANOS = Duration.ofSeconds(1).toNanos();

    /** Finds a client that vanished with unsent output, also over HTTP/1.1, which has no pings. */
    private static final long BLOCKED_NANOS = Duration.ofMinutes(5).toNanos();

    /** Pings find vanished clients, whose locks and watchers would otherwise stay. */
    private static final Duration PING_AFTER = Duration.ofMinutes(1);

    private static final Duration PING_TIMEOUT = Duration.ofSeconds(20);

    private final int max;
    private final long headNanos;
    private final Backlog backlog;
    private final ClientClock clock;
    private final CallMeters meters;
    private final Set<Connection> open = new HashSet<>();

    /**
     * Idle connections, the longest idle first. A new search for each accepted connection would take quadratic time.
     */
    private final Deque<Connection> spare = new ArrayDeque<>();

    private boolean searched;
    private volatile int count;

    /** @param headTimeout how long a new connection may take to show its protocol */
    Connections(int max, Duration headTimeout, Backlog backlog, ClientClock clock, CallMeters meters) {
        this.max = max;
        this.headNanos = headTimeout.toNanos();
        this.backlog = backlog;
        this.clock = clock;
        this.meters = meters;
        meters.gauge("kv.etcd.connections", "Open connections on the etcd port", () -> count);
    }

    /** Returns false if the connection must be closed. */
    boolean admit(Connection connection) {
        if (open.size() >= max && !closeIdle()) {
            meters.refused(LIMIT);
            return false;
        }
        open.add(connection);
        count = open.size();
        return true;
    }

    private boolean closeIdle() {
        long now = clock.nanos();
        if (spare.isEmpty() && !searched) {
            searched = true;
            open.stream()
                    .map(connection -> Map.entry(connection, connection.idleNanos(now)))
                    .filter(idle -> idle.getValue() > GRACE_NANOS)
                    .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                    .forEach(idle -> spare.add(idle.getKey()));
        }
        for (Connection idle = spare.poll(); idle != null; idle = spare.poll()) {
            if (idle.idleNanos(now) > GRACE_NANOS && open.remove(idle)) {
                idle.close();
                return true;
            }
        }
        return false;
    }

    boolean hasAny() {
        return !open.isEmpty();
    }

    void remove(Connection connection) {
        open.remove(connection);
        count = open.size();
    }

    /** Any thread may ask. */
    boolean isEmpty() {
        return count == 0;
    }

    /** Call it a few times a second. */
    void sweep() {
        long now = clock.nanos();
        long patience = backlog.isFull() ? backlog.patience().toNanos() : BLOCKED_NANOS;
        spare.clear();
        searched = false;
        for (Connection connection : open) {
            if (connection.blockedNanos(now) > patience
                    || connection.ignoresPing(PING_AFTER, PING_TIMEOUT)
                    || (!connection.isIdentified() && connection.idleNanos(now) > headNanos)) {
                connection.close();
            }
        }
    }
}
