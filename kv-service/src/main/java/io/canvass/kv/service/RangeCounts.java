package io.canvass.kv.service;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

import io.canvass.kv.store.KeySpan;
import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.RangeQuery;
import io.canvass.raft.core.Bytes;
import org.springframework.stereotype.Component;

/**
 * Counts a range of any size at one revision. Counting in slices keeps memory constant, holds store resources only briefly
 * and lets the request time out. Thread-safe.
 */
@Component
public final class RangeCounts {
    private static final String LIMIT_PROPERTY = "kv.request.timeout";
    /** A slice takes about ten milliseconds. */
    private static final int SLICE = 10_000;

    private final GuardedQueries reader;

    public record Count(long revision, long count) {}

    RangeCounts(GuardedQueries reader) {
        this.reader = reader;
    }

    /**
     * Pass the read barrier first.
     *
     * @param separator if present, a folder counts as one key
     * @param startNanos the {@link System#nanoTime} at which the request started
     * @throws Refusal if the count times out
     */
    @SuppressWarnings("ThreadPriorityCheck") // Virtual threads are not preempted, so a long count would delay other requests.
    public Count count(KeySpan span, RangeQuery.Order order, Optional<Bytes> separator, ReadOptions options, long startNanos) {
        // The store tracks its total key count. Any other count needs a scan.
        boolean isKnown = span.equals(KeySpan.ALL) && separator.isEmpty() && options.revision().isEmpty();
        KvQueries.RangePage slice = reader.range(new RangeQuery(
                span, isKnown ? Integer.MAX_VALUE : SLICE, 0, order, RangeQuery.Content.COUNT, separator, options.revision(),
                Optional.empty()));
        long revision = slice.revision();
        long count = slice.count();
        while (slice.more()) {
            if (System.nanoTime() - startNanos > options.timeout().toNanos()) {
                throw tooLong(options.timeout(), count);
            }
            Thread.yield();
            slice = reader.range(new RangeQuery(
                    span, SLICE, 0, order, RangeQuery.Content.COUNT, separator, OptionalLong.of(revision),
                    Optional.of(slice.last().orElseThrow())));
            count += slice.count();
        }
        return new Count(revision, count);
    }

    private static Refusal tooLong(Duration timeout, long count) {
        return Refusal.of(Refusal.Kind.COUNT_TIMED_OUT, "The range was not counted within " + DurationText.format(timeout)
                        + " (" + LIMIT_PROPERTY + "); it has more than " + count + " keys. Nothing was changed.")
                .with("property", LIMIT_PROPERTY);
    }
}
