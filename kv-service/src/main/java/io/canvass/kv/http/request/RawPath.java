package io.canvass.kv.http.request;

import jakarta.servlet.http.HttpServletRequest;

/** The request path exactly as it was sent, without decoding or normalization. */
public final class RawPath {
    private RawPath() {}

    /** Excludes the context path and the query. */
    public static String of(HttpServletRequest request) {
        return request.getRequestURI().substring(request.getContextPath().length());
    }
}
