package io.canvass.kv.node.service;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

import io.canvass.kv.store.KeyCount;
import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.PinnedView;
import io.canvass.kv.store.Usage;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.RangeQuery;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.runtime.Host;
import org.springframework.stereotype.Component;

/**
 * Counts a range of any size at one revision. Counting in slices keeps memory constant, holds store locks only briefly
 * and lets the request time out. Thread-safe.
 */
@Component
public final class RangeCounts {
    private static final String LIMIT_PROPERTY = "kv.request.timeout";
    /** A slice takes about ten milliseconds. */
    private static final int SLICE = 10_000;

    private final Host host;
    private final GuardedQueries reader;

    public record Count(long revision, long count) {}

    RangeCounts(Host host, GuardedQueries reader) {
        this.host = host;
        this.reader = reader;
    }

    /**
     * Pass the read barrier first.
     *
     * @param separator if present, a folder counts as one key
     * @param startNanos the {@link System#nanoTime} at which the request started
     * @throws Refusal if the count times out
     */
    public Count count(KeySpan span, RangeQuery.Order order, Optional<Bytes> separator, ReadOptions options, long startNanos) {
        return separator.isEmpty() ? keys(span, options, startNanos) : folded(span, order, separator, options, startNanos);
    }

    /**
     * Pass the read barrier first, and call it inside a request.
     *
     * @param startNanos the {@link System#nanoTime} at which the request started
     * @throws Refusal if it times out, or its memory is not free in time
     */
    public Usage.Report usage(Usage.Query query, ReadOptions options, long startNanos) {
        Admitted request = Admitted.current().orElseThrow();
        Runnable beforeScan = () -> {
            RangeReads.requireClient(request);
            if (isLate(options, startNanos)) {
                throw tooLong("The folders were not measured", options.timeout(), "");
            }
        };
        try (PinnedView view = reader.pin(beforeScan)) {
            Usage usage = new Usage(view, query);
            request.holdResult(Usage.RESULT_BYTES);
            return usage.report();
        }
    }

    private Count keys(KeySpan span, ReadOptions options, long startNanos) {
        try (PinnedView view = reader.pin()) {
            KeyCount keys = new KeyCount(view, span, options.revision());
            OptionalLong count = keys.step();
            while (count.isEmpty()) {
                requireTime(options, startNanos, keys.atLeast());
                count = keys.step();
            }
            return new Count(keys.revision(), count.getAsLong());
        }
    }

    @SuppressWarnings("ThreadPriorityCheck") // Virtual threads are not preempted, so a long count would delay other requests.
    private Count folded(KeySpan span, RangeQuery.Order order, Optional<Bytes> separator, ReadOptions options, long startNanos) {
        KvQueries.RangePage slice = reader.range(
                new RangeQuery(span, SLICE, 0, order, RangeQuery.Content.COUNT, separator, options.revision(), Optional.empty()));
        long revision = slice.revision();
        long count = slice.count();
        while (slice.more()) {
            requireTime(options, startNanos, count);
            Thread.yield();
            slice = reader.range(new RangeQuery(
                    span, SLICE, 0, order, RangeQuery.Content.COUNT, separator, OptionalLong.of(revision),
                    Optional.of(slice.last().orElseThrow())));
            count += slice.count();
        }
        return new Count(revision, count);
    }

    private void requireTime(ReadOptions options, long startNanos, long count) {
        if (isLate(options, startNanos)) {
            throw tooLong("The range was not counted", options.timeout(), "; it has more than " + count + " keys");
        }
    }

    private boolean isLate(ReadOptions options, long startNanos) {
        return host.nanoTime() - startNanos > options.timeout().toNanos();
    }

    private static Refusal tooLong(String what, Duration timeout, String found) {
        return Refusal.of(Refusal.Kind.COUNT_TIMED_OUT, what + " within " + DurationText.format(timeout)
                        + " (" + LIMIT_PROPERTY + ")" + found + ". Nothing was changed.")
                .with("property", LIMIT_PROPERTY);
    }
}
