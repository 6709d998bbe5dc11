package io.canvass.kv.server.tomcat.connection;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

import io.canvass.kv.node.service.Admitted;
import io.canvass.kv.node.service.Refusal;

/**
 * Limits the memory that clients hold by being slow: incomplete headers, and output that they have not taken. A refusal could
 * not reach such a client, so the connection that has held memory longest is closed instead. A request that waits with large
 * headers is not slow. It reserves its part in advance, and keeps it. Thread-safe.
 */
final class Stalls {
    private static final String LIMIT = "capacity.slow_client_bytes";

    private final long maxBytes;
    private final Runnable onAbort;
    private final SequencedMap<Connection, Long> held = new LinkedHashMap<>();
    private long bytes;
    private long reservedBytes;

    Stalls(long maxBytes, Runnable onAbort) {
        this.maxBytes = maxBytes;
        this.onAbort = onAbort;
    }

    /**
     * Reserves memory until the request ends. A quarter of the budget stays for slow clients.
     *
     * @throws Refusal if it does not fit
     */
    void reserve(long wanted, Admitted request) {
        if (!addReserved(wanted)) {
            throw Refusal.of(Refusal.Kind.OVERLOADED, "Too many requests with large headers are waiting on this node (" + LIMIT
                    + "). Nothing was done. Send fewer headers and cookies, or use another node.")
                    .ofLimit(LIMIT, maxBytes);
        }
        request.onClose(() -> addReserved(-wanted));
    }

    private synchronized boolean addReserved(long added) {
        if (reservedBytes + added > maxBytes / 4 * 3) {
            return false;
        }
        reservedBytes += added;
        bytes += added;
        return true;
    }

    /** Call this after {@link Connection#heldBytes} has changed. */
    void update(Connection connection) {
        for (Connection oldest : record(connection)) {
            oldest.abort();
            onAbort.run();
        }
    }

    /** Returns the connections that no longer fit. One connection always fits. */
    private synchronized List<Connection> record(Connection connection) {
        long now = connection.heldBytes();
        Long before = now == 0 ? held.remove(connection) : held.put(connection, now);
        bytes += now - (before == null ? 0 : before);
        List<Connection> excess = new ArrayList<>(0);
        while (bytes > maxBytes && held.size() > 1) {
            Map.Entry<Connection, Long> oldest = held.pollFirstEntry();
            bytes -= oldest.getValue();
            excess.add(oldest.getKey());
        }
        return excess;
    }

    synchronized long bytes() {
        return bytes;
    }
}
