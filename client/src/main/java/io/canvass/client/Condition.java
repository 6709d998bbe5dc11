package io.canvass.client;

import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;

/** A condition in a {@link Transaction}. */
public final class Condition {
    private final Map<String, Object> json = new LinkedHashMap<>();

    private Condition(String key, String what, Object expected) {
        Transaction.putKey(json, key);
        json.put(what, expected);
    }

    public static Condition exists(String key) {
        return new Condition(key, "exists", true);
    }

    public static Condition absent(String key) {
        return new Condition(key, "exists", false);
    }

    /** The key's last write has this revision. */
    public static Condition revision(String key, long revision) {
        return new Condition(key, "revision", Map.of("eq", revision));
    }

    /** The key exists and has exactly this value. */
    public static Condition value(String key, byte[] value) {
        return new Condition(key, "value64", Map.of("eq", Base64.getEncoder().encodeToString(value)));
    }

    Map<String, Object> json() {
        return json;
    }
}
