package io.canvass.kv.service;

import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.ResultSizes;
import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.RangeQuery;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.kv.store.model.Validity;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.DeleteRange;
import io.canvass.proto.kv.v1.Deleted;
import io.canvass.proto.kv.v1.KeyRange;
import io.canvass.proto.kv.v1.KeyValue;
import io.canvass.proto.kv.v1.Refused;
import io.canvass.proto.kv.v1.Result;
import org.springframework.stereotype.Component;

/**
 * Deletes a range of any size. One with more keys than a log entry may delete is deleted in parts, which is not atomic. Previous
 * values that do not fit into a result are read from history. Thread-safe.
 */
@Component
public final class LargeDeletes {
    /** The most memory that the returned entries may need. */
    private static final long MAX_RETURNED_BYTES = 4 * ApplyLimits.MAX_RESULT_BYTES;

    private static final int PAGE_ITEMS = 1000;
    private static final long PAGE_BYTES = 256 << 10;

    private final Writes writes;
    private final ReadBarrier reads;
    private final GuardedQueries queries;

    LargeDeletes(Writes writes, ReadBarrier reads, GuardedQueries queries) {
        this.writes = writes;
        this.reads = reads;
        this.queries = queries;
    }

    /**
     * Returns the results of all parts as one, at the last part's revision.
     *
     * @throws Refusal of an unknown outcome, if it fails after keys were deleted
     */
    public Result delete(KeyRange range, boolean returnsEntries) {
        if (returnsEntries) {
            Result whole = write(DeleteRange.newBuilder().setRange(range).setReturnPrevious(true));
            Refused.Reason reason = whole.getRefused().getReason();
            if (reason != Refused.Reason.TOO_MANY_KEYS && reason != Refused.Reason.RESULT_TOO_LARGE) {
                return whole;
            }
            reads.awaitRevision(whole.getRevision());
            Admitted.current().orElseThrow().holdBody(measure(Validity.span(range)));
        }
        DeleteRange.Builder delete = DeleteRange.newBuilder().setRange(range).setPartial(true);
        Result first = write(delete);
        return first.hasRefused() ? first : finish(delete, first, returnsEntries);
    }

    private Result write(DeleteRange.Builder delete) {
        return writes.write(Command.newBuilder().setDeleteRange(delete).build(), Repeat.UNSAFE);
    }

    private Result finish(DeleteRange.Builder delete, Result first, boolean returnsEntries) {
        Deleted.Builder all = Deleted.newBuilder();
        String why;
        try {
            Result part = first;
            for (; !part.hasRefused(); part = write(delete)) {
                all.setDeleted(all.getDeleted() + part.getDeleted().getDeleted());
                if (returnsEntries) {
                    addPrevious(Validity.span(delete.getRange()), part.getRevision(), all);
                }
                if (!part.getDeleted().getMore()) {
                    return part.toBuilder().setDeleted(all).build();
                }
                Admitted.current().orElseThrow().madeProgress();
            }
            why = part.getRefused().getDetail();
        } catch (RuntimeException e) {
            why = Refusal.from(e).orElseThrow(() -> e).detail();
        }
        throw Refusal.unknown("The request failed after it had deleted " + all.getDeleted() + " keys. " + why, Repeat.UNSAFE);
    }

    /** A part deletes the first keys that the span had just before. */
    private void addPrevious(KeySpan span, long revision, Deleted.Builder all) {
        reads.awaitRevision(revision);
        long bytes = all.getTakenList().stream().mapToLong(LargeDeletes::bytesOf).sum();
        RangeQuery query = RangeQuery.of(span, PAGE_ITEMS, PAGE_BYTES).at(revision - 1);
        while (all.getTakenCount() < all.getDeleted()) {
            KvQueries.RangePage page = queries.range(query);
            for (StoredValue entry : page.items().subList(0, Math.min(page.items().size(), all.getDeleted() - all.getTakenCount()))) {
                KeyValue message = entry.message();
                all.addTaken(message);
                bytes += bytesOf(message);
            }
            // Other clients may have added keys since the range was measured.
            Admitted.current().orElseThrow().holdBody(bytes);
            query = query.after(page.last().orElseThrow());
        }
    }

    /** Refuses a range whose entries are too many to return, before anything is deleted. */
    private long measure(KeySpan span) {
        RangeQuery query = RangeQuery.of(span, PAGE_ITEMS, PAGE_BYTES);
        long bytes = 0;
        while (true) {
            KvQueries.RangePage page = queries.range(query);
            bytes += page.items().stream().map(StoredValue::message).mapToLong(LargeDeletes::bytesOf).sum();
            if (bytes > MAX_RETURNED_BYTES) {
                throw Refusal.of(Refusal.Kind.INVALID, "The previous values need more than " + MAX_RETURNED_BYTES
                        + " bytes. Nothing was deleted. Delete smaller ranges, or do not ask for the previous values.");
            }
            if (!page.more()) {
                return bytes;
            }
            query = query.after(page.last().orElseThrow());
        }
    }

    private static long bytesOf(KeyValue entry) {
        return entry.getKey().size() + entry.getValue().size() + ResultSizes.ENTRY_BYTES;
    }
}
