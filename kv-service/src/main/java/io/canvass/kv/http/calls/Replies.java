package io.canvass.kv.http.calls;

import java.io.IOException;

import io.canvass.kv.http.json.KvJson;
import io.canvass.kv.http.request.EntityTags;
import io.canvass.kv.http.request.RequestIds;
import io.canvass.kv.replica.Replication.ClusterView;
import io.canvass.kv.store.StoredValue;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

/** Writes the standard response headers and bodies. */
public final class Replies {
    private Replies() {}

    /**
     * Sets the headers that identify the request, this node and the leader. {@code Kv-Leader} is a node ID, and is absent
     * while no leader is known.
     */
    public static void stamp(HttpServletRequest request, HttpServletResponse response, ClusterView view) {
        stamp(request, response);
        response.setHeader("Kv-Served-By", view.nodeId());
        if (!view.leaderId().isEmpty()) {
            response.setHeader("Kv-Leader", view.leaderId());
        }
        response.setHeader("Kv-Epoch", Long.toString(view.epoch()));
        if (IdempotencyKeys.isReplayed(request)) {
            response.setHeader("Idempotency-Replayed", "true");
        }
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
            response.setHeader(StalenessCheck.HEADER, StalenessCheck.format(freshness.staleness().get()));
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

    /** Sets the headers for a body of unknown length. */
    public static void begin(HttpServletResponse response, String mediaType) {
        response.setContentType(mediaType);
        response.setHeader("X-Content-Type-Options", "nosniff");
    }
}
