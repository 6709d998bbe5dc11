package io.canvass.kv.server.tomcat.fast;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;

/**
 * The rule for which requests take the fast path: a well-formed HTTP/1.1 request without anything that Tomcat would decode,
 * act on or refuse. It is a GET, PUT or DELETE of one key without a query, a PUT with only a lease, a renewal, or
 * it may wait.
 *
 * @param target the path and the query
 * @param headers names and values, alternating
 * @param contentLength -1 if the header is absent
 * @param mayWait whether it is a watch, a long poll, a PUT of a lock or an election, or the grant of a lease
 */
record SimpleRequest(String method, String target, List<String> headers, int headBytes, int contentLength, boolean mayWait) {
    /** The request line, headers and body together must be smaller than Tomcat's read buffer. */
    static final int MAX_BYTES = 8000;

    /** A larger request would cost more memory while it waits than its budget counts. */
    private static final int MAX_WAITING_BYTES = 4000;

    private static final String LEASES = "/v1/leases";
    private static final Pattern WAITING = Pattern.compile(String.join("|",
            "GET /v1(/(locks|elections|turns)(64)?/[^?]+)?/watch(\\?.+)?",
            "GET /v1/kv(64)?/[^?]+\\?(.+&)?wait=.*",
            // On the fast path, because Tomcat would close a holder's connection after a refusal for overload.
            "PUT /v1/(locks|elections)(64)?/[^?]+(\\?.+)?",
            "POST " + LEASES));

    /**
     * The renewals and leased writes that every application instance sends. Other parameters may make a write block.
     */
    private static final Pattern OF_LEASE =
            Pattern.compile("POST /v1/leases/[0-9a-f]+/keepalive|PUT /v1/kv(64)?/[^?]+\\?lease=[0-9a-f]+");

    private static final int MAX_HEADERS = 32;
    private static final List<String> METHODS = List.of("GET", "PUT", "DELETE", "POST");
    /** A request with any of these headers is left to Tomcat. {@code Prefer} can ask for a long poll, and Tomcat acts on the others. */
    private static final List<String> TOMCAT_HEADERS = List.of("Transfer-Encoding", "TE", "Expect", "Upgrade", "Cookie", "Prefer");
    private static final String VERSION = " HTTP/1.1\r\n";
    private static final boolean[] PATH = alphanumericOr("/-_.~:@,=+");
    private static final boolean[] QUERY = alphanumericOr("/-_.~:@,=+&%*");
    private static final boolean[] NAME = alphanumericOr("-_");

    String path() {
        int mark = target.indexOf('?');
        return mark < 0 ? target : target.substring(0, mark);
    }

    @Nullable String query() {
        int mark = target.indexOf('?');
        return mark < 0 ? null : target.substring(mark + 1);
    }

    int totalBytes() {
        return headBytes + Math.max(0, contentLength);
    }

    /**
     * Parses the request line and headers. The body may be incomplete.
     *
     * @return null if the request is left to Tomcat
     */
    static @Nullable SimpleRequest parse(byte[] bytes, int offset, int length, HostCheck hosts) {
        String text = new String(bytes, offset, Math.min(length, MAX_BYTES), StandardCharsets.ISO_8859_1);
        int methodEnd = skip(text, 0, NAME);
        int method = METHODS.indexOf(text.substring(0, methodEnd));
        if (method < 0 || !text.startsWith(" /v1/", methodEnd)) {
            return null;
        }
        int pathEnd = skip(text, methodEnd + 1, PATH);
        String path = text.substring(methodEnd + 1, pathEnd);
        int targetEnd = text.startsWith("?", pathEnd) ? skip(text, pathEnd + 1, QUERY) : pathEnd;
        if (!text.startsWith(VERSION, targetEnd) || path.contains("//") || path.contains("/.")) {
            return null;
        }
        boolean forLoop = (text.startsWith("POST") || targetEnd > pathEnd)
                ? OF_LEASE.matcher(text).region(0, targetEnd).matches()
                : path.startsWith("/v1/kv/") || path.startsWith("/v1/kv64/") || text.startsWith("PUT /v1/heartbeat ");
        if (!forLoop && !WAITING.matcher(text).region(0, targetEnd).matches()) {
            return null;
        }
        List<String> headers = new ArrayList<>();
        int at = targetEnd + VERSION.length();
        while (!text.startsWith("\r\n", at)) {
            int colon = skip(text, at, NAME);
            int end = skipPrintable(bytes, offset + colon, offset + text.length()) - offset;
            if (colon == at || !text.startsWith(":", colon) || !text.startsWith("\r\n", end) || headers.size() == 2 * MAX_HEADERS) {
                return null;
            }
            headers.add(text.substring(at, colon));
            headers.add(text.substring(skipSpaces(text, colon + 1), end).trim());
            at = end + 2;
        }
        String target = targetEnd == pathEnd ? path : text.substring(methodEnd + 1, targetEnd);
        SimpleRequest request = checkHeaders(METHODS.get(method), target, headers, at + 2, !forLoop, hosts);
        int limit = forLoop ? MAX_BYTES : MAX_WAITING_BYTES;
        // Extra bytes belong to a pipelined request.
        return request != null && length <= request.totalBytes() && request.totalBytes() <= limit ? request : null;
    }

