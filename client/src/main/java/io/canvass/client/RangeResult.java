package io.canvass.client;

import java.util.List;

/**
 * What one operation of a {@link Transaction} found in a range.
 *
 * @param entries the entries that were read or deleted; empty for a count
 * @param count the number of entries, or the result of a count
 * @param more whether a limit left out entries
 */
public record RangeResult(List<Entry> entries, long count, boolean more) {
    static RangeResult ofRead(JsonObject json, long revision) {
        return new RangeResult(entries(json, "items", revision), json.number("count"), json.isTrue("more"));
    }

    static RangeResult ofDelete(JsonObject json, long revision) {
        return new RangeResult(entries(json, "prevItems", revision), json.number("deleted"), false);
    }

    private static List<Entry> entries(JsonObject json, String name, long revision) {
        return json.objects(name).stream().map(item -> Entry.of(item, revision)).toList();
    }
}
