package io.canvass.kv.http.json;

import io.canvass.kv.store.model.FolderKeys;
import io.canvass.kv.store.model.RangeQuery;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.raft.core.Bytes;
import tools.jackson.core.JsonGenerator;

/** Response formats with one JSON object per line. The last line marks the response as complete. */
public final class NdjsonFormats {
    public static final String MEDIA_TYPE = "application/x-ndjson";

    private NdjsonFormats() {}

    /** One response format. The first and last line include their newline, and may be empty. */
    public interface Lines {
        byte[] first(long revision);

        default boolean includes(StoredValue entry) {
            return true;
        }

        /** Writes the members of an entry's line. */
        void item(JsonGenerator json, StoredValue entry);

        byte[] last(long revision, long count);
    }

    /** The format of {@code GET /v1/kv}. */
    public record Range(RangeQuery.Content content) implements Lines {
        @Override
        public byte[] first(long revision) {
            return new byte[0];
        }

        @Override
        public void item(JsonGenerator json, StoredValue entry) {
            KvJson.item(json, entry, content);
        }

        @Override
        public byte[] last(long revision, long count) {
            return KvJson.object(json -> {
                json.writeNumberProperty("revision", revision);
                json.writeNumberProperty("count", count);
            });
        }
    }

    /** The format of {@code GET /v1/export}, which imports accept. It leaves out a push's copies of old secrets. */
    public record Export(Bytes prefix) implements Lines {
        static final int FORMAT = 1;

        @Override
        public byte[] first(long revision) {
            return KvJson.object(json -> {
                json.writeNumberProperty("export", FORMAT);
                json.writeNumberProperty("revision", revision);
                KvJson.textOrBytes(json, "prefix", prefix);
            });
        }

        @Override
        public boolean includes(StoredValue entry) {
            return FolderKeys.kindOf(entry.key()).isEmpty();
        }

        @Override
        public void item(JsonGenerator json, StoredValue entry) {
            KvJson.entry(json, entry);
        }

        @Override
        public byte[] last(long revision, long count) {
            return KvJson.object(json -> {
                json.writeBooleanProperty("end", true);
                json.writeNumberProperty("count", count);
            });
        }
    }
}
