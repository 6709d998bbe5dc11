package io.canvass.kv.http.watch;

import java.io.IOException;
import java.util.OptionalLong;

import io.canvass.kv.http.json.KvJson;
import io.canvass.kv.node.service.streams.StreamEvents;
import io.canvass.kv.store.KvQueries.Change;
import io.canvass.kv.store.KvQueries.Previous;
import io.canvass.kv.store.KvQueries.RevisionChanges;
import io.canvass.kv.store.model.StoredValue;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import tools.jackson.core.JsonGenerator;

/** Writes the events of a stream of keys. A {@code change} event contains one revision's changes to the watched keys. */
final class KeyEvents extends EventWriter implements StreamEvents.OfKeys {
    private final Previous previous;

    KeyEvents(HttpServletRequest request, HttpServletResponse response, Previous previous) {
        super(request, response);
        this.previous = previous;
    }

    @Override
    public void item(StoredValue entry) throws IOException {
        event("item", OptionalLong.empty(), json -> KvJson.entry(json, entry));
    }

    @Override
    public void synced(long revision) throws IOException {
        event("synced", OptionalLong.of(revision), json -> json.writeNumberProperty("revision", revision));
    }

    @Override
    public void compacted(long compactRevision) throws IOException {
        event("compacted", OptionalLong.empty(), json -> json.writeNumberProperty("compactRevision", compactRevision));
    }

    /** A partial revision has {@code "more":true} and no ID, so a client that resumes there gets the whole revision again. */
    @Override
    public void change(RevisionChanges revision) throws IOException {
        OptionalLong id = revision.complete() ? OptionalLong.of(revision.revision()) : OptionalLong.empty();
        event("change", id, json -> {
            json.writeNumberProperty("revision", revision.revision());
            KvJson.authorship(json, revision.changes().getLast().authorship());
            json.writeArrayPropertyStart("changes");
            revision.changes().forEach(change -> write(json, change));
            json.writeEndArray();
            if (!revision.complete()) {
                json.writeBooleanProperty("more", true);
            }
        });
    }

    private void write(JsonGenerator json, Change change) {
        json.writeStartObject();
        switch (change) {
            case Change.Put put -> {
                StoredValue entry = put.entry();
                json.writeStringProperty("type", "put");
                KvJson.key(json, entry.key());
                KvJson.value(json, entry.value());
                json.writeNumberProperty("createRevision", entry.createRevision());
                json.writeNumberProperty("version", entry.version());
                if (entry.lease() != 0) {
                    json.writeStringProperty("lease", KvJson.lease(entry.lease()));
                }
                if (previous == Previous.WITH) {
                    KvJson.previous(json, put.previous());
                }
            }
            case Change.Delete delete -> {
                json.writeStringProperty("type", "delete");
                KvJson.key(json, delete.key());
                if (previous == Previous.WITH) {
                    KvJson.previous(json, delete.previous());
                }
            }
            case Change.Lock lock -> throw new IllegalArgumentException("Unexpected lock change in a key watch: " + lock.name());
        }
        json.writeEndObject();
    }
}
