package io.canvass.kv.store;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;
import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.kv.store.model.BusyStoreException;
import io.canvass.kv.store.model.RangeQuery;
import io.canvass.kv.store.model.RangeSelection;
import io.canvass.kv.store.model.RevisionCompactedException;
import io.canvass.kv.store.model.RevisionInFutureException;
import io.canvass.kv.store.model.StoreException;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.kv.store.model.Validity;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.KeyRange;
import io.canvass.proto.kv.v1.Operation;
import io.canvass.proto.kv.v1.Range;
import io.canvass.proto.kv.v1.Txn;
import io.canvass.raft.core.Bytes;

/** Estimates the size of a command's result from the current values. Thread-safe. */
public final class ResultSizes {
    /** A range with more bytes than this is not read to its end, and counts as the largest result. */
    private static final long MEASURED_BYTES = 2 << 20;
    private static final long PAGE_BYTES = 256 << 10;
    /** What an entry of a range needs in memory, besides its key and value. */
    private static final long ENTRY_BYTES = 160;

    private final KvQueries reader;

    /** @param reader the local store, without access checks; only sizes are revealed */
    public ResultSizes(KvQueries reader) {
        this.reader = reader;
    }

    /**
     * Reads the values that the command would return and sums their sizes, up to {@link ApplyLimits#MAX_RESULT_BYTES}.
     */
    public long of(Command command) {
        return switch (command.getKindCase()) {
            case PUT -> command.getPut().getReturnPrevious() ? size(command.getPut().getKey()) : 0;
            case DELETE -> command.getDelete().getReturnPrevious() ? size(command.getDelete().getKey()) : 0;
            // A refused addition returns the current value.
            case ADD -> size(command.getAdd().getKey());
            case TXN -> of(command.getTxn());
            case DELETE_RANGE -> command.getDeleteRange().getReturnPrevious() ? size(command.getDeleteRange().getRange()) : 0;
            case COMPACT, RAISE_REVISION, FIRST_REVISION, LEASE_GRANT, LEASE_RENEW, LEASES_RENEW, LEASE_REVOKE, LEASE_EXPIRE,
                    LOCK_ACQUIRE, LOCK_RELEASE, ROLE_PUT, ROLE_DELETE, PRINCIPAL_PUT, PRINCIPAL_DELETE, TOKEN_ROTATE,
                    AUTH_EDIT, MIGRATION, LEASE_CHECKPOINT, EMPTY_START, KIND_NOT_SET -> 0;
        };
    }

    private long of(Txn txn) {
        return Math.max(of(txn.getThenList()), of(txn.getOtherwiseList()));
    }

    private long of(List<Operation> operations) {
        long bytes = 0;
        for (Operation operation : operations) {
            bytes += switch (operation.getKindCase()) {
                case GET -> size(operation.getGet().getKey());
                case PUT -> operation.getPut().getReturnPrevious() ? size(operation.getPut().getKey()) : 0;
                case DELETE -> operation.getDelete().getReturnPrevious() ? size(operation.getDelete().getKey()) : 0;
                case RANGE -> size(operation.getRange());
                case TAKE_RANGE -> size(operation.getTakeRange());
                case TXN -> of(operation.getTxn());
                case DELETE_RANGE, KIND_NOT_SET -> 0;
            };
            if (bytes >= ApplyLimits.MAX_RESULT_BYTES) {
                return ApplyLimits.MAX_RESULT_BYTES;
            }
        }
        return bytes;
    }

    private long size(ByteString key) {
        return measured(() -> (long) reader.valueBytes(Bytes.wrap(key.toByteArray())));
    }

    private long size(KeyRange range) {
        return size(Range.newBuilder().setRange(range).build());
    }

    private long size(Range range) {
        if (range.getContent() == Range.Content.COUNT) {
            return 0;
        }
        int limit = range.getLimit() > 0 ? Math.clamp(range.getLimit(), 1, Integer.MAX_VALUE) : Integer.MAX_VALUE;
        boolean isFirstKeys = RangeSelection.needsOnlyFirstKeys(range.toBuilder().clearCounted().build());
        int keys = isFirstKeys ? limit : Integer.MAX_VALUE;
        RangeQuery query = RangeQuery.of(
                Validity.span(range.getRange()), Math.min(keys, ApplyLimits.MAX_SCANNED_KEYS), PAGE_BYTES)
                .only(range.getContent() == Range.Content.KEYS ? RangeQuery.Content.KEYS : RangeQuery.Content.ENTRIES);
        return measured(() -> largest(range.getRevision() > 0 ? query.at(range.getRevision()) : query, keys, limit));
    }

    /** Reads up to {@code keys} entries of the range, and sums the sizes of the largest {@code limit} of them. */
    private long largest(RangeQuery query, int keys, int limit) {
        List<Long> sizes = new ArrayList<>();
        long bytes = 0;
        for (RangeQuery next = query; bytes <= MEASURED_BYTES; ) {
            KvQueries.RangePage page = reader.range(next);
            for (StoredValue entry : page.items()) {
                sizes.add(entry.key().size() + entry.value().size() + ENTRY_BYTES);
                bytes += sizes.getLast();
            }
            if (!page.more() || sizes.size() >= keys) {
                return sizes.stream().sorted(Comparator.reverseOrder()).limit(limit).reduce(0L, Long::sum);
            }
            next = query.after(page.last().orElseThrow());
        }
        return ApplyLimits.MAX_RESULT_BYTES;
    }

    private static long measured(Supplier<Long> size) {
        try {
            return size.get();
        } catch (BusyStoreException | RevisionCompactedException | RevisionInFutureException e) {
            // The size is unknown, and guessing too low could exhaust the heap.
            return ApplyLimits.MAX_RESULT_BYTES;
        } catch (StoreException e) {
            // The write will hit the same error and report it.
            return 0;
        }
    }
}
