package io.canvass.kv.store;

import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.function.Predicate;

/** Reads a range at an earlier revision while entries are applied. That revision may still be in the {@link ApplyBatch}. */
final class PastKeys {
    private PastKeys() {}

    /** Visits the entries in ascending order, until the visitor returns false. The revision must not be compacted. */
    static void visit(ApplyBatch batch, KeySpan span, long revision, Predicate<StoredValue> visitor) {
        if (span.isEmpty()) {
            return;
        }
        NavigableMap<byte[], ApplyBatch.PendingKey> pending = batch.pendingAt(span, revision);
        Database database = batch.database();
        try (KeyWalk stored = new KeyWalk.Past(database, database.latest(), span, revision)) {
            stored.first(span.start().array());
            boolean goOn = true;
            while (goOn && (stored.isValid() || !pending.isEmpty())) {
                int order = pending.isEmpty() ? 1 : stored.isValid() ? Arrays.compareUnsigned(pending.firstKey(), stored.key()) : -1;
                if (order > 0) {
                    goOn = visitor.test(stored.entry());
                } else {
                    Map.Entry<byte[], ApplyBatch.PendingKey> first = pending.pollFirstEntry();
                    ApplyBatch.PendingKey version = first.getValue();
                    goOn = !version.exists() || visitor.test(version.state().entry(first.getKey(), version.value()));
                }
                if (order >= 0) {
                    stored.next();
                }
            }
        }
    }
}
