package io.canvass.kv.http.calls;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

import com.google.protobuf.ByteString;
import io.canvass.kv.http.problem.Excerpt;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.request.QueryParameters;
import io.canvass.kv.store.ApplyLimits;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Idempotency;
import jakarta.servlet.http.HttpServletRequest;

/**
 * Handles the {@code Idempotency-Key} header (draft-ietf-httpapi-idempotency-key-header). Its value is a quoted RFC 9651
 * string. Most clients omit the quotes, so a bare word without spaces, quotes, commas or semicolons is accepted too.
 */
public final class IdempotencyKeys {
    public static final String HEADER = "Idempotency-Key";

    private static final String REPLAYED = IdempotencyKeys.class.getName() + ".replayed";
    private static final char QUOTE = '"';
    private static final char ESCAPE = '\\';
    private static final Pattern BARE = Pattern.compile("[\\x21-\\x7E&&[^\",;\\\\]]+");

    private IdempotencyKeys() {}

    /**
     * Returns the key, or empty if the header is absent.
     *
     * @throws ProblemException 400 {@code invalid-request} if it is malformed
     */
    public static Optional<ByteString> of(HttpServletRequest request) {
        if (request.getHeader(HEADER) == null) {
            return Optional.empty();
        }
        List<String> values = Collections.list(request.getHeaders(HEADER));
        if (values.size() > 1) {
            throw QueryParameters.invalid("The header " + HEADER + " is given " + values.size()
                    + " times. Send it only once.");
        }
        String text = values.getFirst().strip();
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
        return Optional.of(ByteString.copyFrom(key.get(), StandardCharsets.US_ASCII));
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

    /** Returns a copy of the command, with the idempotency key and a digest of the original command added. */
    public static Command under(ByteString key, Command command) {
        byte[] digest = sha256().digest(command.toByteArray());
        return command.toBuilder()
                .setIdempotency(Idempotency.newBuilder().setKey(key).setDigest(ByteString.copyFrom(digest)))
                .build();
    }

    /** Derives the key for one command of a batch or import. */
    public static ByteString ofPart(ByteString key, long number) {
        MessageDigest digest = sha256();
        digest.update(key.asReadOnlyByteBuffer());
        digest.update((byte) 0);
        return ByteString.copyFrom(digest.digest(Long.toString(number).getBytes(StandardCharsets.US_ASCII)));
    }

    /** Records that the response is the stored result of an earlier request. */
    static void markReplayed(HttpServletRequest request) {
        request.setAttribute(REPLAYED, true);
    }

    static boolean isReplayed(HttpServletRequest request) {
        return request.getAttribute(REPLAYED) != null;
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available", e);
        }
    }
}
