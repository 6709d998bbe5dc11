package io.canvass.kv.http.request;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;

import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.raft.core.Bytes;

/**
 * Parses the key range in a query: a prefix, or an inclusive start and an exclusive end. Each parameter has a base64url
 * variant whose name ends in {@code 64}.
 */
public final class KeySpans {
    public static final String PREFIX = "prefix";
    public static final String PREFIX_64 = "prefix64";
    public static final String START = "start";
    static final String START_64 = "start64";
    public static final String END = "end";
    static final String END_64 = "end64";
    /** The query parameters that this class parses. */
    public static final List<String> PARAMETERS = List.of(PREFIX, PREFIX_64, START, START_64, END, END_64);

    private KeySpans() {}

    /**
     * The default range is all keys.
     *
     * @throws ProblemException 400 {@code invalid-request}
     */
    public static KeySpan of(QueryParameters query) {
        Optional<Bytes> prefix = bytes(query, PREFIX, KeyPath.MAX_KEY_BYTES);
        // Allow one extra byte, so that a bound can lie just after the longest key.
        Optional<Bytes> start = bytes(query, START, KeyPath.MAX_KEY_BYTES + 1);
        Optional<Bytes> end = bytes(query, END, KeyPath.MAX_KEY_BYTES + 1);
        if (prefix.isPresent()) {
            query.requireAbsent("the prefix already defines the range", START, START_64, END, END_64);
            return KeySpan.prefix(prefix.get());
        }
        Bytes from = start.orElse(Bytes.EMPTY);
        if (end.isEmpty()) {
            return KeySpan.from(from);
        }
        if (end.get().size() == 0) {
            throw QueryParameters.invalid("The end of the range is empty, so no key can match. Omit it to read up to the last key.");
        }
        if (Arrays.compareUnsigned(from.array(), end.get().array()) > 0) {
            throw QueryParameters.invalid("The range's start is after its end, in unsigned byte order.");
        }
        return KeySpan.between(from, end.get());
    }

    /**
     * Reads the parameter {@code name} as text, or {@code name64} as base64url.
     *
     * @throws ProblemException 400 {@code invalid-request}
     */
    public static Optional<Bytes> bytes(QueryParameters query, String name, int maxBytes) {
        String name64 = name + "64";
        Optional<String> text = query.text(name);
        Optional<String> text64 = query.text(name64);
        if (text.isPresent() && text64.isPresent()) {
            throw QueryParameters.invalid("Both '" + name + "' and '" + name64 + "' are given.");
        }
        String given = text.isPresent() ? name : name64;
        Optional<Bytes> bytes = text.isPresent()
                ? text.map(Bytes::ofUtf8)
                : text64.map(spelt -> Base64Url.decode(spelt).orElseThrow(() -> QueryParameters.invalid(
                        "The query parameter '" + name64 + "' is not base64url (RFC 4648, section 5).")));
        if (bytes.isPresent() && bytes.get().size() > maxBytes) {
            throw QueryParameters.invalid("The query parameter '" + given + "' is " + bytes.get().size()
                    + " bytes long, but at most " + maxBytes + " are allowed.");
        }
        return bytes;
    }
}
