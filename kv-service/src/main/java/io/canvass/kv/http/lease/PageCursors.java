package io.canvass.kv.http.lease;

import java.nio.charset.StandardCharsets;

import io.canvass.kv.http.problem.Excerpt;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.request.Base64Url;
import io.canvass.kv.http.request.QueryParameters;
import io.canvass.raft.core.Bytes;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

/** Encodes the last item of a page as an opaque cursor. */
final class PageCursors {
    private PageCursors() {}

    static String of(Bytes key) {
        return Base64Url.encode(key);
    }

    static String of(long number) {
        return of(Bytes.wrap(Long.toHexString(number).getBytes(StandardCharsets.US_ASCII)));
    }

    /** @throws ProblemException 400 {@code invalid-request} */
    static Bytes key(String cursor) {
        return Base64Url.decode(cursor).orElseThrow(() -> invalid(cursor));
    }

    /** @throws ProblemException 400 {@code invalid-request} */
    static long number(String cursor) {
        try {
            return Long.parseUnsignedLong(key(cursor).toUtf8(), 16);
        } catch (NumberFormatException e) {
            throw invalid(cursor);
        }
    }

    /** {@code Link: <…>; rel="next"} (RFC 8288). */
    static void link(HttpServletRequest request, HttpServletResponse response, String page, String cursor) {
        response.setHeader("Link", "<" + request.getContextPath() + page + "&cursor=" + cursor + ">; rel=\"next\"");
    }

    private static ProblemException invalid(String cursor) {
        return QueryParameters.invalid("The query parameter 'cursor' is '" + Excerpt.of(cursor)
                + "', which is not valid for this list. Use 'next' from the previous page, or leave it out.");
    }
}
