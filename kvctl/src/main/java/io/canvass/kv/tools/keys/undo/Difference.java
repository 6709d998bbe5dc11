package io.canvass.kv.tools.keys.undo;

import java.util.Optional;
import java.util.stream.Stream;

import io.canvass.kv.store.model.ShedLockKeys;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.kv.tools.keys.undo.Change.Action;
import io.canvass.raft.core.Bytes;

/** The earlier and the current state of one key. */
record Difference(Bytes key, Optional<StoredValue> earlier, Optional<StoredValue> current) {
    /** The next key that differs; empty at the end. */
    static Optional<Difference> next(Entries earlier, Entries current) {
        while (true) {
            Optional<Difference> next = Stream.concat(earlier.nextKey().stream(), current.nextKey().stream())
                    .min(Entries.ORDER)
                    .map(key -> new Difference(key, earlier.take(key), current.take(key)));
            if (next.isEmpty() || next.get().differs()) {
                return next;
            }
        }
    }

    private boolean differs() {
        return !earlier.map(StoredValue::value).equals(current.map(StoredValue::value)) || isLeased(earlier) != isLeased(current);
    }

    /** Writing a key that had a lease would make it permanent, and changing one that has a lease could break a held lock. */
    Action action() {
        if (isLeased(earlier) || isLeased(current)) {
            return Action.LEASED;
        }
        if (Stream.concat(earlier.stream(), current.stream())
                .anyMatch(entry -> ShedLockKeys.isLock(key.array(), entry.value().array()))) {
            return Action.SHEDLOCK;
        }
        if (earlier.isEmpty()) {
            return Action.DELETE;
        }
        return current.isEmpty() ? Action.CREATE : Action.UPDATE;
    }

    /** Whether the key was written or deleted since it had this state. */
    boolean changedSince(Optional<StoredValue> state) {
        return revision(state) != revision(current);
    }

    Change change() {
        return new Change(action(), key, earlier.map(StoredValue::value).orElse(Bytes.EMPTY), revision(current));
    }

    private static long revision(Optional<StoredValue> entry) {
        return entry.map(StoredValue::modRevision).orElse(0L);
    }

    private static boolean isLeased(Optional<StoredValue> entry) {
        return entry.isPresent() && entry.get().lease() != 0;
    }
}
