package io.canvass.kv.http.keys;

import java.util.List;
import java.util.stream.Stream;

import io.canvass.kv.http.calls.WriteRefusals;
import io.canvass.kv.http.json.JsonReader;
import io.canvass.kv.http.json.KvJson;
import io.canvass.kv.http.problem.Excerpt;
import io.canvass.kv.store.model.RangeQuery;
import io.canvass.proto.kv.v1.KeyValue;
import io.canvass.proto.kv.v1.Range;
import io.canvass.proto.kv.v1.Ranged;
import tools.jackson.core.JsonGenerator;

/** Parses a transaction's {@code range} operation, and writes its result in the form of a page. */
final class RangeJson {
    private static final List<String> MEMBERS =
            Stream.concat(OperationJson.RANGE.stream(), Stream.of("limit", "sortBy", "reverse", "keysOnly", "countOnly")).toList();

    private RangeJson() {}

    static Range read(JsonReader json, OperationJson.Slots bounds) {
        Range.Builder range = Range.newBuilder();
        json.object(MEMBERS, name -> {
            switch (name) {
                case "limit" -> range.setLimit(json.number(1, Long.MAX_VALUE));
                case "sortBy" -> range.setOrder(order(json));
                case "reverse" -> range.setDescending(json.flag());
                case "keysOnly" -> content(json, range, Range.Content.KEYS);
                case "countOnly" -> content(json, range, Range.Content.COUNT);
                default -> bounds.read(name);
            }
        });
        if (range.getContent() == Range.Content.COUNT && range.getLimit() != 0) {
            throw json.invalid("has a limit, but countOnly counts the whole range");
        }
        return range.setRange(bounds.rangeToRead()).build();
    }

    private static void content(JsonReader json, Range.Builder range, Range.Content content) {
        if (json.flag()) {
            if (range.getContent() != Range.Content.ENTRIES) {
                throw json.invalid("is not allowed, because keysOnly and countOnly cannot both be true");
            }
            range.setContent(content);
        }
    }

    private static Range.Order order(JsonReader json) {
        String field = json.text();
        return switch (field) {
            case "key" -> Range.Order.KEY;
            case "revision" -> Range.Order.MOD_REVISION;
            case "createRevision" -> Range.Order.CREATE_REVISION;
            case "version" -> Range.Order.VERSION;
            case "value" -> Range.Order.VALUE;
            default -> throw json.invalid(
                    "is '" + Excerpt.of(field) + "'. It must be key, revision, createRevision, version or value");
        };
    }

    /** Writes the members of the result. */
    static void write(JsonGenerator json, Range range, Ranged result) {
        if (range.getContent() == Range.Content.COUNT) {
            json.writeNumberProperty("count", result.getCount());
            return;
        }
        items(json, "items", result.getEntriesList(),
                range.getContent() == Range.Content.KEYS ? RangeQuery.Content.KEYS : RangeQuery.Content.ENTRIES);
        json.writeNumberProperty("count", result.getEntriesCount());
        json.writeBooleanProperty("more", result.getMore());
    }

    static void items(JsonGenerator json, String name, List<KeyValue> entries, RangeQuery.Content content) {
        json.writeArrayPropertyStart(name);
        for (KeyValue entry : entries) {
            json.writeStartObject();
            KvJson.item(json, WriteRefusals.stored(entry), content);
            json.writeEndObject();
        }
        json.writeEndArray();
    }
}
