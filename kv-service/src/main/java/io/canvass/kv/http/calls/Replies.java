package io.canvass.kv.http.calls;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.function.Consumer;

import io.canvass.kv.http.json.KvJson;
import io.canvass.kv.http.problem.Refusals;
import io.canvass.kv.http.request.EntityTags;
import io.canvass.kv.http.request.RequestHeaders;
import io.canvass.kv.http.request.RequestIds;
import io.canvass.kv.node.replication.Replication.ClusterView;
import io.canvass.kv.node.service.Admitted;
import io.canvass.kv.node.service.Freshness;
import io.canvass.kv.store.model.StoredValue;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.http.MediaType;
import tools.jackson.core.JsonGenerator;

/** Writes the standard response headers and bodies. */
public final class Replies {
    public static final String CLUSTER_ID = RequestHeaders.CLUSTER_ID;

    /** A longer JSON body is not kept in memory. */
    private static final int MAX_BUFFERED_BYTES = 32 << 10;

    private Replies() {}

    /**
     * Sets the headers that identify the request, the cluster, this node and the leader. {@code Kv-Leader} is a node ID, and is absent
     * while no leader is known.
     */
    public static void stamp(HttpServletRequest request, HttpServletResponse response, ClusterView view) {
        stamp(request, response);
        response.setHeader(CLUSTER_ID, view.clusterId());
        response.setHeader("Kv-Served-By", view.nodeId());
        if (!view.leaderId().isEmpty()) {
            response.setHeader("Kv-Leader", view.leaderId());
        }
        response.setHeader("Kv-Epoch", Long.toString(view.epoch()));
        if (Admitted.current().filter(Admitted::isReplayed).isPresent()) {
            response.setHeader("Idempotency-Replayed", "true");
        }
        Admitted.current()
                .filter(admitted -> admitted.logTimeMillis() != 0)
                .ifPresent(admitted -> response.setHeader("Kv-Time", Long.toString(admitted.logTimeMillis())));
    }

    /** Sets only the request ID, and reveals nothing about the cluster. */
    public static void stamp(HttpServletRequest request, HttpServletResponse response) {
        response.setHeader("Kv-Request-Id", RequestIds.of(request));
        RequestIds.echo(request, response);
    }

    /**
     * Sets the headers that report a read's freshness.
     *
     * @param revision the store revision that was read
     */
    public static void label(HttpServletResponse response, Freshness freshness, long revision) {
        response.setHeader("Kv-Consistency", freshness.had().word());
        response.setHeader("Kv-Store-Revision", Long.toString(revision));
        if (freshness.staleness().isPresent()) {
            response.setHeader(Refusals.STALENESS_HEADER, Refusals.format(freshness.staleness().get()));
        }
    }

    /** Sets the headers that describe an entry. {@code Kv-Revision} is its ETag without the quotes. */
    public static void describe(HttpServletResponse response, StoredValue entry) {
        response.setHeader("ETag", EntityTags.format(entry.modRevision()));
        response.setHeader("Kv-Revision", Long.toString(entry.modRevision()));
        response.setHeader("Kv-Create-Revision", Long.toString(entry.createRevision()));
        response.setHeader("Kv-Version", Long.toString(entry.version()));
        if (entry.lease() != 0) {
            response.setHeader("Kv-Lease", KvJson.lease(entry.lease()));
        }
    }

    /** Lets caches store the response, but makes them revalidate it before each use. */
    public static void mustRevalidate(HttpServletResponse response) {
        response.setHeader("Cache-Control", "no-cache");
    }

    /** Sends the body. Set the status and headers first. */
    public static void send(HttpServletResponse response, String mediaType, byte[] body) throws IOException {
        begin(response, mediaType);
        response.setContentLength(body.length);
        response.getOutputStream().write(body);
    }

    /** Stamps the response, and sends one JSON object that no cache may store. The whole object is built in memory. */
    public static void sendUncached(
            HttpServletRequest request, HttpServletResponse response, ClusterView view, Consumer<JsonGenerator> members) throws IOException {
        stamp(request, response, view);
        response.setHeader("Cache-Control", "no-store");
        send(response, MediaType.APPLICATION_JSON_VALUE, KvJson.object(members));
    }

    /** Sends one JSON object. Set the status and headers first. */
    public static void sendJson(HttpServletResponse response, Consumer<JsonGenerator> members) throws IOException {
        sendJson(response, MediaType.APPLICATION_JSON_VALUE, members);
    }

    /**
     * JSON can make values six times as large. A long body is therefore written twice: first to learn its length, and then
     * straight to the client.
     */
    public static void sendJson(HttpServletResponse response, String mediaType, Consumer<JsonGenerator> members)
            throws IOException {
        Measure measure = new Measure();
        KvJson.write(measure, members);
        begin(response, mediaType);
        response.setContentLength(measure.length);
        if (measure.length <= MAX_BUFFERED_BYTES) {
            measure.start.writeTo(response.getOutputStream());
        } else {
            KvJson.write(response.getOutputStream(), members);
        }
    }

    /** Counts bytes, and keeps them while they are few. */
    private static final class Measure extends OutputStream {
        private final ByteArrayOutputStream start = new ByteArrayOutputStream(0);
        private int length;

        @Override
        public void write(int one) {
            write(new byte[] {(byte) one}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int count) {
            length += count;
            if (length <= MAX_BUFFERED_BYTES) {
                start.write(bytes, offset, count);
            }
        }
    }

    private static void begin(HttpServletResponse response, String mediaType) {
        response.setContentType(mediaType);
        response.setHeader("X-Content-Type-Options", "nosniff");
    }
}
