package io.canvass.kv.http.request;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

import io.canvass.kv.http.problem.Excerpt;
import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.problem.ProblemType;
import io.canvass.kv.service.CommandLimits;
import io.canvass.raft.core.Bytes;

/**
 * Parses the key in a request path. It uses the raw URI, because Tomcat's normalization drops everything after {@code ;} and
 * collapses {@code //} and {@code ..}.
 *
 * <p>{@code /v1/kv/{key}} is percent-decoded once, so {@code %2F} equals {@code /}. Empty segments, dot segments and trailing
 * slashes are rejected, because proxies rewrite them.
 *
 * <p>{@code /v1/kv64/{base64url}} accepts any bytes in canonical base64url, with or without padding.
 */
public final class KeyPath {
    /** The maximum length of a key after decoding. */
    public static final int MAX_KEY_BYTES = CommandLimits.MAX_KEY_BYTES;

    public static final String TEXT_ROOT = "/v1/kv/";
    static final String BASE64_ROOT = "/v1/kv64/";
    /** The paths of one key: as text and as base64url. */
    public static final List<String> TEMPLATES = List.of(TEXT_ROOT + "{key}", BASE64_ROOT + "{key}");

    private static final String ELSE = " Nothing was done. Correct the key, or use /v1/kv64/{base64url} for arbitrary bytes.";

    private KeyPath() {}

    /**
     * @param rawPath the undecoded request URI, without the context path and the query
     * @throws ProblemException 400 {@code invalid-key}
     */
    public static Bytes parse(String rawPath) {
        requireNoParameters(rawPath);
        if (rawPath.startsWith(TEXT_ROOT)) {
            return text(rawPath.substring(TEXT_ROOT.length()), MAX_KEY_BYTES);
        }
        if (rawPath.startsWith(BASE64_ROOT)) {
            return base64(rawPath.substring(BASE64_ROOT.length()));
        }
        if (rawPath.equals("/v1/kv64")) {
            throw invalid("The key is empty; it must be at least one byte long.");
        }
        // For example /v1/%6Bv/a, which Tomcat decodes before it picks a servlet.
        throw Problem.of(ProblemType.NOT_FOUND, "The path must begin with " + TEXT_ROOT + " or " + BASE64_ROOT
                + ", spelt without percent-encoding. Nothing was done.").asException();
    }

    /**
     * Rejects a raw {@code ;}, which servers treat as the start of path parameters.
     *
     * @throws ProblemException 400 {@code invalid-key}
     */
    public static void requireNoParameters(String rawPath) {
        if (rawPath.indexOf(';') >= 0) {
            throw invalid("The path contains a raw ';', which servers and proxies cut off. Write it as %3B.");
        }
    }

    /** Diagnoses a path that never reached a handler. Returns empty if the path contains no key, or if its key is valid. */
    public static Optional<Problem> problemOf(String rawPath) {
        if (!rawPath.startsWith(TEXT_ROOT) && !rawPath.startsWith(BASE64_ROOT)) {
            return Optional.empty();
        }
        try {
            parse(rawPath);
            return Optional.empty();
        } catch (ProblemException e) {
            return Optional.of(e.problem());
        }
    }

    /**
     * Parses a key, or a name that follows the same rules.
     *
     * @param raw the undecoded part of the path
     * @throws ProblemException 400 {@code invalid-key}
     */
    public static Bytes text(String raw, int maxKeyBytes) {
        byte[] bytes = decode(raw);
        requireLength(bytes, maxKeyBytes);
        Optional<String> text = PercentDecoding.utf8(bytes);
        if (text.isEmpty()) {
            throw invalid("The key in the path is not UTF-8.");
        }
        requireCharacters(text.get());
        requireSegments(text.get());
        return Bytes.wrap(bytes);
    }

    private static Bytes base64(String raw) {
        Bytes key = Base64Url.decode(new String(decode(raw), StandardCharsets.ISO_8859_1))
                .orElseThrow(() -> invalid("The key in the path is not canonical base64url (RFC 4648, section 5)."));
        requireLength(key.array(), MAX_KEY_BYTES);
        return key;
    }

    private static byte[] decode(String raw) {
        try {
            return PercentDecoding.decode(raw);
        } catch (IllegalArgumentException e) {
            throw invalid("The key in the path is not percent-encoded correctly: " + e.getMessage() + ".");
        }
    }

    private static void requireLength(byte[] key, int maxKeyBytes) {
        if (key.length == 0) {
            throw invalid("The key is empty; it must be at least one byte long.");
        }
        if (key.length > maxKeyBytes) {
            throw Problem.of(ProblemType.INVALID_KEY, "The key is " + key.length + " bytes long, but at most " + maxKeyBytes
                    + " are allowed. Nothing was done. Use a shorter key.").asException();
        }
    }

    private static void requireCharacters(String key) {
        for (int i = 0; i < key.length(); i++) {
            char c = key.charAt(i);
            if (Character.isISOControl(c)) {
                throw invalid(String.format("The key in the path contains the control character U+%04X.", (int) c));
            }
            if (c == '\\') {
                throw invalid("The key in the path contains a '\\', which servers and proxies treat as '/'.");
            }
        }
    }

    private static void requireSegments(String key) {
        int start = 0;
        while (start <= key.length()) {
            int slash = key.indexOf('/', start);
            int end = slash < 0 ? key.length() : slash;
            String segment = key.substring(start, end);
            if (segment.isEmpty()) {
                throw Problem.of(ProblemType.INVALID_KEY, "The key in the path begins or ends with '/', or contains '//'."
                        + " Proxies rewrite such empty segments. Nothing was done. Use the base64url form "
                                + Excerpt.of(BASE64_ROOT + Base64Url.encode(Bytes.ofUtf8(key))) + ", or remove these slashes.")
                        .asException();
            }
            if (segment.equals(".") || segment.equals("..")) {
                throw invalid("The key in the path contains the segment '" + segment + "', which proxies and clients"
                        + " resolve.");
            }
            start = end + 1;
        }
    }

    private static ProblemException invalid(String what) {
        return Problem.of(ProblemType.INVALID_KEY, what + ELSE).asException();
    }
}
