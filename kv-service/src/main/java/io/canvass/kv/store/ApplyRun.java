package io.canvass.kv.store;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;

import io.canvass.kv.store.model.EntryFaultException;
import io.canvass.proto.kv.v1.Result;
import io.canvass.raft.core.Entry;

/**
 * Applies entries in a single batch until the batch reaches its memory limit. Entry size does not predict memory use: a small
 * entry can return 8 MiB or delete 10,000 keys.
 */
final class ApplyRun {
    /**
     * A batch accepts no more entries once its results and writes reach this size. The last entry can exceed it by up
     * to {@link ApplyLimits#MAX_RESULT_BYTES} or {@link ApplyLimits#MAX_DELETED_KEYS}.
     */
    static final long MAX_BYTES = 8L << 20;

    /**
     * A batch also ends once its scans have stepped over this many of its own deletions. Otherwise each further entry that
     * deletes the same range would step over them again.
     */
    private static final long MAX_SKIPPED_DELETIONS = 1024;

    private ApplyRun() {}

    /**
     * @param awaited whether a caller is waiting for the result at an index; other results are empty
     * @return the results of the leading entries that fit in the batch; at least one
     */
    static List<Result> fill(CommandBatch batch, List<Entry> entries, LongPredicate awaited) throws EntryFaultException {
        List<Result> results = new ArrayList<>();
        long resultBytes = 0;
        for (Entry entry : entries) {
            Result result = batch.apply(entry, awaited.test(entry.index()) ? Answer.AWAITED : Answer.UNWANTED);
            results.add(result);
            resultBytes += result.getSerializedSize();
            if (resultBytes + batch.writtenBytes() >= MAX_BYTES || batch.skippedDeletions() >= MAX_SKIPPED_DELETIONS
                    || batch.isComplete()) {
                break;
            }
        }
        return results;
    }

    /** Whether the result of an entry is needed. */
    enum Answer {
        AWAITED,
        UNWANTED
    }
}