    private static @Nullable SimpleRequest checkHeaders(
            String method, String target, List<String> headers, int headBytes, boolean mayWait, HostCheck hosts) {
        boolean hasHost = false;
        boolean hasConnection = false;
        int contentLength = -1;
        for (int i = 0; i < headers.size(); i += 2) {
            String name = headers.get(i);
            String value = headers.get(i + 1);
            boolean accepted;
            if (name.equalsIgnoreCase("Host")) {
                accepted = !hasHost && hosts.accepts(value);
                hasHost = true;
            } else if (name.equalsIgnoreCase("Content-Length")) {
                accepted = contentLength < 0 && isSmallNumber(value);
                contentLength = accepted ? Integer.parseInt(value) : -1;
            } else if (name.equalsIgnoreCase("Connection")) {
                accepted = !hasConnection && (value.equalsIgnoreCase("keep-alive") || value.equalsIgnoreCase("close"));
                hasConnection = true;
            } else if (name.equalsIgnoreCase("Origin") || name.equalsIgnoreCase("Sec-Fetch-Site")) {
                // A valve checks the origin of a browser's writes.
                accepted = method.equals("GET");
            } else {
                accepted = !isForTomcat(name);
            }
            if (!accepted) {
                return null;
            }
        }
        return hasHost && (contentLength <= 0 || method.equals("PUT") || target.equals(LEASES))
                ? new SimpleRequest(method, target, headers, headBytes, contentLength, mayWait)
                : null;
    }

    private static boolean isForTomcat(String name) {
        for (String header : TOMCAT_HEADERS) {
            if (header.equalsIgnoreCase(name)) {
                return true;
            }
        }
        return false;
    }

    /** Whether the text has one to five digits and nothing else. */
    static boolean isSmallNumber(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) < '0' || text.charAt(i) > '9') {
                return false;
            }
        }
        return !text.isEmpty() && text.length() <= 5;
    }

    private static int skip(String text, int from, boolean[] allowed) {
        int at = from;
        while (at < text.length() && allowed[text.charAt(at)]) {
            at++;
        }
        return at;
    }

    /**
     * Scans the bytes, which is several times faster than scanning a string. That matters for a long header, such as a
     * JWT.
     */
    private static int skipPrintable(byte[] bytes, int from, int end) {
        int at = from;
        while (at < end && bytes[at] >= ' ' && bytes[at] <= '~') {
            at++;
        }
        return at;
    }

    private static int skipSpaces(String text, int from) {
        int at = from;
        while (text.charAt(at) == ' ') {
            at++;
        }
        return at;
    }

    private static boolean[] alphanumericOr(String others) {
        boolean[] allowed = new boolean[256];
        for (char c = 0; c < 128; c++) {
            allowed[c] = Character.isLetterOrDigit(c) || others.indexOf(c) >= 0;
        }
        return allowed;
    }
}
