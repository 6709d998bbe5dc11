package io.canvass.kv.store;

import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.function.Predicate;

import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.raft.core.Bytes;

/** Reads a range at an earlier revision while entries are applied. That revision may still be in the {@link ApplyBatch}. */
final class PastKeys {
    private PastKeys() {}

    /**
     * Visits the span's keys in ascending order, until the visitor returns false. A key that did not exist at the revision is
     * visited as empty, so that its cost can be counted. One whose whole history is compacted is not, because replicas delete
     * those rows at different times.
     *
     * @param revision must not be compacted
     */
    static void visit(ApplyBatch batch, KeySpan span, long revision, Predicate<Optional<StoredValue>> visitor) {
        NavigableMap<byte[], ApplyBatch.PendingKey> pending = batch.pendingIn(span);
        Database database = batch.database();
        try (Cursor rows = database.cursor(database.versions(), database.latest(), KeyLayout.versionsOf(span))) {
            rows.first();
            Map.Entry<byte[], ApplyBatch.PendingKey> next = pending.firstEntry();
            while (rows.isValid() || next != null) {
                byte[] stored = rows.isValid() ? KeyLayout.keyOf(rows.key()) : new byte[0];
                int order = next == null ? 1 : rows.isValid() ? Arrays.compareUnsigned(next.getKey(), stored) : -1;
                long newest = order >= 0 ? KeyLayout.revisionOf(rows.key()) : 0;
                Optional<StoredValue> entry = order >= 0 ? takeVersion(rows, stored, revision) : Optional.empty();
                if (next != null && order <= 0) {
                    newest = next.getValue().revision();
                    entry = pendingVersion(next.getKey(), next.getValue(), revision, entry);
                    next = pending.higherEntry(next.getKey());
                }
                if ((entry.isPresent() || newest > batch.compactRevision()) && !visitor.test(entry)) {
                    return;
                }
            }
        }
    }

    /** Moves the cursor from the key's newest row to the next key. */
    private static Optional<StoredValue> takeVersion(Cursor rows, byte[] key, long revision) {
        byte[] wanted = KeyLayout.versionKey(key, revision);
        if (KeyLayout.revisionOf(rows.key()) > revision) {
            rows.seek(wanted);
        }
        if (!rows.isValid() || !KeyLayout.sameKey(rows.key(), wanted)) {
            return Optional.empty();
        }
        Optional<StoredValue> entry = KeyLayout.stored(Bytes.wrap(key), KeyLayout.revisionOf(rows.key()), rows.value());
        rows.seek(KeyLayout.versionsEnd(key));
        return entry;
    }

    private static Optional<StoredValue> pendingVersion(
            byte[] key, ApplyBatch.PendingKey newest, long revision, Optional<StoredValue> stored) {
        ApplyBatch.PendingKey version = newest;
        while (version != null && version.revision() > revision) {
            version = version.earlier();
        }
        if (version == null) {
            return stored;
        }
        return version.exists() ? Optional.of(version.state().entry(key, version.value())) : Optional.empty();
    }
}
