package io.canvass.kv.http.request;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import jakarta.servlet.ServletConnection;
import jakarta.servlet.http.HttpServletRequest;
import org.springframework.stereotype.Component;

/** Tracks the connections of streaming responses, so that shutdown does not wait for them. Thread-safe. */
@Component
public final class OpenStreams {
    /** The protocol name that {@code ServletConnection} reports for HTTP/1.x. */
    public static final String HTTP_1_1 = "http/1.1";

    private final Set<String> connections = ConcurrentHashMap.newKeySet();

    /** Unregisters the stream when closed. */
    public interface Registration extends AutoCloseable {
        @Override
        void close();
    }

    /**
     * Registers a stream. HTTP/2 connections are skipped, because they carry other requests too. Their write timeout still
     * applies.
     */
    public Registration enter(HttpServletRequest request) {
        ServletConnection connection = request.getServletConnection();
        if (!connection.getProtocol().equals(HTTP_1_1)) {
            return () -> {};
        }
        String id = connection.getConnectionId();
        connections.add(id);
        return () -> connections.remove(id);
    }

    /** The servlet connection IDs of all open streams. */
    public Set<String> connections() {
        return Set.copyOf(connections);
    }
}
