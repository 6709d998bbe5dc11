package io.canvass.kv.tools.cli;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The API's fields for bytes: text under the field's name, or else base64 under the name with {@code 64}. */
public final class ApiJson {
    private static final String VALUE = "value";

    private ApiJson() {}

    public static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    public static boolean has(JsonNode json, String name) {
        return json.has(name) || json.has(name + "64");
    }

    /** Empty if the field is missing. */
    public static byte[] bytes(JsonNode json, String name) {
        return json.has(name)
                ? json.path(name).asString("").getBytes(StandardCharsets.UTF_8)
                : (name.equals(VALUE) ? Base64.getDecoder() : Base64.getUrlDecoder()).decode(json.path(name + "64").asString(""));
    }

    public static ObjectNode put(ObjectNode json, String name, byte[] bytes) {
        Optional<String> text = Printable.utf8(bytes);
        return text.isPresent()
                ? json.put(name, text.get())
                : json.put(name + "64", name.equals(VALUE) ? Base64.getEncoder().encodeToString(bytes) : base64url(bytes));
    }

    public static String base64url(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    /** A field as the cell of a table. */
    public static String cell(JsonNode json, String name) {
        return json.hasNonNull(name) ? json.path(name).asString() : "-";
    }

    /** A field of the last item of a page. */
    public static String ofLast(JsonNode page, String name) {
        return cell(page.path("items").path(page.path("items").size() - 1), name);
    }
}
