package io.canvass.kv.tools.auth.declared;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;

import io.canvass.kv.node.support.files.TextFile;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Printable;
import io.canvass.kv.tools.cli.ToolException;
import io.canvass.kv.tools.cli.YamlFile;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Turns a file of declared access into the body of {@code POST /v1/auth/apply}. The node checks its meaning. Single use. */
final class AccessFile {
    private static final String TOKEN_FILE = "tokenFile";
    /**
     * The depth of {@code roles[0].rights[0].prefix}. Together with the size limit, it bounds what YAML aliases can
     * expand to.
     */
    private static final int MAX_DEPTH = 5;
    private static final int MAX_CHARACTERS = 4 << 20;

    private final Path file;
    private long characters;

    AccessFile(Path file) {
        this.file = file;
    }

    /**
     * @param name the value of {@code --name}; may be empty
     * @throws ToolException if this file or a token's file is unusable
     */
    JsonNode read(String name) {
        JsonNode root;
        try {
            root = tree(YamlFile.readWithNulls(file), "", 0);
        } catch (IOException e) {
            throw invalid(TextFile.reason(e));
        }
        for (JsonNode token : root.path("tokens")) {
            if (token instanceof ObjectNode fields && root.path("tokens").isArray()) {
                fields.put("token", secret(fields)).remove(TOKEN_FILE);
            }
        }
        if (name.isEmpty() && !root.has("name")) {
            throw invalid("it has no name. Add a line such as 'name: shop', with a name that no other file has");
        }
        return root;
    }

    private JsonNode tree(@Nullable Object value, String place, int depth) {
        if (depth > MAX_DEPTH) {
            throw invalid(place + " is nested too deeply");
        }
        return switch (value) {
            // A forgotten prefix must not grant all keys, and a forgotten list must not prune all tokens.
            case null -> throw invalid(place + " has no value. Write \"\" for an empty text, or [] for an empty list");
            case String text -> JsonNodeFactory.instance.stringNode(counted(text));
            case YamlFile.Flag(String text) ->
                tree(place.contains("].claims.") ? text.toLowerCase(Locale.ROOT) : text, place, depth);
            case List<?> list -> {
                ArrayNode array = JsonNodeFactory.instance.arrayNode();
                list.forEach(item -> array.add(tree(item, place + "[" + array.size() + "]", depth + 1)));
                yield array;
            }
            case Map<?, ?> map -> {
                ObjectNode object = JsonNodeFactory.instance.objectNode();
                map.forEach((name, item) ->
                        object.set(counted(String.valueOf(name)), tree(item, place + (depth == 0 ? "" : ".") + name, depth + 1)));
                yield object;
            }
            default -> throw invalid(place + " must be text, without a YAML tag");
        };
    }

    private String secret(ObjectNode token) {
        String subject = "the token " + token.path("name");
        if (token.has("token") || !token.path(TOKEN_FILE).isString()) {
            throw invalid(subject + " needs a '" + TOKEN_FILE + "' that names the file with its secret, and no 'token'");
        }
        Path secret = file.resolveSibling(token.path(TOKEN_FILE).asString());
        try {
            return counted(TextFile.read(secret));
        } catch (IOException e) {
            throw invalid(subject + " has the file " + secret + ", which cannot be read: " + TextFile.reason(e));
        }
    }

    private String counted(String text) {
        characters += text.length() + 1;
        if (characters > MAX_CHARACTERS) {
            throw invalid("it has more than 4 MiB, with its tokens");
        }
        return text;
    }

    private ToolException invalid(String problem) {
        return new ToolException(ExitStatus.REFUSED, Printable.text(file + " cannot be applied: " + problem + ". Nothing was changed."));
    }
}
