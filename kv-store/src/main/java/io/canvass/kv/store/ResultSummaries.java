package io.canvass.kv.store;

import java.util.Optional;

/**
 * Caches the age and size of stored results, so that eviction does not have to read them. Only the apply thread uses it.
 *
 * <p>A stored result never changes. A discarded batch leaves summaries behind, but each is overwritten when its sequence number is
 * used again, before anything asks for it.
 */
final class ResultSummaries {
    /** More than {@link ApplyLimits#MAX_RECEIPTS}. */
    private static final int CAPACITY = 1 << 17;

    private static final int PAGE_SUMMARIES = 1 << 10;
    private static final int FIELDS = 3;

    /** Pages are allocated on first use, so that a store without idempotency keys needs none. */
    private final long[][] pages = new long[CAPACITY / PAGE_SUMMARIES][0];

    /** @param rowBytes always positive */
    record Summary(long sequence, long timeMillis, long rowBytes) {}

    void put(Summary summary) {
        long[] page = page(summary.sequence());
        int at = offset(summary.sequence());
        page[at] = summary.sequence();
        page[at + 1] = summary.timeMillis();
        page[at + 2] = summary.rowBytes();
    }

    Optional<Summary> get(long sequence) {
        long[] page = page(sequence);
        int at = offset(sequence);
        return page[at] == sequence && page[at + 2] > 0
                ? Optional.of(new Summary(sequence, page[at + 1], page[at + 2]))
                : Optional.empty();
    }

    private long[] page(long sequence) {
        int index = (int) (sequence % CAPACITY / PAGE_SUMMARIES);
        if (pages[index].length == 0) {
            pages[index] = new long[PAGE_SUMMARIES * FIELDS];
        }
        return pages[index];
    }

    private static int offset(long sequence) {
        return (int) (sequence % PAGE_SUMMARIES) * FIELDS;
    }
}
