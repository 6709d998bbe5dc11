package io.canvass.kv.http.calls;

import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;

import com.google.protobuf.ByteString;
import io.canvass.kv.http.problem.Excerpt;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.request.QueryParameters;
import io.canvass.kv.node.service.Idempotent;
import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.proto.kv.v1.Idempotency;
import jakarta.servlet.http.HttpServletRequest;

/**
 * Handles the {@code Idempotency-Key} header (draft-ietf-httpapi-idempotency-key-header). Its value is a quoted RFC 9651
 * string. Most clients omit the quotes, so a bare word without spaces, quotes, commas or semicolons is accepted too.
 */
public final class IdempotencyKeys {
    public static final String HEADER = "Idempotency-Key";

    private static final String SINCE = "Idempotency-Since";
    private static final Pattern TIME = Pattern.compile("[0-9]{1,18}");
    private static final char QUOTE = '"';
    private static final char ESCAPE = '\\';
    private static final Pattern BARE = Pattern.compile("[\\x21-\\x7E&&[^\",;\\\\]]+");

    private IdempotencyKeys() {}

    /**
     * Returns the key and the time in {@code Idempotency-Since}, or empty if the request has no key.
     *
     * @throws ProblemException 400 {@code invalid-request} if a header is malformed
     */
    public static Optional<Idempotent> of(HttpServletRequest request) {
        Optional<ByteString> key = single(request, HEADER).map(IdempotencyKeys::key);
        Optional<String> since = single(request, SINCE);
        if (since.isEmpty()) {
            return key.map(found -> new Idempotent(found, OptionalLong.empty()));
        }
        if (key.isEmpty()) {
            throw QueryParameters.invalid("The header " + SINCE + " needs the header " + HEADER + ".");
        }
        if (!TIME.matcher(since.get()).matches()) {
            throw QueryParameters.invalid("The header " + SINCE + " is '" + Excerpt.of(since.get())
                    + "'. Send the value of an earlier response's Kv-Time header, or 0 to get one.");
        }
        return Optional.of(new Idempotent(key.get(), OptionalLong.of(Long.parseLong(since.get()))));
    }

    /** Like {@link #of}, for a batch or import. It may run for any time, so it has no deadline. */
    public static Optional<ByteString> ofSeries(HttpServletRequest request) {
        if (request.getHeader(SINCE) != null) {
            throw QueryParameters.invalid("The header " + SINCE + " applies only to single writes. Send only " + HEADER + ".");
        }
        return of(request).map(Idempotent::key);
    }

    private static Optional<String> single(HttpServletRequest request, String header) {
        if (request.getHeader(header) == null) {
            return Optional.empty();
        }
        List<String> values = Collections.list(request.getHeaders(header));
        if (values.size() > 1) {
            throw QueryParameters.invalid("The header " + header + " is given " + values.size()
                    + " times. Send it only once.");
        }
        return Optional.of(values.getFirst().strip());
    }

    private static ByteString key(String text) {
        Optional<String> key = parse(text);
        if (key.isEmpty()) {
            throw QueryParameters.invalid("The header " + HEADER + " is '" + Excerpt.of(text)
                    + "', which is not a string of visible ASCII. Send your key in double quotes.");
        }
        int length = key.get().length();
        if (length == 0 || length > ApplyLimits.MAX_IDEMPOTENCY_KEY_BYTES) {
            throw QueryParameters.invalid("The key in the header " + HEADER + " is " + length
                    + " bytes long. Its length must be from 1 to " + ApplyLimits.MAX_IDEMPOTENCY_KEY_BYTES + ".");
        }
        return ByteString.copyFrom(key.get(), StandardCharsets.US_ASCII);
    }

    private static Optional<String> parse(String text) {
        if (BARE.matcher(text).matches()) {
            return Optional.of(text);
        }
        int last = text.length() - 1;
        return last > 0 && text.charAt(0) == QUOTE && text.charAt(last) == QUOTE
                ? unescaped(text.substring(1, last))
                : Optional.empty();
    }

    /**
     * Unescapes a quoted string (RFC 9651, section 3.3.3). A regular expression is not used, because it would recurse for
     * each character.
     */
    private static Optional<String> unescaped(String text) {
        StringBuilder key = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            boolean escape = c == ESCAPE;
            if (escape) {
                i++;
                c = i < text.length() ? text.charAt(i) : ' ';
            }
            boolean special = c == QUOTE || c == ESCAPE;
            if (escape != special || c < ' ' || c > '~') {
                return Optional.empty();
            }
            key.append(c);
        }
        return Optional.of(key.toString());
    }
}
