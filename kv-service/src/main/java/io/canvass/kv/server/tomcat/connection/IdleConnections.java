package io.canvass.kv.server.tomcat.connection;

import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import org.jspecify.annotations.Nullable;

/**
 * The connections that wait for a request, in the order in which they became idle. Thread-safe. It has no lock, for the reason
 * that {@link SocketCloser} gives.
 */
final class IdleConnections {
    /** A new client gets this long to send its request, however many connect after it. */
    private static final long LEAST_IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** A connection's place in the order. */
    record Place(long number, long sinceNanos) {}

    private final ConcurrentNavigableMap<Place, Connection> idle = new ConcurrentSkipListMap<>(Comparator.comparingLong(Place::number));
    private final AtomicLong places = new AtomicLong();

    void add(Connection connection) {
        Place place = new Place(places.incrementAndGet(), System.nanoTime());
        idle.put(place, connection);
        vacate(connection.idlePlace().getAndSet(place));
        if (connection.wrapper().isClosed()) {
            remove(connection);
        }
    }

    void remove(Connection connection) {
        vacate(connection.idlePlace().getAndSet(null));
    }

    private void vacate(@Nullable Place place) {
        if (place != null) {
            idle.remove(place);
        }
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

    private Optional<Connection> poll() {
        for (Map.Entry<Place, Connection> oldest = idle.firstEntry(); oldest != null; oldest = idle.firstEntry()) {
            if (System.nanoTime() - oldest.getKey().sinceNanos() < LEAST_IDLE_NANOS) {
                break;
            }
            if (idle.remove(oldest.getKey()) != null) {
                return Optional.of(oldest.getValue());
            }
        }
        return Optional.empty();
    }
}
