package io.canvass.kv.http.json;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

import com.google.protobuf.UnsafeByteOperations;
import io.canvass.kv.http.request.Base64Url;
import io.canvass.kv.http.request.PercentDecoding;
import io.canvass.kv.store.model.RangeQuery;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.proto.kv.v1.Authorship;
import io.canvass.raft.core.Bytes;
import tools.jackson.core.Base64Variants;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;

/**
 * Writes keys and values as JSON. A key that is not UTF-8 becomes {@code key64}, in unpadded base64url as used after
 * {@code /v1/kv64/}. A value that is not UTF-8 becomes {@code value64}, in padded base64 (RFC 4648, section 4), which
 * {@code base64 -d} reads. The output is ASCII, so clients cannot pick the wrong charset.
 */
public final class KvJson {
    private static final JsonFactory FACTORY = JsonFactory.builder()
            .enable(JsonWriteFeature.ESCAPE_NON_ASCII)
            .disable(StreamWriteFeature.AUTO_CLOSE_TARGET, StreamWriteFeature.FLUSH_PASSED_TO_STREAM)
            .build();
    /** A longer value is encoded piece by piece, because a copy for each client would not be counted anywhere. */
    private static final int MAX_COPIED_BYTES = 4096;
    private static final int TYPICAL_BYTES = 256;

    private static final DateTimeFormatter WITH_MILLIS =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

    private KvJson() {}

