package io.canvass.kv.http.watch;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.OptionalLong;
import java.util.function.Consumer;

import io.canvass.kv.http.json.KvJson;
import io.canvass.kv.replica.Replication.ClusterView;
import io.canvass.kv.service.streams.StreamEvents;
import io.canvass.kv.service.streams.StreamEvents.Goodbye;
import jakarta.servlet.http.HttpServletResponse;
import tools.jackson.core.JsonGenerator;

/**
 * Writes events straight to the response. If the client stops reading, a write blocks and then fails after the server's
 * {@code connection-timeout}. Not thread-safe.
 */
public abstract class EventWriter implements StreamEvents {
    /** How long an EventSource waits before it reconnects. */
    private static final int RETRY_MILLIS = 2000;

    private final HttpServletResponse response;
    private final EventFormat format;

    protected EventWriter(HttpServletResponse response, EventFormat format) {
        this.response = response;
        this.format = format;
    }

    /** Sets the stream's headers, but sends nothing. */
    void describe() {
        response.setContentType(format.mediaType());
        response.setHeader("Cache-Control", "no-store");
        response.setHeader("X-Content-Type-Options", "nosniff");
        // Keeps nginx and similar proxies from buffering the stream.
        response.setHeader("X-Accel-Buffering", "no");
    }

    /** @param id where the client would resume if the connection broke now */
    void connected(ClusterView view, OptionalLong id) throws IOException {
        // After a stream has ended, its client should choose a node again.
        response.setHeader("Connection", "close");
        switch (format) {
            case SSE -> {
                text(": connected " + view.nodeId() + " epoch " + view.epoch() + "\nretry: " + RETRY_MILLIS + "\n");
                if (id.isPresent()) {
                    text("id: " + id.getAsLong() + "\n");
                }
                text("\n");
            }
            case NDJSON -> event("connected", OptionalLong.empty(), json -> {
                json.writeStringProperty("node", view.nodeId());
                json.writeNumberProperty("epoch", view.epoch());
                id.ifPresent(revision -> json.writeNumberProperty("revision", revision));
                json.writeStringProperty("clusterId", view.clusterId());
            });
        }
        flush();
    }

    /** @param id where the client resumes after this event; empty to keep the previous position */
    protected void event(String name, OptionalLong id, Consumer<JsonGenerator> members) throws IOException {
        if (format == EventFormat.SSE) {
            text("event: " + name + "\n" + (id.isPresent() ? "id: " + id.getAsLong() + "\n" : "") + "data: ");
        }
        KvJson.write(response.getOutputStream(), json -> {
            if (format == EventFormat.NDJSON) {
                json.writeStringProperty("event", name);
            }
            members.accept(json);
        });
        if (format == EventFormat.SSE) {
            text("\n");
        }
    }

    @Override
    public void progress(long revision) throws IOException {
        event("progress", OptionalLong.of(revision), json -> json.writeNumberProperty("revision", revision));
    }

    @Override
    public void goodbye(Goodbye reason) throws IOException {
        String word = switch (reason) {
            case SHUTDOWN -> "shutdown";
            case DAMAGED -> "damaged";
            case REMOVED -> "removed";
            case REVOKED -> "revoked";
            case LEADER_LOST -> "leader-lost";
        };
        event("goodbye", OptionalLong.empty(), json -> json.writeStringProperty("reason", word));
    }

    @Override
    public void flush() throws IOException {
        response.getOutputStream().flush();
    }

    private void text(String text) throws IOException {
        response.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
    }
}
