package io.canvass.kv.tools.keys.undo;

import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.Optional;

import io.canvass.kv.store.model.StoredValue;
import io.canvass.raft.core.Bytes;

/** Walks through entries in the order of their keys. */
final class Entries {
    static final Comparator<Bytes> ORDER = Comparator.comparing(Bytes::array, Arrays::compareUnsigned);

    private final Iterator<StoredValue> rest;
    private Optional<StoredValue> head = Optional.empty();

    Entries(Iterator<StoredValue> ascending) {
        rest = ascending;
        advance();
    }

    Optional<Bytes> nextKey() {
        return head.map(StoredValue::key);
    }

    /** Moves past the key, and returns its entry. */
    Optional<StoredValue> take(Bytes key) {
        Optional<StoredValue> found = Optional.empty();
        while (head.isPresent() && ORDER.compare(head.get().key(), key) <= 0) {
            found = head.filter(entry -> entry.key().equals(key));
            advance();
        }
        return found;
    }

    private void advance() {
        head = rest.hasNext() ? Optional.of(rest.next()) : Optional.empty();
    }
}
