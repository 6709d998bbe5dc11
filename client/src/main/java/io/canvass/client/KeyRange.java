package io.canvass.client;

import java.util.Base64;
import java.util.Map;

/** A range of keys. Keys are ordered by their bytes, and text is UTF-8. Immutable. */
public final class KeyRange {
    private static final KeyRange ALL = new KeyRange(Map.of());

    /** The API's parameters, with their values in base64url. */
    private final Map<String, String> bounds;

    private KeyRange(Map<String, String> bounds) {
        this.bounds = bounds;
    }

    /** The keys that begin with the prefix. The store refuses to delete an empty prefix; use {@link #all} for that. */
    public static KeyRange prefix(String prefix) {
        return prefix(Names.utf8(prefix));
    }

    public static KeyRange prefix(byte[] prefix) {
        return new KeyRange(Map.of("prefix64", base64(prefix)));
    }

    /** The keys from {@code start}, inclusive, to {@code end}, exclusive. */
    public static KeyRange between(String start, String end) {
        return between(Names.utf8(start), Names.utf8(end));
    }

    public static KeyRange between(byte[] start, byte[] end) {
        return new KeyRange(Map.of("start64", base64(start), "end64", base64(end)));
    }

    /** The keys from {@code start}, inclusive, to the last key. */
    public static KeyRange from(String start) {
        return from(Names.utf8(start));
    }

    public static KeyRange from(byte[] start) {
        return new KeyRange(Map.of("start64", base64(start)));
    }

    /** Every key in the store. */
    public static KeyRange all() {
        return ALL;
    }

    static String base64(byte[] key) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(key);
    }

    /** Selects this range for a read or a watch. */
    Request applyTo(Request request) {
        bounds.forEach(request::query);
        return request;
    }

    /** The parameters that select this range for a deletion, or in a transaction. */
    Map<String, Object> members() {
        return bounds.isEmpty() ? Map.of("all", true) : Map.copyOf(bounds);
    }
}
