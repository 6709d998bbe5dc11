package io.canvass.kv.etcd.watch;

import java.util.IdentityHashMap;
import java.util.Optional;

import com.google.protobuf.UnsafeByteOperations;
import io.canvass.kv.node.support.etcd.EtcdKeys;
import io.canvass.kv.node.watch.Delivery;
import io.canvass.kv.store.KvQueries.Change;
import io.canvass.kv.store.KvQueries.Previous;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.proto.etcd.Event;
import io.canvass.proto.etcd.KeyValue;

/** Converts each change once for all watchers that get it in one step. Keys and values are not copied. Not thread-safe. */
final class Events {
    private final IdentityHashMap<Change, Event> plain = new IdentityHashMap<>(1);
    private final IdentityHashMap<Change, Event> withPrevious = new IdentityHashMap<>(1);

    Event of(Delivery.Event event, Previous previous) {
        return (previous == Previous.WITH ? withPrevious : plain).computeIfAbsent(event.change(), _ -> convert(event, previous));
    }

    static Event convert(Delivery.Event event, Previous previous) {
        Event.Builder converted = Event.newBuilder();
        Optional<StoredValue> before = switch (event.change()) {
            case Change.Put put -> {
                converted.setKv(EtcdKeys.entry(put.entry()));
                yield put.previous();
            }
            case Change.Delete delete -> {
                converted.setType(Event.EventType.DELETE).setKv(KeyValue.newBuilder()
                        .setKey(UnsafeByteOperations.unsafeWrap(delete.key().array()))
                        .setModRevision(event.revision()));
                yield delete.previous();
            }
            case Change.Lock _ -> throw new IllegalArgumentException("A watcher of keys got the change of a lock");
        };
        if (previous == Previous.WITH) {
            before.map(EtcdKeys::entry).ifPresent(converted::setPrevKv);
        }
        return converted.build();
    }
}
