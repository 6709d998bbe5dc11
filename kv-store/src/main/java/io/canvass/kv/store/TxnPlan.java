package io.canvass.kv.store;

import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

import com.google.protobuf.ByteString;
import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.kv.store.model.CommandRefusals;
import io.canvass.kv.store.model.Comparisons;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.KeyState;
import io.canvass.kv.store.model.RangeSelection;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.kv.store.model.Validity;
import io.canvass.proto.kv.v1.Compare;
import io.canvass.proto.kv.v1.Delete;
import io.canvass.proto.kv.v1.KeyRange;
import io.canvass.proto.kv.v1.Operation;
import io.canvass.proto.kv.v1.Put;
import io.canvass.proto.kv.v1.Range;
import io.canvass.proto.kv.v1.Ranged;
import io.canvass.proto.kv.v1.Refused;

/**
 * Chooses a transaction's operations, and checks them all before any is applied, so that a refused transaction changes
 * nothing. Not thread-safe.
 */
final class TxnPlan {
    /**
     * What an operation will touch.
     *
     * @param keys the keys to delete, or those to add to {@code ranged} as they are when the operation runs
     * @param before the state of a put's key, which no other operation writes
     */
    record Step(List<byte[]> keys, Ranged ranged, KeyState before) {
        static final Step NONE = new Step(List.of(), Ranged.getDefaultInstance());

        Step(List<byte[]> keys, Ranged ranged) {
            this(keys, ranged, KeyState.ABSENT);
        }
    }

    /** Ends the planning. */
    static final class RefusedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        final transient Refused refused;

