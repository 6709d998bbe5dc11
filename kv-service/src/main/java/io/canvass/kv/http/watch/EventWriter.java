package io.canvass.kv.http.watch;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Consumer;

import io.canvass.kv.http.json.KvJson;
import io.canvass.kv.http.problem.Excerpt;
import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.problem.ProblemType;
import io.canvass.kv.http.request.RequestHeaders;
import io.canvass.kv.node.replication.Replication.ClusterView;
import io.canvass.kv.node.service.streams.StreamEvents;
import io.canvass.kv.node.service.streams.StreamEvents.Goodbye;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.http.MediaType;
import tools.jackson.core.JsonGenerator;

/**
 * Writes events straight to the response. If the client stops reading, a write blocks and then fails after the server's
 * {@code connection-timeout}. Not thread-safe.
 */
public abstract class EventWriter implements StreamEvents {
    /** How long an EventSource waits before it reconnects. */
    private static final int RETRY_MILLIS = 2000;

    private final HttpServletResponse response;
    /** Server-sent events, for a browser's {@code EventSource}. Otherwise one JSON object per line, which begins with its type. */
    private final boolean sse;
    /**
     * The number of the watch, if the stream has several. Their events have no IDs, because each watch has its own
     * position.
     */
    private OptionalInt watch = OptionalInt.empty();

    /** @throws ProblemException 406 if {@code Accept} excludes both formats, 400 if it is malformed */
    protected EventWriter(HttpServletRequest request, HttpServletResponse response) {
        this.response = response;
        this.sse = prefersSse(String.join(",", Collections.list(request.getHeaders("Accept"))));
    }

    private static boolean prefersSse(String accept) {
        if (accept.replace(",", "").isBlank()) {
            return true;
        }
        double events = RequestHeaders.quality(accept, MediaType.TEXT_EVENT_STREAM);
        double lines = RequestHeaders.quality(accept, MediaType.APPLICATION_NDJSON);
        if (events == 0 && lines == 0) {
            throw Problem.of(ProblemType.NOT_ACCEPTABLE, "This URL serves text/event-stream and application/x-ndjson, which 'Accept: "
                    + Excerpt.of(accept) + "' excludes. Nothing was sent. Accept one of them or */*.").asException();
        }
        return events >= lines;
    }

    void number(int position) {
        watch = OptionalInt.of(position);
    }

    /** Sets the stream's headers, but sends nothing. */
    void describe() {
        response.setContentType(sse ? MediaType.TEXT_EVENT_STREAM_VALUE : MediaType.APPLICATION_NDJSON_VALUE);
        response.setHeader("Cache-Control", "no-store");
        response.setHeader("X-Content-Type-Options", "nosniff");
        // Keeps nginx and similar proxies from buffering the stream.
        response.setHeader("X-Accel-Buffering", "no");
    }

    /** Closes the connection after the stream, so that the client chooses a node again. */
    void begin() {
        response.setHeader("Connection", "close");
    }

    /** @param id where the client would resume if the connection broke now */
    void connected(ClusterView view, OptionalLong id) throws IOException {
        if (sse && watch.isEmpty()) {
            text(": connected " + view.nodeId() + " epoch " + view.epoch() + "\nretry: " + RETRY_MILLIS + "\n"
                    + (id.isPresent() ? "id: " + id.getAsLong() + "\n\n" : "\n"));
        } else {
            event("connected", OptionalLong.empty(), json -> {
                json.writeStringProperty("node", view.nodeId());
                json.writeNumberProperty("epoch", view.epoch());
                id.ifPresent(revision -> json.writeNumberProperty("revision", revision));
                json.writeStringProperty("clusterId", view.clusterId());
            });
        }
    }

    /** @param id where the client resumes after this event; empty to keep the previous position */
    protected void event(String name, OptionalLong id, Consumer<JsonGenerator> members) throws IOException {
        write(name, watch.isPresent() ? OptionalLong.empty() : id, json -> {
            watch.ifPresent(number -> json.writeNumberProperty("watch", number));
            members.accept(json);
        });
    }

    private void write(String name, OptionalLong id, Consumer<JsonGenerator> members) throws IOException {
        if (sse) {
            text("event: " + name + "\n" + (id.isPresent() ? "id: " + id.getAsLong() + "\n" : "") + "data: ");
        }
        KvJson.write(response.getOutputStream(), json -> {
            if (!sse) {
                json.writeStringProperty("event", name);
            }
            members.accept(json);
        });
        if (sse) {
            text("\n");
        }
    }

    @Override
    public void progress(long revision, boolean behind) throws IOException {
        event("progress", OptionalLong.of(revision), json -> {
            json.writeNumberProperty("revision", revision);
            if (behind) {
                json.writeBooleanProperty("behind", true);
            }
        });
    }

    @Override
    public void goodbye(Goodbye reason) throws IOException {
        String word = switch (reason) {
            case SHUTDOWN -> "shutdown";
            case DAMAGED -> "damaged";
            case REMOVED -> "removed";
            case OUT_OF_SERVICE -> "out-of-service";
            case REVOKED -> "revoked";
            case LEADER_LOST -> "leader-lost";
        };
        write("goodbye", OptionalLong.empty(), json -> json.writeStringProperty("reason", word));
    }

    @Override
    public void flush() throws IOException {
        response.getOutputStream().flush();
    }

    private void text(String text) throws IOException {
        response.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
    }
}
