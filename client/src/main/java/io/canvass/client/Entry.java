package io.canvass.client;

import java.net.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;

/** A key with its value, as it was at one revision of the store. */
public final class Entry {
    private final byte[] key;
    private final byte[] value;
    private final long size;
    private final long revision;
    private final long createRevision;
    private final long version;
    private final Optional<String> lease;

    private Entry(byte[] key, byte[] value, long size, long revision, long createRevision, long version, Optional<String> lease) {
        this.key = key;
        this.value = value;
        this.size = size;
        this.revision = revision;
        this.createRevision = createRevision;
        this.version = version;
        this.lease = lease;
    }

    /** @param revision the revision to use if the JSON has none, as in a watch event */
    static Entry of(JsonObject json, long revision) {
        byte[] value = bytes(json, "value", Base64.getDecoder());
        return new Entry(
                bytes(json, "key", Base64.getUrlDecoder()),
                value,
                json.optionalNumber("size").orElse((long) value.length),
                json.number("revision") == 0 ? revision : json.number("revision"),
                json.number("createRevision"),
                json.number("version"),
                json.string("lease"));
    }

    static Entry of(byte[] key, HttpHeaders headers, byte[] value) {
        return new Entry(
                key,
                value,
                value.length,
                headers.firstValueAsLong("Kv-Revision").orElseThrow(() -> new CanvassException(
                        "client-error", "The response is not from Canvass." + Hints.NODES, CanvassException.Outcome.NOT_APPLIED, null)),
                headers.firstValueAsLong("Kv-Create-Revision").orElse(0),
                headers.firstValueAsLong("Kv-Version").orElse(0),
                headers.firstValue("Kv-Lease"));
    }

    /** Binary keys and values are Base64-encoded, in a field whose name ends in 64. */
    static byte[] bytes(JsonObject json, String name, Base64.Decoder decoder) {
        return json.string(name)
                .map(text -> text.getBytes(StandardCharsets.UTF_8))
                .orElseGet(() -> decoder.decode(json.string(name + "64").orElse("")));
    }

    /** The key as UTF-8 text. Invalid bytes are replaced, so use {@link #keyBytes} for binary keys. */
    public String key() {
        return new String(key, StandardCharsets.UTF_8);
    }

    public byte[] keyBytes() {
        return key.clone();
    }

    /** A copy of the value. Empty if the request was for keys only. */
    public byte[] value() {
        return value.clone();
    }

    /** The length of the value in bytes. After {@link ReadOption#keysOnly} it is 0, unless the read also had {@link ReadOption#sizes}. */
    public long size() {
        return size;
    }

    /** The value as UTF-8. */
    public String text() {
        return new String(value, StandardCharsets.UTF_8);
    }

    /** The revision of the last write. Use it with {@link WriteOption#ifRevision}. */
    public long revision() {
        return revision;
    }

    /** The revision that created the key. */
    public long createRevision() {
        return createRevision;
    }

    /** The number of writes since the key was created, starting at 1. */
    public long version() {
        return version;
    }

    /** The ID of the lease that the key is attached to. */
    public Optional<String> lease() {
        return lease;
    }

    @Override
    public String toString() {
        return key() + " (revision " + revision + ", " + size + " bytes)";
    }
}
