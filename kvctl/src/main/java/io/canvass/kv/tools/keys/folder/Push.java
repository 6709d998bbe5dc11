package io.canvass.kv.tools.keys.folder;

import java.time.Duration;
import java.util.Optional;

import io.canvass.client.Entry;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The record of one push. The console reads the same JSON.
 *
 * @param entry the record's own key, which the push wrote together with the files unless the JSON has a revision
 */
record Push(Entry entry, JsonNode json) {
    /** The hash of the {@link KeptFiles} list of the files before the push. Absent after {@code --keep 0s}. */
    static final String BEFORE = "before";
    static final String AFTER = "after";

    /** Empty for a value of another format. */
    static Optional<Push> of(Entry entry) {
        try {
            return Optional.of(new Push(entry, JsonMapper.shared().readTree(entry.value())))
                    .filter(push -> push.json.path("format").asInt(0) == 2);
        } catch (JacksonException _) {
            return Optional.empty();
        }
    }

    long revision() {
        return json.path("revision").asLong(entry.createRevision());
    }

    /** Whether {@link OldCopies} made this record. It then lists only the replaced files. */
    boolean isPartial() {
        return json.path("partial").asBoolean(false);
    }

    String text(String field) {
        return json.path(field).asString("");
    }

    /** For how long the copies of the push stay. */
    Duration keep() {
        return Duration.ofMillis(Math.max(0, json.path("keepMillis").asLong(Pushes.USUAL_KEEP.toMillis())));
    }

    JsonNode commit() {
        return json.path("commit");
    }

    /** Empty if the push had no commit. */
    String shortCommit() {
        String id = commit().path("id").asString("");
        return id.substring(0, Math.min(id.length(), 12))
                + (commit().path("modified").asBoolean(false) ? " (modified)" : "");
    }
}
