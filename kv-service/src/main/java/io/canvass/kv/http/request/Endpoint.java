package io.canvass.kv.http.request;

import java.io.IOException;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

/**
 * One path of the API, with a handler and an access rule for each method.
 *
 * @param template the path as it appears in metrics and in the OpenAPI document, with at most one {@code {placeholder}}
 * @param handlers in the order of the {@code Allow} header; the {@code GET} handler also serves {@code HEAD}
 */
public record Endpoint(String template, Kind kind, Map<String, Access> access, Map<String, Handler> handlers) {
    public Endpoint {
        handlers = Collections.unmodifiableMap(new LinkedHashMap<>(handlers));
        access = Map.copyOf(access);
        if (!access.keySet().equals(handlers.keySet())) {
            throw new IllegalArgumentException(
                    template + " has handlers for " + handlers.keySet() + " but access rules for " + access.keySet());
        }
    }

    public enum Kind {
        /**
         * An endpoint that reads or writes the store. It is rate limited and obeys {@code Kv-Routing}. Its placeholder may
         * contain slashes.
         */
        DATA,
        /**
         * An endpoint that manages or describes the cluster. It has no rate limit, so that operators can always reach it,
         * and it ignores {@code Kv-Routing}. Its placeholder matches one segment.
         */
        CONTROL
    }

    /** Handles one request on its virtual thread, and may block. Exceptions become error responses. */
    @FunctionalInterface
    public interface Handler {
        void handle(HttpServletRequest request, HttpServletResponse response) throws IOException;
    }

    /** Creates a {@link Kind#DATA} endpoint with one method. */
    public static Endpoint of(String template, String method, Access access, Handler handler) {
        return new Endpoint(template, Kind.DATA, Map.of(method, access), Map.of(method, handler));
    }

    /** Creates a {@link Kind#CONTROL} endpoint with one method. */
    public static Endpoint control(String template, String method, Access access, Handler handler) {
        return new Endpoint(template, Kind.CONTROL, Map.of(method, access), Map.of(method, handler));
    }

    public boolean isControl() {
        return kind == Kind.CONTROL;
    }

    /**
     * Returns a copy with one more method.
     *
     * @throws IllegalArgumentException if the method already has a handler
     */
    public Endpoint and(String method, Access allowed, Handler handler) {
        Map<String, Handler> more = new LinkedHashMap<>(handlers);
        if (more.put(method, handler) != null) {
            throw new IllegalArgumentException("Duplicate handler for " + method + " " + template);
        }
        Map<String, Access> moreAccess = new LinkedHashMap<>(access);
        moreAccess.put(method, allowed);
        return new Endpoint(template, kind, moreAccess, more);
    }

    /** Merges two endpoints that have the same path and kind. */
    public Endpoint and(Endpoint other) {
        Endpoint both = this;
        for (Map.Entry<String, Handler> handler : other.handlers.entrySet()) {
            String method = handler.getKey();
            both = both.and(method, Objects.requireNonNull(other.access.get(method)), handler.getValue());
        }
        return both;
    }
}
