package io.canvass.kv.tools.keys.transfer;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

import io.canvass.kv.node.support.files.TextFile;
import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.kv.store.model.ShedLockKeys;
import io.canvass.kv.tools.cli.ApiJson;
import io.canvass.kv.tools.cli.Printable;
import io.canvass.raft.core.Bytes;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Reads an export of Canvass, which is a series of objects, or of Consul, which is an array. It holds one key at a time. */
final class ExportReader {
    /** The highest setting of {@code kv.value.max-size}. */
    static final int MAX_VALUE_BYTES = 8 << 20;

    private static final Set<String> FIELDS = Set.of(
            "key", "key64", "value", "value64", "revision", "createRevision", "version", "lease", "export", "prefix", "prefix64", "end", "count");
    /** Those of {@code consul kv export}, and of {@code GET /v1/kv/?recurse}, which capitalizes them. */
    private static final Set<String> CONSUL_FIELDS =
            Set.of("key", "value", "flags", "namespace", "partition", "session", "lockindex", "createindex", "modifyindex");
    /** The flags that mark the keys of Consul's locks and semaphores. Its export has no sessions. */
    private static final Set<String> CONSUL_LOCKS = Set.of(Long.toUnsignedString(0x2ddccbc058a50c18L), Long.toUnsignedString(0xe0f69a2baa414de0L));
    private static final JsonMapper JSON = JsonMapper.builder(JsonFactory.builder()
                    .streamReadConstraints(StreamReadConstraints.builder().maxStringLength(MAX_VALUE_BYTES / 2 * 3).build())
                    .build())
            .disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    /** An array without flags could also hold plain values, some of which would pass as base64. */
    enum Format { DETECT, CONSUL }

    private final Format format;
    private final byte[] prefix;
    private final Consumer<Item> items;
    private final Set<String> namespaces = new HashSet<>();
    private long line = 1;

    /** @param prefix is put before each key */
    ExportReader(Format format, byte[] prefix, Consumer<Item> items) {
        this.format = format;
        this.prefix = prefix;
        this.items = items;
    }

    /** @throws IOException also if the content is invalid. The message quotes no value, because values can be secret */
    void read(InputStream in) throws IOException {
        try (JsonParser json = JSON.createParser(TextFile.reader(in))) {
            JsonToken first = json.nextToken();
            if (first == null) {
                throw new IOException("it is empty");
            } else if (first == JsonToken.START_ARRAY) {
                readConsul(json);
            } else if (format == Format.CONSUL) {
                throw new IOException("it is not the JSON array that Consul exports");
            } else {
                readCanvass(json);
            }
        } catch (StreamConstraintsException _) {
            throw invalid("has a field that is too long");
        } catch (JacksonException e) {
            if (e.getCause() instanceof IOException cause) {
                throw cause;
            }
            line = e.getLocation() == null ? line : e.getLocation().getLineNr();
            throw invalid("is not valid JSON, or is cut short");
        }
    }

    private void readCanvass(JsonParser json) throws IOException {
        boolean headed = false;
        long count = 0;
        do {
            ObjectNode object = object(json, FIELDS, name -> name);
            if (!object.has("export") && !object.has("end")) {
                add(bytes(object, "key"), bytes(object, "value"), object);
                count++;
            } else if (ApiJson.has(object, "key") || (object.has("export") ? headed || count > 0 : !headed)) {
                throw invalid("is the first or last line of an export, but in the wrong place");
            } else if (object.has("export")) {
                require(object.path("export").asLong(0) == 1, "names a format that this kvctl cannot read");
                headed = true;
            } else {
                require(object.path("count").asLong(-1) == count, "has a count that differs from the " + count + " keys before it."
                        + " After editing an export, delete its first and last line");
                requireEnd(json);
                return;
            }
        } while (json.nextToken() != null);
        if (headed) {
            throw new IOException("the export is cut short: its last line is missing");
        }
    }

