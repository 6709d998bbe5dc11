package io.canvass.client;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Any number of independent operations that are sent together, which is much quicker than one call for each. Unlike a
 * {@link Transaction}, a batch is not atomic. Its writes are applied in order, each at most once. Not thread-safe.
 */
public final class Batch {
    private final CanvassClient client;
    private final List<byte[]> lines = new ArrayList<>();
    private final List<WriteOption> allOptions = new ArrayList<>();

    /**
     * The result of one operation.
     *
     * @param read what a {@code get} found
     * @param written the result of a {@code put}
     * @param deleted the number of keys that a deletion removed
     * @param failure why the store rejected the operation, such as a {@link PreconditionFailedException}
     */
    public record Result(Optional<Entry> read, Optional<Written> written, long deleted, Optional<CanvassException> failure) {}

    Batch(CanvassClient client) {
        this.client = client;
    }

    public Batch put(String key, byte[] value, WriteOption... options) {
        Map<String, Object> put = named(key, options);
        put.put("value64", Base64.getEncoder().encodeToString(value));
        return add("put", put);
    }

    /** Writes a text value as UTF-8. */
    public Batch put(String key, String value, WriteOption... options) {
        return put(key, value.getBytes(StandardCharsets.UTF_8), options);
    }

    public Batch delete(String key, WriteOption... options) {
        return add("delete", named(key, options));
    }

    /** Deletes up to 10,000 keys in one revision. */
    public Batch delete(KeyRange range) {
        return add("delete", range.members());
    }

    /** Reads a key. The read sees the earlier writes of this batch. */
    public Batch get(String key) {
        return add("get", named(key));
    }

    /**
     * Returns one result for each operation, in order. A rejected operation does not affect the others.
     * The client's timeout applies to each 64 KiB of operations.
     *
     * @throws CanvassException if the batch could not be finished. With the outcome {@code UNKNOWN}, some writes may have been applied
     */
    public List<Result> run() {
        return Results.await(() -> client.async().run(this));
    }

    List<byte[]> lines() {
        return List.copyOf(lines);
    }

    List<WriteOption> options() {
        return List.copyOf(allOptions);
    }

    private Map<String, Object> named(String key, WriteOption... options) {
        Map<String, Object> json = new LinkedHashMap<>();
        Transaction.putKey(json, key);
        for (WriteOption option : options) {
            option.applyTo(json);
            allOptions.add(option);
        }
        return json;
    }

    private Batch add(String kind, Map<String, Object> operation) {
        lines.add((Json.write(Map.of(kind, operation)) + "\n").getBytes(StandardCharsets.UTF_8));
        return this;
    }
}
