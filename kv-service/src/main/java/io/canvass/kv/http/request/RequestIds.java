package io.canvass.kv.http.request;

import java.util.Enumeration;
import java.util.HexFormat;
import java.util.concurrent.ThreadLocalRandom;

import io.canvass.kv.node.support.logging.RequestScope;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

/**
 * Assigns the ID that identifies a request in its response and in the log. The client can supply it in {@value #HEADER}.
 * Otherwise it is 26 random hexadecimal digits. IDs are not secret.
 */
public final class RequestIds {
    /** Lets a client or proxy choose the ID. */
    public static final String HEADER = "X-Request-Id";

    private static final String ATTRIBUTE = RequestIds.class.getName();
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private RequestIds() {}

    /**
     * Returns the client's ID if it sent exactly one valid header, or else a new ID. The result is cached in the request and
     * survives an error dispatch.
     */
    public static String of(ServletRequest request) {
        if (request.getAttribute(ATTRIBUTE) instanceof String id) {
            return id;
        }
        String named = request instanceof HttpServletRequest http ? nameOf(http) : "";
        String id = RequestScope.isSound(named) ? named : fresh();
        request.setAttribute(ATTRIBUTE, id);
        return id;
    }

    /** Sets the {@value #HEADER} response header to the request ID if the request had that header, valid or not. */
    public static void echo(HttpServletRequest request, HttpServletResponse response) {
        if (request.getHeader(HEADER) != null) {
            response.setHeader(HEADER, of(request));
        }
    }

    /** Returns an empty string if the header is absent or repeated. A repeated header is ambiguous. */
    private static String nameOf(HttpServletRequest request) {
        Enumeration<String> headers = request.getHeaders(HEADER);
        String first = headers.hasMoreElements() ? headers.nextElement() : "";
        return headers.hasMoreElements() ? "" : first;
    }

    public static String fresh() {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        return HEX.toHexDigits(random.nextLong()) + HEX.toHexDigits(random.nextLong(), 10);
    }
}
