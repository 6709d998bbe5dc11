package io.canvass.kv.http.watch;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.OptionalLong;
import java.util.function.Consumer;

import io.canvass.kv.replica.Replication.ClusterView;
import jakarta.servlet.http.HttpServletResponse;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;

/**
 * Writes events straight to the response. If the client stops reading, a write blocks and then fails after the server's
 * {@code connection-timeout}. Not thread-safe.
 */
public final class EventWriter {
    private static final JsonFactory FACTORY =
            JsonFactory.builder().enable(JsonWriteFeature.ESCAPE_NON_ASCII).build();
    /** How long an EventSource waits before it reconnects. */
    private static final int RETRY_MILLIS = 2000;

    private final EventFormat format;
    private final OutputStream out;

    /** Sets the stream's headers, but sends nothing yet. */
    public EventWriter(HttpServletResponse response, EventFormat format) throws IOException {
        this.format = format;
        describe(response, format);
        // The connection cannot be reused after it has been checked for a disconnect.
        response.setHeader("Connection", "close");
        this.out = response.getOutputStream();
    }

    /** Sets the stream's headers, but sends nothing. */
    public static void describe(HttpServletResponse response, EventFormat format) {
        response.setContentType(format.mediaType());
        response.setHeader("Cache-Control", "no-store");
        response.setHeader("X-Content-Type-Options", "nosniff");
        // Keeps nginx and similar proxies from buffering the stream.
        response.setHeader("X-Accel-Buffering", "no");
    }

    /** @param id where the client would resume if the connection broke now */
    public void connected(ClusterView view, OptionalLong id) throws IOException {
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
            });
        }
        flush();
    }

    /** @param id where the client resumes after this event; empty to keep the previous position */
    public void event(String name, OptionalLong id, Consumer<JsonGenerator> members) throws IOException {
        if (format == EventFormat.SSE) {
            text("event: " + name + "\n");
            if (id.isPresent()) {
                text("id: " + id.getAsLong() + "\n");
            }
            text("data: ");
        }
        try (JsonGenerator json = FACTORY.createGenerator(ObjectWriteContext.empty(), new Unclosed(out))) {
            json.writeStartObject();
            if (format == EventFormat.NDJSON) {
                json.writeStringProperty("event", name);
            }
            members.accept(json);
            json.writeEndObject();
        } catch (JacksonIOException e) {
            throw e.getCause();
        }
        text(format == EventFormat.SSE ? "\n\n" : "\n");
    }

    public void flush() throws IOException {
        out.flush();
    }

    private void text(String text) throws IOException {
        out.write(text.getBytes(StandardCharsets.US_ASCII));
    }

    /** Keeps each event's JSON generator from flushing or closing the response. */
    private static final class Unclosed extends FilterOutputStream {
        Unclosed(OutputStream out) {
            super(out);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            out.write(bytes, offset, length);
        }

        @Override
        public void flush() {
            // The owner of the stream decides when to flush.
        }

        @Override
        public void close() {
            // The stream stays open for the next event.
        }
    }
}
