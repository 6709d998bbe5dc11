package io.canvass.kv.store;

import java.util.Objects;
import java.util.function.BooleanSupplier;

import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.KeyState;
import io.canvass.kv.store.model.RangeQuery.Order;
import io.canvass.kv.store.model.RequiredPermission;
import io.canvass.kv.store.model.StoredValue;
import org.jspecify.annotations.Nullable;

/**
 * Visits the keys of a span in a {@link PinnedView}, a slice at a time. The visitor reads the current key from this object, and
 * returns false to end the slice after it. Not thread-safe.
 */
final class SlicedWalk {
    /** With these limits, a slice takes about ten milliseconds. */
    private static final long SLICE_BYTES = 8 << 20;
    private static final int SLICE_KEYS = 10_000;
    /** Looking up a value costs as much as several steps. */
    private static final int LOOKUP_BYTES = 4096;

    private final PinnedView view;
    private final long revision;
    private final Order order;
    private final RequiredPermission need;
    private KeySpan rest;
    private boolean done;
    private long visited;
    private long sliceBytes;
    private @Nullable KeyWalk walk;

    /** @param revision a revision that the view can read */
    SlicedWalk(PinnedView view, KeySpan span, long revision, Order order, RequiredPermission need) {
        this.view = view;
        this.rest = span;
        this.revision = revision;
        this.order = order;
        this.need = need;
    }

    /** Whether every key has been visited. */
    boolean isDone() {
        return done;
    }

    long visited() {
        return visited;
    }

    /** Visits one slice, as one of the node's few concurrent scans. */
    void scan(BooleanSupplier visitor) {
        view.guard().giveWay();
        done = rest.isOnly() ? slice(visitor) : view.guard().scan(() -> slice(visitor));
    }

    /** Visits one slice without waiting for other scans, for a response that has begun and can no longer be refused. */
    void read(BooleanSupplier visitor) {
        view.guard().giveWay();
        done = slice(visitor);
    }

    /** @return whether the slice reached the end */
    private boolean slice(BooleanSupplier visitor) {
        return view.read(need, (database, state) -> {
            try (KeyWalk keys = KeyWalk.open(database, state, rest, revision, order)) {
                walk = keys;
                return visit(keys, visitor);
            } finally {
                walk = null;
            }
        });
    }

    private boolean visit(KeyWalk keys, BooleanSupplier visitor) {
        keys.start(rest);
        sliceBytes = 0;
        for (int count = 1; keys.isValid(); count++) {
            byte[] key = keys.key();
            sliceBytes += key.length;
            boolean goesOn = visitor.getAsBoolean() && count < SLICE_KEYS && sliceBytes < SLICE_BYTES;
            visited++;
            keys.next();
            if (!goesOn) {
                rest = order == Order.ASCENDING ? rest.startingAt(KeySpan.after(key)) : rest.endingBefore(key);
                break;
            }
        }
        return !keys.isValid();
    }

    byte[] key() {
        return current().key();
    }

    KeyState state() {
        return current().state();
    }

    StoredValue withoutValue() {
        return current().withoutValue();
    }

    int valueBytes() {
        int bytes = current().valueBytes();
        sliceBytes += Math.max(bytes, LOOKUP_BYTES);
        return bytes;
    }

    StoredValue entry() {
        StoredValue entry = current().entry();
        sliceBytes += Math.max(entry.value().size(), LOOKUP_BYTES);
        return entry;
    }

    private KeyWalk current() {
        return Objects.requireNonNull(walk, "Only a visitor may read the current key");
    }
}
