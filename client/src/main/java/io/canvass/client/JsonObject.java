package io.canvass.client;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import org.jspecify.annotations.Nullable;

/** A JSON object of a response. */
final class JsonObject {
    static final JsonObject EMPTY = new JsonObject(Map.of());

    private final Map<?, ?> members;

    private JsonObject(Map<?, ?> members) {
        this.members = members;
    }

    /** @throws IllegalArgumentException if the value is not an object */
    static JsonObject of(@Nullable Object value) {
        if (value instanceof Map<?, ?> members) {
            return new JsonObject(members);
        }
        throw new IllegalArgumentException("Expected a JSON object");
    }

    boolean has(String name) {
        return members.containsKey(name);
    }

    /** Empty if the field is missing, null or not a string. */
    Optional<String> string(String name) {
        return members.get(name) instanceof String string ? Optional.of(string) : Optional.empty();
    }

    /** Returns 0 if the field is missing or not an integer. */
    long number(String name) {
        return members.get(name) instanceof Long number ? number : 0;
    }

    /** Returns the empty string if the field is missing. */
    String text(String name) {
        return string(name).orElse("");
    }

    /** Empty if the field is missing, null or not an integer. */
    Optional<Long> optionalNumber(String name) {
        return members.get(name) instanceof Long number ? Optional.of(number) : Optional.empty();
    }

    /** Empty if the field is missing. */
    List<String> strings(String name) {
        return members.get(name) instanceof List<?> elements ? elements.stream().map(String::valueOf).toList() : List.of();
    }

    /** A copy with one more field. */
    JsonObject with(String name, String value) {
        Map<Object, Object> more = new HashMap<>(members);
        more.put(name, value);
        return new JsonObject(more);
    }

    boolean isTrue(String name) {
        return Boolean.TRUE.equals(members.get(name));
    }

    /** Empty if the field is missing, null or not an object. */
    Optional<JsonObject> object(String name) {
        return members.get(name) instanceof Map<?, ?> object ? Optional.of(new JsonObject(object)) : Optional.empty();
    }

    /** Empty if the field is missing. */
    List<JsonObject> objects(String name) {
        return members.get(name) instanceof List<?> elements
                ? elements.stream().map(JsonObject::of).toList()
                : List.of();
    }
}
