package io.canvass.kv.server.connection;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;

/** The connections that wait for a request, in the order in which they became idle. Thread-safe. */
final class IdleConnections {
    /** A new client gets this long to send its request, however many connect after it. */
    private static final long LEAST_IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final SequencedMap<Connection, Long> sinceNanos = new LinkedHashMap<>();

    synchronized void add(Connection connection) {
        if (!connection.wrapper().isClosed()) {
            sinceNanos.putLast(connection, System.nanoTime());
        }
    }

    synchronized void remove(Connection connection) {
        sinceNanos.remove(connection);
    }

    /** Closes the connection that has been idle longest. Returns false if there is none. */
    boolean closeOldest() {
        for (Optional<Connection> oldest = poll(); oldest.isPresent(); oldest = poll()) {
            if (oldest.get().closeIfIdle()) {
                return true;
            }
            // Requests over HTTP/2 begin and end without the endpoint's knowledge, so look at it again later.
            if (oldest.get().isUpgraded()) {
                add(oldest.get());
            }
        }
        return false;
    }

    private synchronized Optional<Connection> poll() {
        Map.Entry<Connection, Long> oldest = sinceNanos.firstEntry();
        if (oldest == null || System.nanoTime() - oldest.getValue() < LEAST_IDLE_NANOS) {
            return Optional.empty();
        }
        return Optional.of(sinceNanos.pollFirstEntry().getKey());
    }
}