        RefusedException(Refused refused) {
            super(refused.getDetail(), null, false, false);
            this.refused = refused;
        }
    }

    private record Planned(KeyState state, ByteString value) {
        static final Planned GONE = new Planned(KeyState.ABSENT, ByteString.EMPTY);
    }

    private final ApplyBatch batch;
    private final Keys keys;
    /** The keys that the operations so far write. Their leases are not known yet. */
    private final NavigableMap<byte[], Planned> written = new TreeMap<>(Arrays::compareUnsigned);

    private final int maxDeleted;

    private long deleted;
    private long deletedBytes;
    private long scannedKeyBytes;
    private long resultBytes;
    private long scannedKeys;
    private long scannedBytes;
    private long folderGrowth;

    TxnPlan(ApplyBatch batch, Keys keys, int maxDeleted) {
        this.maxDeleted = maxDeleted;
        this.batch = batch;
        this.keys = keys;
    }

    /** Call it before the first {@link #add}. */
    boolean holds(Compare compare) {
        if (!compare.hasRange()) {
            byte[] key = compare.getKey().toByteArray();
            KeyState state = batch.key(key);
            return state.exists()
                    ? Comparisons.holds(compare, state.entry(key, compare.hasValue() ? keys.value(key, state) : ByteString.EMPTY))
                    : Comparisons.holdsIfMissing(compare);
        }
        List<byte[]> found = scan(Validity.span(compare.getRange()), Integer.MAX_VALUE);
        return found.isEmpty()
                ? Comparisons.holdsIfMissing(compare)
                : found.stream().allMatch(key -> Comparisons.holds(compare, scanned(key, compare.hasValue())));
    }

    /** Plans the next operation. */
    Step add(Operation operation) {
        return switch (operation.getKindCase()) {
            case PUT -> put(operation.getPut());
            case DELETE -> delete(operation.getDelete());
            case GET -> get(operation.getGet().getKey().toByteArray());
            case DELETE_RANGE -> deleteRange(operation.getDeleteRange(), false);
            case TAKE_RANGE -> deleteRange(operation.getTakeRange(), true);
            case RANGE -> operation.getRange().getRevision() == 0 ? range(operation.getRange()) : pastRange(operation.getRange());
            case TXN, KIND_NOT_SET -> throw new AssertionError("An operation of the kind " + operation.getKindCase() + " was planned");
        };
    }

    private Step put(Put put) {
        byte[] key = put.getKey().toByteArray();
        KeyState before = batch.key(key);
        Optional<Refused> refused = Keys.whyNotKept(put, before).or(() -> keys.whyNot(put));
        if (refused.isPresent()) {
            throw new RefusedException(refused.get());
        }
        if (put.getReturnPrevious()) {
            get(key);
        }
        ByteString value = put.getKeepValue() ? scannedValue(key) : put.getValue();
        long growth = batch.folderUsage().growth(key, value.size());
        folderGrowth += growth;
        Optional<Refused> full = growth == 0 ? Optional.empty() : batch.folderUsage().whyNot(folderGrowth, value.size());
        if (full.isPresent()) {
            throw new RefusedException(full.get());
        }
        written.put(key, new Planned(before.written(batch.revisionOfChange(), 0), value));
        return new Step(List.of(), Ranged.getDefaultInstance(), before);
    }

    private Step delete(Delete delete) {
        byte[] key = delete.getKey().toByteArray();
        if (delete.getReturnPrevious()) {
            get(key);
        }
        written.put(key, Planned.GONE);
        return Step.NONE;
    }

    private Step get(byte[] key) {
        if (state(key).exists()) {
            returned((long) key.length + value(key).size());
        }
        return Step.NONE;
    }

    private Step deleteRange(KeyRange range, boolean returnsEntries) {
        KeySpan span = Validity.span(range);
        // No put lies inside a deleted range, so earlier deletes have written these keys.
        int again = span.within(written).size();
        scannedKeys(again);
        long bytes = ApplyLimits.MAX_TOUCHED_KEY_BYTES - deletedBytes + Txns.bytesOf(span.within(written).keySet());
        List<byte[]> found = batch.keysIn(span, (int) (maxDeleted - deleted) + 1 + again, bytes).stream()
                .filter(key -> !written.containsKey(key))
                .toList();
        deleted += found.size();
        deletedBytes += Txns.bytesOf(found);
        Txns.tooManyKeys(deleted, maxDeleted, deletedBytes).ifPresent(refused -> {
            throw new RefusedException(refused);
        });
        for (byte[] key : found) {
            if (returnsEntries) {
                get(key);
            }
            written.put(key, Planned.GONE);
        }
        return new Step(found, Ranged.getDefaultInstance());
    }

    private Step range(Range range) {
        RangeSelection selection = new RangeSelection(range);
        boolean sortsValues = range.getOrder() == Range.Order.VALUE && range.getContent() != Range.Content.COUNT;
        for (byte[] key : scan(Validity.span(range.getRange()), wanted(range))) {
            selection.offer(scanned(key, sortsValues));
        }
        List<byte[]> selected = selection.selected().stream().map(entry -> entry.key().array()).toList();
        for (byte[] key : selected) {
            returned((long) key.length + (range.getContent() == Range.Content.ENTRIES ? value(key).size() : 0));
        }
        return new Step(selected, selection.summary().build());
    }

    private Step pastRange(Range range) {
        long revision = range.getRevision();
        if (revision < 0 || revision > batch.revision()) {
            throw new RefusedException(CommandRefusals.inFuture(batch.revision(), revision));
        }
        if (revision < batch.compactRevision()) {
            throw new RefusedException(CommandRefusals.compacted(batch.compactRevision(), revision));
        }
        RangeSelection selection = new RangeSelection(range);
        PastKeys.visit(batch, Validity.span(range.getRange()), revision, entry -> {
            scannedKeys(1);
            entry.ifPresent(found -> {
                scannedKeyBytes(found.key().size());
                scannedBytes(found.value().size());
                selection.offer(found);
            });
            return selection.offered() < wanted(range);
        });
        Ranged.Builder ranged = selection.summary();
        for (StoredValue entry : selection.selected()) {
            StoredValue shown = range.getContent() == Range.Content.KEYS ? entry.withoutValue() : entry;
            returned((long) shown.key().size() + shown.value().size());
            ranged.addEntries(shown.message());
        }
        return new Step(List.of(), ranged.build());
    }

    /** How many of the range's first keys must be read. */
    private static int wanted(Range range) {
        return RangeSelection.needsOnlyFirstKeys(range) && range.getLimit() < Integer.MAX_VALUE
                ? (int) range.getLimit() + 1
                : Integer.MAX_VALUE;
    }

    /** At least the first {@code wanted} keys of the span after the operations so far, in ascending order. */
    private List<byte[]> scan(KeySpan span, int wanted) {
        NavigableMap<byte[], Planned> changed = span.within(written);
        long allowed = ApplyLimits.MAX_SCANNED_KEYS - scannedKeys;
        List<byte[]> stored = batch.keysIn(span, (int) Math.min((long) wanted + changed.size(), allowed + 1), ApplyLimits.MAX_TOUCHED_KEY_BYTES);
        scannedKeys(Math.max(stored.size(), changed.size()));
        scannedKeyBytes(Txns.bytesOf(stored));
        if (changed.isEmpty()) {
            return stored;
        }
        NavigableSet<byte[]> found = new TreeSet<>(Arrays::compareUnsigned);
        found.addAll(stored);
        found.addAll(changed.keySet());
        return found.stream().filter(key -> !changed.containsKey(key) || state(key).exists()).limit(wanted).toList();
    }

    private StoredValue scanned(byte[] key, boolean withValue) {
        return state(key).entry(key, withValue ? scannedValue(key) : ByteString.EMPTY);
    }

    private ByteString scannedValue(byte[] key) {
        ByteString value = value(key);
        scannedBytes(value.size());
        return value;
    }

    private KeyState state(byte[] key) {
        Planned planned = written.get(key);
        return planned != null ? planned.state() : batch.key(key);
    }

    private ByteString value(byte[] key) {
        Planned planned = written.get(key);
        return planned != null ? planned.value() : keys.value(key, batch.key(key));
    }

    private void returned(long bytes) {
        resultBytes += bytes;
        if (resultBytes > ApplyLimits.MAX_RESULT_BYTES) {
            throw new RefusedException(Txns.resultTooLarge(resultBytes));
        }
    }

    private void scannedKeys(long count) {
        scannedKeys += count;
        if (scannedKeys > ApplyLimits.MAX_SCANNED_KEYS) {
            throw new RefusedException(CommandRefusals.bound(
                    Refused.Reason.SCAN_TOO_LARGE, ApplyLimits.MAX_SCANNED_KEYS, scannedKeys,
                    "The transaction's ranges hold more keys than a write may read. Use smaller ranges."));
        }
    }

    private void scannedKeyBytes(long bytes) {
        scannedKeyBytes += bytes;
        if (scannedKeyBytes > ApplyLimits.MAX_TOUCHED_KEY_BYTES) {
            throw new RefusedException(CommandRefusals.bound(
                    Refused.Reason.SCAN_TOO_LARGE, ApplyLimits.MAX_TOUCHED_KEY_BYTES, scannedKeyBytes,
                    "The keys in the transaction's ranges have more bytes than a write may read. Use smaller ranges."));
        }
    }

    private void scannedBytes(long bytes) {
        scannedBytes += bytes;
        if (scannedBytes > ApplyLimits.MAX_SCANNED_BYTES) {
            throw new RefusedException(CommandRefusals.bound(
                    Refused.Reason.SCAN_TOO_LARGE, ApplyLimits.MAX_SCANNED_BYTES, scannedBytes,
                    "The transaction would compare, sort or keep more bytes of values than a write may. Use fewer keys."));
        }
    }
}
