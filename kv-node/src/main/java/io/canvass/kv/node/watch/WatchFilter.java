package io.canvass.kv.node.watch;

import java.util.Arrays;
import java.util.Optional;

import io.canvass.kv.store.KvQueries.Change;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.proto.kv.v1.LockSpace;
import io.canvass.raft.core.Bytes;

/** The keys or lock that a subscriber watches. */
public sealed interface WatchFilter {
    /** One key. */
    record Key(Bytes key) implements WatchFilter {}

    /** All keys with a prefix. The empty prefix matches every key. */
    record Prefix(Bytes prefix) implements WatchFilter {}

    /** An arbitrary range of keys. */
    record Span(KeySpan span) implements WatchFilter {}

    /** The queue of one lock or election. */
    record Queue(LockSpace space, Bytes name) implements WatchFilter {}

    /** The filter for a range that is the cheapest to match. */
    static WatchFilter of(KeySpan span) {
        if (span.isOnly()) {
            return new Key(span.start());
        }
        return span.end().equals(KeySpan.prefix(span.start()).end()) ? new Prefix(span.start()) : new Span(span);
    }

    /** Empty for a queue. */
    default Optional<KeySpan> keys() {
        return switch (this) {
            case Key(Bytes key) -> Optional.of(KeySpan.only(key));
            case Prefix(Bytes prefix) -> Optional.of(KeySpan.prefix(prefix));
            case Span(KeySpan span) -> Optional.of(span);
            case Queue _ -> Optional.empty();
        };
    }

    /** Whether the change matches this filter. */
    default boolean includes(Change change) {
        return switch (change) {
            case Change.Put put -> includes(put.entry().key());
            case Change.Delete delete -> includes(delete.key());
            case Change.Lock lock -> equals(new Queue(lock.space(), lock.name()));
        };
    }

    default boolean includes(Bytes key) {
        return switch (this) {
            case Key one -> one.key.equals(key);
            case Prefix(Bytes prefix) -> key.size() >= prefix.size()
                    && Arrays.equals(key.array(), 0, prefix.size(), prefix.array(), 0, prefix.size());
            case Span(KeySpan span) -> span.contains(key);
            case Queue queue -> false;
        };
    }
}
