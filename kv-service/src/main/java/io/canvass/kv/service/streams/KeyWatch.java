package io.canvass.kv.service.streams;

import java.util.OptionalLong;
import java.util.Set;

import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.watch.Watch;
import io.canvass.kv.watch.WatchFilter;
import io.canvass.raft.core.Bytes;

/**
 * A request for a stream of keys.
 *
 * @param from the first revision; empty to start now
 * @param initial whether to send the existing keys first; if so, {@code from} is empty
 */
public record KeyWatch(
        WatchFilter filter, OptionalLong from, boolean initial, KvQueries.Previous previous, Set<Watch.Kind> kinds,
        StreamOptions options) {

    /** The watched keys as a range. */
    KeySpan span() {
        return switch (filter) {
            case WatchFilter.Key(Bytes key) -> KeySpan.only(key);
            case WatchFilter.Prefix(Bytes prefix) -> KeySpan.prefix(prefix);
            case WatchFilter.Span(KeySpan span) -> span;
            case WatchFilter.Queue _ -> throw new IllegalArgumentException("A lock queue has no key range");
        };
    }
}
