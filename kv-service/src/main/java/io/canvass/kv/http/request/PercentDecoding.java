package io.canvass.kv.http.request;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

import io.canvass.kv.http.problem.Excerpt;
import org.springframework.web.util.UriUtils;

/** Strict, single-pass percent-decoding (RFC 3986, section 2.1). */
public final class PercentDecoding {
    private PercentDecoding() {}

    /** Like {@link #decode}, for a query, in which {@code +} means a space. */
    static byte[] decodeQuery(String raw) {
        return decode(raw.replace('+', ' '));
    }

    /**
     * Decodes part of a path, in which {@code +} is literal. Tomcat provides the URI as ISO 8859-1, one char per byte.
     *
     * @throws IllegalArgumentException if a {@code %} is not followed by two hexadecimal digits
     */
    static byte[] decode(String raw) {
        byte[] bytes = raw.getBytes(StandardCharsets.ISO_8859_1);
        int first = raw.indexOf('%');
        if (first < 0) {
            return bytes;
        }
        int used = first;
        for (int i = first; i < bytes.length; i++) {
            if (bytes[i] != '%') {
                bytes[used++] = bytes[i];
                continue;
            }
            int high = i + 2 < bytes.length ? Character.digit(bytes[i + 1], 16) : -1;
            int low = i + 2 < bytes.length ? Character.digit(bytes[i + 2], 16) : -1;
            if (high < 0 || low < 0) {
                throw new IllegalArgumentException("the % at position " + (i + 1) + " of '" + Excerpt.of(raw)
                        + "' is not followed by two hexadecimal digits");
            }
            bytes[used++] = (byte) (high << 4 | low);
            i += 2;
        }
        return Arrays.copyOf(bytes, used);
    }

    /** The inverse of {@link #decodeQuery}. Encodes everything except unreserved characters and slashes. */
    static String encode(String text) {
        return UriUtils.encode(text, StandardCharsets.UTF_8).replace("%2F", "/");
    }

    /** Decodes UTF-8. Returns empty for invalid input, including overlong forms and surrogates. */
    public static Optional<String> utf8(byte[] bytes) {
        try {
            return Optional.of(StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
        } catch (CharacterCodingException e) {
            return Optional.empty();
        }
    }
}
