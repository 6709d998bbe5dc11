package io.canvass.kv.http.request;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

import io.canvass.kv.http.problem.Excerpt;
import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.problem.ProblemType;
import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.raft.core.Bytes;

/**
 * Parses the key or name in a request path. It uses the raw URI, because Tomcat's normalization drops everything after
 * {@code ;} and collapses {@code //} and {@code ..}.
 *
 * <p>{@code /v1/kv/{key}} is percent-decoded once, so {@code %2F} equals {@code /}. Empty segments, dot segments and trailing
 * slashes are rejected, because proxies rewrite them.
 *
 * <p>{@code /v1/kv64/{base64url}} accepts any bytes in canonical base64url, with or without padding.
 *
 * <p>Counters, locks and elections have the same two forms.
 */
public enum KeyPath {
    KEYS("kv", "key", ApplyLimits.MAX_SHORT_KEY_BYTES),
    COUNTERS("counters", "name", ApplyLimits.MAX_SHORT_KEY_BYTES),
    LOCKS("locks", "name", ApplyLimits.MAX_NAME_BYTES),
    ELECTIONS("elections", "name", ApplyLimits.MAX_NAME_BYTES);

    /** The maximum length of a key after decoding. */
    public static final int MAX_KEY_BYTES = ApplyLimits.MAX_SHORT_KEY_BYTES;

    public static final String TEXT_ROOT = "/v1/kv/";
    /** Follows the name of a lock or election in the path of its stream. */
    public static final String WATCH = "/watch";

    private final String textRoot;
    private final String base64Root;
    private final String noun;
    private final int maxBytes;

    KeyPath(String resource, String noun, int maxBytes) {
        this.textRoot = "/v1/" + resource + "/";
        this.base64Root = "/v1/" + resource + "64/";
        this.noun = noun;
        this.maxBytes = maxBytes;
    }

    /** The paths of one key or name: as text and as base64url. */
    public List<String> templates() {
        return List.of(textRoot + "{" + noun + "}", base64Root + "{" + noun + "}");
    }

    /**
     * @param rawPath the undecoded request URI, without the context path and the query
     * @throws ProblemException 400 {@code invalid-key}
     */
    public Bytes parse(String rawPath) {
        requireNoParameters(rawPath);
        if (rawPath.startsWith(textRoot)) {
            return text(withoutWatch(rawPath.substring(textRoot.length())));
        }
        if (rawPath.startsWith(base64Root)) {
            return base64(withoutWatch(rawPath.substring(base64Root.length())));
        }
        // For example /v1/%6Bv/a, which Tomcat decodes before it picks a servlet.
        throw Problem.of(ProblemType.NOT_FOUND, "The path must begin with " + textRoot + " or " + base64Root
                + ", spelt without percent-encoding. Nothing was done.").asException();
    }

    /**
     * Rejects a raw {@code ;}, which servers treat as the start of path parameters.
     *
     * @throws ProblemException 400 {@code invalid-key}
     */
    public static void requireNoParameters(String rawPath) {
        if (rawPath.indexOf(';') >= 0) {
            throw of(rawPath).orElse(KEYS)
                    .invalid("The path contains a raw ';', which servers and proxies cut off. Write it as %3B.");
        }
    }

    /** Diagnoses a path that never reached a handler. Returns empty if the path contains no key, or if its key is valid. */
    public static Optional<Problem> problemOf(String rawPath) {
        try {
            of(rawPath).ifPresent(kind -> kind.parse(rawPath));
            return Optional.empty();
        } catch (ProblemException e) {
            return Optional.of(e.problem());
        }
    }

    /** Adds advice to the 405 response for a stream's path, which the client may have meant as a name. */
    public static Problem explainWrongMethod(Problem problem, String rawPath) {
        return of(rawPath)
                .filter(kind -> kind.hasStream() && rawPath.startsWith(kind.textRoot) && rawPath.endsWith(WATCH))
                .map(kind -> problem.withDetail(
                        problem.detail() + " For a name that ends in " + WATCH + ", use " + kind.base64Root + "{base64url}."))
                .orElse(problem);
    }

    private static Optional<KeyPath> of(String rawPath) {
        return Arrays.stream(values())
                .filter(kind -> rawPath.startsWith(kind.textRoot) || rawPath.startsWith(kind.base64Root))
                .findFirst();
    }

    private boolean hasStream() {
        return this == LOCKS || this == ELECTIONS;
    }

    private String withoutWatch(String raw) {
        return hasStream() && raw.endsWith(WATCH) ? raw.substring(0, raw.length() - WATCH.length()) : raw;
    }

    private Bytes text(String raw) {
        byte[] bytes = decode(raw);
        requireLength(bytes);
        Optional<String> text = PercentDecoding.utf8(bytes);
        if (text.isEmpty()) {
            throw invalid("The " + noun + " in the path is not UTF-8.");
        }
        requireCharacters(text.get());
        requireSegments(text.get());
        return Bytes.wrap(bytes);
    }

    private Bytes base64(String raw) {
        Bytes key = Base64Url.decode(new String(decode(raw), StandardCharsets.ISO_8859_1))
                .orElseThrow(() -> invalid("The " + noun + " in the path is not canonical base64url (RFC 4648, section 5)."));
        requireLength(key.array());
        return key;
    }

    private byte[] decode(String raw) {
        try {
            return PercentDecoding.decode(raw);
        } catch (IllegalArgumentException e) {
            throw invalid("The " + noun + " in the path is not percent-encoded correctly: " + e.getMessage() + ".");
        }
    }

    private void requireLength(byte[] key) {
        if (key.length == 0) {
            throw invalid("The " + noun + " is empty; it must be at least one byte long.");
        }
        if (key.length > maxBytes) {
            throw Problem.of(ProblemType.INVALID_KEY, "The " + noun + " is " + key.length + " bytes long, but at most " + maxBytes
                    + " are allowed. Nothing was done. Use a shorter " + noun + ".").asException();
        }
    }

    private void requireCharacters(String key) {
        for (int i = 0; i < key.length(); i++) {
            char c = key.charAt(i);
            if (Character.isISOControl(c)) {
                throw invalid(String.format("The %s in the path contains the control character U+%04X.", noun, (int) c));
            }
            if (c == '\\') {
                throw invalid("The " + noun + " in the path contains a '\\', which servers and proxies treat as '/'.");
            }
        }
    }

    private void requireSegments(String key) {
        int start = 0;
        while (start <= key.length()) {
            int slash = key.indexOf('/', start);
            int end = slash < 0 ? key.length() : slash;
            String segment = key.substring(start, end);
            if (segment.isEmpty()) {
                throw Problem.of(ProblemType.INVALID_KEY, "The " + noun + " in the path begins or ends with '/', or contains '//'."
                        + " Proxies rewrite such empty segments. Nothing was done. Use the base64url form "
                                + Excerpt.of(base64Root + Base64Url.encode(Bytes.ofUtf8(key))) + ", or remove these slashes.")
                        .asException();
            }
            if (segment.equals(".") || segment.equals("..")) {
                throw invalid("The " + noun + " in the path contains the segment '" + segment + "', which proxies and clients"
                        + " resolve.");
            }
            start = end + 1;
        }
    }

    private ProblemException invalid(String what) {
        return Problem.of(ProblemType.INVALID_KEY, what + " Nothing was done. Correct the " + noun + ", or use " + base64Root
                + "{base64url} for arbitrary bytes.").asException();
    }
}
