package io.canvass.kv.etcd.server;

import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

import io.canvass.kv.etcd.call.Shedding;

/** Keeps HTTP/2 connections, and so gRPC, away from a node that cannot serve. Only the accepting loop uses it. */
final class GrpcAdmission {

    /** A node usually serves moments after its port opens. A refused client would fail its calls, and back off for a second. */
    private static final long START_NANOS = Duration.ofSeconds(5).toNanos();

    private final Shedding shedding;
    private final Duration lastCalls;
    private final long openedNanos = System.nanoTime();
    private final Map<Connection, Runnable> waiting = new LinkedHashMap<>();
    private final Set<Connection> served = new HashSet<>();
    private boolean closed;

    /** @param lastCalls how long a connection that was sent away may finish its calls */
    GrpcAdmission(Shedding shedding, Duration lastCalls) {
        this.shedding = shedding;
        this.lastCalls = lastCalls;
    }

    /** Serves the connection, now or later, or closes it. Its client sends no call before the server's first frame. */
    void offer(Connection connection, Runnable serve) {
        if (closed) {
            connection.close();
        } else if (!shedding.isOn()) {
            served.add(connection);
            serve.run();
        } else if (System.nanoTime() - openedNanos < START_NANOS) {
            waiting.put(connection, serve);
        } else {
            connection.close();
        }
    }

    void remove(Connection connection) {
        waiting.remove(connection);
        served.remove(connection);
    }

    /** Sends all clients away, because the node stops. */
    void close() {
        closed = true;
        sweep();
    }

    /** Call it a few times a second. */
    void sweep() {
        if (shedding.refresh() || closed) {
            served.forEach(connection -> connection.sendAway(lastCalls));
            served.clear();
        }
        Map<Connection, Runnable> again = Map.copyOf(waiting);
        waiting.clear();
        again.forEach(this::offer);
    }
}
