package io.canvass.client;

import java.net.http.HttpHeaders;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;

/** The response to a request. */
final class Reply {
    private static final Pattern TIME = Pattern.compile("[0-9]{1,18}");

    private final int status;
    private final HttpHeaders headers;
    private final byte[] body;

    Reply(int status, HttpHeaders headers, byte[] body) {
        this.status = status;
        this.headers = headers;
        this.body = body;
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

    /** The problem details in an error response. Empty if the response came from a proxy. */
    JsonObject problem() {
        try {
            return json();
        } catch (IllegalArgumentException e) {
            return JsonObject.EMPTY;
        }
    }

    /** The cluster's time when it answered a write. Earlier releases do not send it. */
    Optional<Long> clusterTime() {
        return headers.firstValue("Kv-Time").filter(TIME.asMatchPredicate()).map(Long::valueOf);
    }

    /** The identity of the cluster that answered. Earlier releases and proxies do not send it. */
    Optional<String> cluster() {
        return headers.firstValue(Request.CLUSTER);
    }

    Optional<Duration> retryAfter() {
        return headers.firstValue("Retry-After")
                .filter(value -> value.matches("[0-9]{1,4}"))
                .map(seconds -> Duration.ofSeconds(Long.parseLong(seconds)));
    }
}
