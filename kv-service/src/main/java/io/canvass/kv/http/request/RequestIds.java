package io.canvass.kv.http.request;

import java.util.Enumeration;
import java.util.concurrent.ThreadLocalRandom;

import io.canvass.kv.logging.RequestScope;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

/**
 * Assigns the ID that identifies a request in its response and in the log. The client can supply it in {@value #HEADER}.
 * Otherwise it is a ULID, which sorts by time and is easy to read aloud. IDs are not secret.
 */
public final class RequestIds {
    /** Lets a client or proxy choose the ID. */
    public static final String HEADER = "X-Request-Id";

    private static final String ATTRIBUTE = RequestIds.class.getName();
    private static final char[] ALPHABET = "0123456789ABCDEFGHJKMNPQRSTVWXYZ".toCharArray();
    private static final int LENGTH = 26;
    private static final int TIME_LENGTH = 10;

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
        return format(System.currentTimeMillis(), random.nextLong(), random.nextLong());
    }

    /** Encodes the low 48 bits of the time, then the low 40 bits of each random number. */
    static String format(long epochMillis, long randomHigh, long randomLow) {
        char[] text = new char[LENGTH];
        encode(epochMillis & 0xFFFF_FFFF_FFFFL, text, 0, TIME_LENGTH);
        encode(randomHigh, text, TIME_LENGTH, TIME_LENGTH + 8);
        encode(randomLow, text, TIME_LENGTH + 8, LENGTH);
        return new String(text);
    }

    private static void encode(long bits, char[] text, int from, int to) {
        long rest = bits;
        for (int i = to - 1; i >= from; i--) {
            text[i] = ALPHABET[(int) (rest & 31)];
            rest >>>= 5;
        }
    }
}
