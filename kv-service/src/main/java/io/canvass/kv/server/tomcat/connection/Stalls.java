package io.canvass.kv.server.tomcat.connection;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

/**
 * Limits the memory that clients hold by being slow: incomplete headers, output that they have not taken, and unusually large
 * headers of waiting requests. A refusal could not reach such a client, so the connection that has held memory longest is
 * closed instead. Thread-safe.
 */
final class Stalls {
    private final long maxBytes;
    private final Runnable onAbort;
    private final SequencedMap<Connection, Long> held = new LinkedHashMap<>();
    private long bytes;

    Stalls(long maxBytes, Runnable onAbort) {
        this.maxBytes = maxBytes;
        this.onAbort = onAbort;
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
