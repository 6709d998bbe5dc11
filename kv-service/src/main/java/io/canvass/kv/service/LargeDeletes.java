package io.canvass.kv.service;

import io.canvass.kv.store.ApplyLimits;
import io.canvass.kv.store.KeySpan;
import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.RangeQuery;
import io.canvass.kv.store.ResultSizes;
import io.canvass.kv.store.StoredValue;
import io.canvass.kv.store.Validity;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.DeleteRange;
import io.canvass.proto.kv.v1.Deleted;
import io.canvass.proto.kv.v1.KeyRange;
import io.canvass.proto.kv.v1.Refused;
import io.canvass.proto.kv.v1.Result;
import org.springframework.stereotype.Component;

/** Deletes a range of any size. One that does not fit into a log entry is deleted in parts, which is not atomic. Thread-safe. */
@Component
public final class LargeDeletes {
    /** The most memory that the returned entries may need. */
    private static final long MAX_RETURNED_BYTES = 4 * ApplyLimits.MAX_RESULT_BYTES;

    private static final int PAGE_ITEMS = 1000;
    private static final long PAGE_BYTES = 256 << 10;

    private final Writes writes;
    private final GuardedQueries queries;

    LargeDeletes(Writes writes, GuardedQueries queries) {
        this.writes = writes;
        this.queries = queries;
    }

    /**
     * Returns the results of all parts as one, at the last part's revision.
     *
     * @throws Refusal of an unknown outcome, if a later part fails
     */
    public Result delete(KeyRange range, boolean returnsEntries) {
        DeleteRange.Builder delete = DeleteRange.newBuilder().setRange(range).setReturnPrevious(returnsEntries);
        Admitted request = Admitted.current().orElseThrow();
        if (returnsEntries) {
            Result whole = write(delete);
            Refused.Reason reason = whole.getRefused().getReason();
            if (reason != Refused.Reason.TOO_MANY_KEYS && reason != Refused.Reason.RESULT_TOO_LARGE) {
                return whole;
            }
            request.holdBody(measure(Validity.span(range)));
        }
        Result part = write(delete.setPartial(true));
        Deleted.Builder all = part.getDeleted().toBuilder();
        while (part.getDeleted().getMore()) {
            request.madeProgress();
            part = nextPart(delete, all);
            all.setDeleted(all.getDeleted() + part.getDeleted().getDeleted()).addAllTaken(part.getDeleted().getTakenList());
        }
        return part.hasDeleted() ? part.toBuilder().setDeleted(all.clearMore()).build() : part;
    }

    private Result write(DeleteRange.Builder delete) {
        return writes.write(Command.newBuilder().setDeleteRange(delete).build(), Repeat.UNSAFE);
    }

    private Result nextPart(DeleteRange.Builder delete, Deleted.Builder soFar) {
        String why;
        try {
            // Other clients may have added keys since the range was measured.
            Admitted.current().orElseThrow().holdBody(soFar.getTakenList().stream()
                    .mapToLong(entry -> entry.getKey().size() + entry.getValue().size() + ResultSizes.ENTRY_BYTES)
                    .sum());
            Result part = write(delete);
            if (!part.hasRefused()) {
                return part;
            }
            why = part.getRefused().getDetail();
        } catch (Refusal e) {
            why = e.detail();
        }
        throw Refusal.unknown("Only a part of the range was deleted, at least " + soFar.getDeleted() + " keys. " + why, Repeat.UNSAFE);
    }

    /** Refuses a range whose entries are too many to return, before anything is deleted. */
    private long measure(KeySpan span) {
        RangeQuery query = RangeQuery.of(span, PAGE_ITEMS, PAGE_BYTES);
        long bytes = 0;
        while (true) {
            KvQueries.RangePage page = queries.range(query);
            for (StoredValue entry : page.items()) {
                bytes += entry.key().size() + entry.value().size() + ResultSizes.ENTRY_BYTES;
            }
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
}
