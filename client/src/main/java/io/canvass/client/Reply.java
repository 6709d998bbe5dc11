package io.canvass.client;

import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;

/** The response to a request. */
final class Reply {
    /** Every release sends this header, and repeats its value in an error's body. */
    static final String REQUEST_ID = "Kv-Request-Id";

    private static final int MAX_ERROR_BYTES = 1 << 20;
    private static final Pattern TIME = Pattern.compile("[0-9]{1,18}");

    private final int status;
    private final HttpHeaders headers;
    private final byte[] body;

    Reply(int status, HttpHeaders headers, byte[] body) {
        this.status = status;
        this.headers = headers;
        this.body = body;
    }

    /**
     * The start of a streamed response. Only the body of an error is read.
     *
     * @throws ForeignResponseException if the response is not a node's
     */
    static Reply ofStream(int status, HttpHeaders headers, InputStream body) throws IOException {
        Reply reply = new Reply(status, headers, status != 200 && mayBeFromCanvass(status, headers) ? body.readNBytes(MAX_ERROR_BYTES) : new byte[0]);
        if (!reply.isFromCanvass()) {
            throw new ForeignResponseException(reply);
        }
        return reply;
    }

    int status() {
        return status;
    }

    HttpHeaders headers() {
        return headers;
    }

    byte[] body() {
        return body;
    }

    JsonObject json() {
        return Json.readObject(body);
    }

    /** False if the headers alone show that the response is not a node's. */
    static boolean mayBeFromCanvass(int status, HttpHeaders headers) {
        return headers.firstValue(REQUEST_ID).isPresent()
                || (status == 503 && headers.firstValue("Content-Type").orElse("").startsWith("application/problem+json"))
                || (status == 400 && headers.firstValue("Content-Type").orElse("").startsWith("text/plain"));
    }

    /** An error's body must match its header, because a gateway can keep a node's headers and replace the rest. */
    boolean isFromCanvass() {
        Optional<String> id = headers.firstValue(REQUEST_ID);
        if (id.isPresent()) {
            return status < 300 || id.equals(problem().string("requestId"));
        }
        // A node that is starting has no request IDs yet.
        JsonObject problem = problem();
        return status == 503 && problem.text("type").equals("/problems/starting") && problem.text("outcome").equals("not-applied");
    }

    /** Whether this is what a node's TLS port sends to plain HTTP, before it reads a request. */
    boolean demandsTls() {
        return status == 400 && new String(body, StandardCharsets.ISO_8859_1).contains("This combination of host and port requires TLS");
    }

    /** A node sends neither of these headers. */
    boolean showsProxy() {
        return headers.firstValue("Server").isPresent() || headers.firstValue("Via").isPresent();
    }

    /** Whether a request that got this status may succeed soon, or at another node. */
    static boolean isTemporary(int status) {
        return status == 408 || status == 429 || (status >= 502 && status <= 504);
    }

    /** The problem details in an error response. Empty if the body is not a JSON object. */
    JsonObject problem() {
        try {
            return json();
        } catch (IllegalArgumentException e) {
            return JsonObject.EMPTY;
        }
    }

    /** The cluster's time when it answered a write. */
    Optional<Long> clusterTime() {
        return headers.firstValue("Kv-Time").filter(TIME.asMatchPredicate()).map(Long::valueOf);
    }

    /** The identity of the cluster that answered. Proxies and starting nodes do not send it. */
    Optional<String> cluster() {
        return headers.firstValue(Request.CLUSTER);
    }

    Optional<Duration> retryAfter() {
        return headers.firstValue("Retry-After")
                .filter(value -> value.matches("[0-9]{1,4}"))
                .map(seconds -> Duration.ofSeconds(Long.parseLong(seconds)));
    }
}
