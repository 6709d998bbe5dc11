package io.canvass.kv.store;

import java.util.Optional;

import io.canvass.kv.store.model.StoredValue;
import io.canvass.raft.core.Bytes;

/** Reads this node's applied state. Thread-safe; never waits for replication. */
public interface KvReader {
    /** Returns the key's current value and the revision at which it was read. */
    Lookup get(Bytes key);

    /** The size of the key's value, or 0 if there is none. Use it only for estimates, because it may be ahead of {@link #get}. */
    default int valueBytes(Bytes key) {
        return get(key).value().map(found -> found.value().size()).orElse(0);
    }

    /** Like {@link #get}, but never blocks or fails. If the result is empty, call {@code get}. */
    default Optional<Lookup> getCached(Bytes key) {
        return Optional.empty();
    }

    /** The revision of the last applied write that changed anything; 0 for an empty store. */
    long revision();

    /**
     * The revision below which history is compacted, or 0. It never decreases and never exceeds {@link #revision}. To
     * get a consistent pair, call this method first.
     */
    long compactRevision();

    record Lookup(long revision, Optional<StoredValue> value) {}
}