    private void readConsul(JsonParser json) throws IOException {
        while (json.nextToken() != JsonToken.END_ARRAY) {
            ObjectNode object = object(json, CONSUL_FIELDS, name -> name.toLowerCase(Locale.ROOT));
            require(object.has("flags") || format == Format.CONSUL, "has no flags, unlike Consul's export. If the values are base64,"
                    + " add --consul. If they are text, write one object on each line, without an array");
            namespaces.add(object.path("partition").asString("") + "/" + object.path("namespace").asString(""));
            require(namespaces.size() == 1, "begins another namespace or partition. Import each one separately, with --prefix");
            // Consul's values are always base64, and its API gives null for an empty one.
            require(object.has("value"), "has no value");
            JsonNode value = object.remove("value");
            add(bytes(object, "key"), value.isNull() ? new byte[0] : bytes(object.set("value64", value), "value"), object);
        }
        requireEnd(json);
    }

    /** Reads an object of known, scalar fields, which limits its size. */
    private ObjectNode object(JsonParser json, Set<String> known, UnaryOperator<String> spelling) throws IOException {
        line = json.currentTokenLocation().getLineNr();
        require(json.currentToken() == JsonToken.START_OBJECT, "is not a JSON object");
        ObjectNode object = ApiJson.object();
        while (json.nextToken() != JsonToken.END_OBJECT) {
            String name = spelling.apply(json.currentName());
            if (!known.contains(name) || object.has(name)) {
                throw invalid("has the " + (object.has(name) ? "repeated" : "unknown") + " field '" + Printable.text(name) + "'");
            }
            require(json.nextToken().isScalarValue(), "has an object or array as a field. Write a value as a JSON string");
            object.set(name, json.currentToken() == JsonToken.VALUE_STRING ? object.stringNode(json.getString()) : JSON.readTree(json));
        }
        return object;
    }

    private byte[] bytes(JsonNode object, String name) throws IOException {
        JsonNode field = object.has(name) ? object.path(name) : object.path(name + "64");
        if (!field.isString() || (object.has(name) && object.has(name + "64"))) {
            throw invalid("must have one " + name + ", as a JSON string");
        }
        require(field.asString().codePoints().noneMatch(c -> Character.getType(c) == Character.SURROGATE), "has half of a surrogate pair");
        try {
            return ApiJson.bytes(object, name);
        } catch (IllegalArgumentException _) {
            throw invalid("has a " + name + " that is not valid base64");
        }
    }

    private void add(byte[] key, byte[] value, JsonNode object) throws IOException {
        require(key.length > 0, "has an empty key");
        require(prefix.length + key.length <= ApplyLimits.MAX_KEY_BYTES, "has a key of more than " + ApplyLimits.MAX_KEY_BYTES + " bytes");
        require(value.length <= MAX_VALUE_BYTES, "has a value of more than " + MAX_VALUE_BYTES + " bytes");
        byte[] whole = Arrays.copyOf(prefix, prefix.length + key.length);
        System.arraycopy(key, 0, whole, prefix.length, key.length);
        String flags = object.hasNonNull("flags") ? object.path("flags").asString() : "0";
        boolean leased = object.hasNonNull("lease") || !object.path("session").asString("").isEmpty()
                || CONSUL_LOCKS.contains(flags) || ShedLockKeys.isLock(whole, value);
        items.accept(new Item(line, Bytes.wrap(whole), Bytes.wrap(value), leased, !flags.equals("0")));
    }

    private void requireEnd(JsonParser json) throws IOException {
        if (json.nextToken() != null) {
            line = json.currentTokenLocation().getLineNr();
            throw invalid("follows the end of the export");
        }
    }

    private void require(boolean valid, String otherwise) throws IOException {
        if (!valid) {
            throw invalid(otherwise);
        }
    }

    private IOException invalid(String problem) {
        return new IOException("line " + line + " " + problem);
    }
}