    /** Returns one JSON object followed by a newline. */
    public static byte[] object(Consumer<JsonGenerator> members) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(TYPICAL_BYTES);
        try (JsonGenerator json = FACTORY.createGenerator(ObjectWriteContext.empty(), out)) {
            json.writeStartObject();
            members.accept(json);
            json.writeEndObject();
            json.writeRaw('\n');
        }
        return out.toByteArray();
    }

    /** Like {@link #object}, but streams the output. It neither flushes nor closes the stream. */
    public static void write(OutputStream out, Consumer<JsonGenerator> members) throws IOException {
        try (JsonGenerator json = FACTORY.createGenerator(ObjectWriteContext.empty(), out)) {
            json.writeStartObject();
            members.accept(json);
            json.writeEndObject();
            json.writeRaw('\n');
        } catch (JacksonIOException e) {
            throw e.getCause();
        }
    }

    /** Writes an array with one object for each item. */
    public static <T> void objects(JsonGenerator json, String name, List<T> items, BiConsumer<JsonGenerator, T> members) {
        json.writeArrayPropertyStart(name);
        for (T item : items) {
            json.writeStartObject();
            members.accept(json, item);
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    public static void strings(JsonGenerator json, String name, Iterable<String> texts) {
        json.writeArrayPropertyStart(name);
        texts.forEach(json::writeString);
        json.writeEndArray();
    }

    /** {@code {"key":…,"value":…,"revision":…,"createRevision":…,"version":…}}, with {@code lease} if it has one. */
    public static void entry(JsonGenerator json, StoredValue entry) {
        key(json, entry.key());
        value(json, entry.value());
        versions(json, entry);
    }

    /** Writes one version in a key's history. */
    public static void version(JsonGenerator json, StoredValue entry) {
        value(json, entry.value());
        versions(json, entry);
    }

    /** Writes {@code author} and {@code time}, each if it is known. */
    public static void authorship(JsonGenerator json, Authorship by) {
        if (!by.getAuthor().isEmpty()) {
            json.writeStringProperty("author", by.getAuthor());
        }
        if (by.getTimeMillis() != 0) {
            json.writeStringProperty("time", WITH_MILLIS.format(Instant.ofEpochMilli(by.getTimeMillis())));
        }
    }

    private static void versions(JsonGenerator json, StoredValue entry) {
        json.writeNumberProperty("revision", entry.modRevision());
        json.writeNumberProperty("createRevision", entry.createRevision());
        json.writeNumberProperty("version", entry.version());
        if (entry.lease() != 0) {
            json.writeStringProperty("lease", lease(entry.lease()));
        }
    }

    /** Writes the result of a PUT: the entry without its value. {@code lease} is always present. */
    public static void receipt(JsonGenerator json, StoredValue entry) {
        key(json, entry.key());
        json.writeNumberProperty("revision", entry.modRevision());
        json.writeNumberProperty("createRevision", entry.createRevision());
        json.writeNumberProperty("version", entry.version());
        if (entry.lease() == 0) {
            json.writeNullProperty("lease");
        } else {
            json.writeStringProperty("lease", lease(entry.lease()));
        }
    }

    /** Writes the entry that a write replaced, or null if the key did not exist. */
    public static void previous(JsonGenerator json, Optional<StoredValue> previous) {
        if (previous.isEmpty()) {
            json.writeNullProperty("prev");
            return;
        }
        json.writeObjectPropertyStart("prev");
        entry(json, previous.get());
        json.writeEndObject();
    }

    /** Writes one item of a range. The value is omitted for keys-only requests. */
    public static void item(JsonGenerator json, StoredValue item, RangeQuery.Content content) {
        if (content == RangeQuery.Content.ENTRIES) {
            entry(json, item);
            return;
        }
        key(json, item.key());
        versions(json, item);
    }

    /** Each folder ends with the separator. Folders that are not UTF-8 are listed separately, as base64url. */
    public static void folders(JsonGenerator json, List<Bytes> folders) {
        List<Bytes> binary = new ArrayList<>();
        json.writeArrayPropertyStart("folders");
        for (Bytes folder : folders) {
            PercentDecoding.utf8(folder.array()).ifPresentOrElse(json::writeString, () -> binary.add(folder));
        }
        json.writeEndArray();
        if (!binary.isEmpty()) {
            json.writeArrayPropertyStart("folders64");
            binary.forEach(folder -> json.writeString(Base64Url.encode(folder)));
            json.writeEndArray();
        }
    }

    /** Writes {@code value}, or {@code value64} if it is not UTF-8. */
    public static void value(JsonGenerator json, Bytes value) {
        if (value.size() > MAX_COPIED_BYTES) {
            largeValue(json, value.array());
            return;
        }
        Optional<String> text = PercentDecoding.utf8(value.array());
        if (text.isPresent()) {
            json.writeStringProperty("value", text.get());
        } else {
            json.writeStringProperty("value64", Base64.getEncoder().encodeToString(value.array()));
        }
    }

    private static void largeValue(JsonGenerator json, byte[] value) {
        if (isAscii(value)) {
            json.writeName("value");
            // Needs no decoding, but would not escape other characters.
            json.writeUTF8String(value, 0, value.length);
        } else if (UnsafeByteOperations.unsafeWrap(value).isValidUtf8()) {
            json.writeName("value");
            json.writeString(new InputStreamReader(new ByteArrayInputStream(value), StandardCharsets.UTF_8), -1);
        } else {
            json.writeName("value64");
            json.writeBinary(Base64Variants.MIME_NO_LINEFEEDS, value, 0, value.length);
        }
    }

    private static boolean isAscii(byte[] text) {
        for (byte one : text) {
            if (one < 0) {
                return false;
            }
        }
        return true;
    }

    /** Formats a lease ID for the API. */
    public static String lease(long lease) {
        return Long.toHexString(lease);
    }

    /** Writes {@code key}, or {@code key64} if it is not UTF-8. */
    public static void key(JsonGenerator json, Bytes key) {
        textOrBytes(json, "key", key);
    }

    /** Writes the bytes as text. If they are not UTF-8, writes base64url and appends {@code 64} to the name. */
    public static void textOrBytes(JsonGenerator json, String name, Bytes bytes) {
        Optional<String> text = PercentDecoding.utf8(bytes.array());
        if (text.isPresent()) {
            json.writeStringProperty(name, text.get());
        } else {
            json.writeStringProperty(name + "64", Base64Url.encode(bytes));
        }
    }
}
