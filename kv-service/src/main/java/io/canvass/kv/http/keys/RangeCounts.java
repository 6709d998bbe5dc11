package io.canvass.kv.http.keys;

import java.util.OptionalLong;
import java.util.function.LongSupplier;

import io.canvass.kv.http.json.NdjsonFormats;
import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.problem.ProblemType;
import io.canvass.kv.http.request.LongWork;
import io.canvass.kv.service.DurationText;
import io.canvass.kv.service.GuardedQueries;
import io.canvass.kv.service.ReadOptions;
import io.canvass.kv.store.KeySpan;
import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.RangeQuery;

/**
 * Counts a range of any size at one revision. Counting in slices keeps memory constant, holds store resources only briefly
 * and lets the request time out.
 */
final class RangeCounts {
    /** A slice takes about ten milliseconds. */
    private static final int SLICE = 10_000;

    private final GuardedQueries reader;
    private final LongSupplier nanoTime;

    record Count(long revision, long count) {}

    RangeCounts(GuardedQueries reader, LongSupplier nanoTime) {
        this.reader = reader;
        this.nanoTime = nanoTime;
    }

    /**
     * @param startNanos when the request started
     * @throws ProblemException 503 {@code overloaded} if the count times out
     */
    Count count(RangeRequest range, ReadOptions options, long startNanos) {
        // The store tracks its total key count. Any other count needs a scan.
        boolean isKnown = range.span().equals(KeySpan.ALL)
                && range.separator().isEmpty()
                && options.revision().isEmpty();
        RangeQuery query = range.query(isKnown ? Integer.MAX_VALUE : SLICE, 0, options.revision());
        KvQueries.RangePage slice = reader.range(query);
        long revision = slice.revision();
        RangeQuery rest = range.query(SLICE, 0, OptionalLong.of(revision));
        long count = slice.count();
        while (slice.more()) {
            if (nanoTime.getAsLong() - startNanos > options.timeout().toNanos()) {
                throw tooLong(options, count);
            }
            LongWork.yieldCarrier();
            slice = reader.range(rest.after(slice.last().orElseThrow()));
            count += slice.count();
        }
        return new Count(revision, count);
    }

    private static ProblemException tooLong(ReadOptions options, long count) {
        return Problem.of(ProblemType.OVERLOADED, "The range was not counted within "
                        + DurationText.format(options.timeout()) + " (kv.request.timeout); it has more than " + count
                        + " keys. Nothing was changed. Count smaller ranges, use another node, or stream the range as "
                        + NdjsonFormats.MEDIA_TYPE + ".")
                .withMembers(json -> json.writeStringProperty("property", "kv.request.timeout"))
                .asException();
    }
}
