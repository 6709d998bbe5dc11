package io.canvass.kv.etcd.differential;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

import com.google.protobuf.ByteString;
import io.canvass.proto.etcd.Event;
import io.canvass.proto.etcd.KeyValue;
import io.canvass.proto.etcd.WatchCreateRequest;
import io.canvass.proto.etcd.WatchGrpc;
import io.canvass.proto.etcd.WatchRequest;
import tools.jackson.databind.JsonNode;

/**
 * Every change of the real etcd, from a watch of all keys. It lets the test choose calls that fit the state, and says how many
 * events to wait for. It never supplies an expected answer.
 */
final class History {
    private final Side.Replies watch;
    private final long first;
    private final List<List<Event>> revisions = new ArrayList<>();
    private final NavigableMap<ByteString, KeyValue> entries = new TreeMap<>(Keys.ORDER);
    private long compacted;

    /** @param revision etcd deleted its last key, the zero byte, at this revision, and is compacted to it */
    History(Side etcd, long revision) {
        first = revision;
        compacted = revision;
        revisions.add(List.of(Event.newBuilder()
                .setType(Event.EventType.DELETE)
                .setKv(KeyValue.newBuilder().setKey(Keys.ZERO).setModRevision(revision))
                .build()));
        watch = etcd.start(Call.grpc(WatchGrpc.getWatchMethod(), WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(Keys.ZERO).setRangeEnd(Keys.ZERO))
                .build()));
        watch.next().required("created");
    }

    long revision() {
        return first + revisions.size() - 1;
    }

    long compacted() {
        return compacted;
    }

    void compactedTo(long revision) {
        compacted = revision;
    }

    NavigableMap<ByteString, KeyValue> entries() {
        return entries;
    }

    List<Event> at(long revision) {
        return revision < first || revision > revision() ? List.of() : revisions.get((int) (revision - first));
    }

    /** What a put made of the key at that revision. */
    Optional<KeyValue> written(ByteString key, long revision) {
        return at(revision).stream()
                .filter(event -> event.getType() == Event.EventType.PUT && event.getKv().getKey().equals(key))
                .map(Event::getKv)
                .findFirst();
    }

    void await(long revision) {
        while (revision() < revision) {
            watch.next().required("events").forEach(this::add);
        }
    }

    private void add(JsonNode event) {
        JsonNode kv = event.required("kv");
        KeyValue entry = KeyValue.newBuilder()
                .setKey(Json.bytes(kv.path("key")))
                .setValue(Json.bytes(kv.path("value")))
                .setCreateRevision(Json.number(kv.path("create_revision")))
                .setModRevision(Json.number(kv.path("mod_revision")))
                .setVersion(Json.number(kv.path("version")))
                .setLease(Json.number(kv.path("lease")))
                .build();
        if (entry.getModRevision() > revision()) {
            revisions.add(new ArrayList<>(1));
        }
        Event.EventType type = Event.EventType.valueOf(event.path("type").asString("PUT"));
        revisions.getLast().add(Event.newBuilder().setType(type).setKv(entry).build());
        if (type == Event.EventType.PUT) {
            entries.put(entry.getKey(), entry);
        } else {
            entries.remove(entry.getKey());
        }
    }
}
