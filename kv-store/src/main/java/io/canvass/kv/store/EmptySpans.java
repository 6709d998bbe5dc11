package io.canvass.kv.store;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;

import io.canvass.kv.store.RequestLock.Held;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.raft.core.Bytes;

/**
 * Remembers spans of one column family that contain only tombstones, so that a {@link Cursor} steps over them once instead of on
 * every scan. RocksDB removes them only after a flush. This is a cache: forgetting a span changes no result. Thread-safe.
 *
 * <p>No batch after a span's {@code since} index has put a row into the span, because the apply thread cuts each new row out
 * before it writes. A span that was empty at that index is therefore empty in every later state.
 */
final class EmptySpans {
    /** A new finding beyond this number clears the older ones. Cuts may add as many again. */
    private static final int MAX_SPANS = 128;
    /** A span with a longer bound is forgotten, so that long keys cannot fill the heap. */
    private static final int MAX_BOUND_BYTES = 4096;
    /** Stands in for a missing upper bound. The few keys beyond it are always searched. */
    private static final byte[] LAST = {-1, -1, -1, -1};

    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Span(byte[] start, byte[] end, long since) {}

    private final RequestLock lock = new RequestLock();
    private final NavigableMap<byte[], Span> empty = new TreeMap<>(Arrays::compareUnsigned);
    /** Spans that were empty in an outdated state. They may have been filled before {@code since}, so a later scan must confirm them. */
    private final NavigableMap<byte[], Span> unconfirmed = new TreeMap<>(Arrays::compareUnsigned);

    private long newestIndex;

    /** Must be called before the batch that ends at {@code appliedIndex} is written. */
    <T> void beforeWrite(long appliedIndex, NavigableMap<byte[], T> rows, Predicate<T> present) {
        try (Held _ = lock.hold()) {
            newestIndex = appliedIndex;
            if (empty.isEmpty() && unconfirmed.isEmpty()) {
                return;
            }
            rows.forEach((key, row) -> {
                if (present.test(row)) {
                    byte[] after = KeySpan.after(key);
                    cut(empty, key, after);
                    cut(unconfirmed, key, after);
                }
            });
        }
    }

    /** The parts of the span that may contain rows in the state at {@code appliedIndex}, in ascending order. */
    List<KeySpan> unknownParts(KeySpan span, long appliedIndex) {
        try (Held _ = lock.hold()) {
            List<KeySpan> parts = new ArrayList<>();
            KeySpan rest = span;
            for (Span known : overlapping(empty, span.start().array(), endOf(span))) {
                if (known.since() <= appliedIndex) {
                    parts.add(rest.endingBefore(known.start()));
                    rest = rest.startingAt(known.end());
                }
            }
            parts.add(rest);
            parts.removeIf(KeySpan::isEmpty);
            return parts;
        }
    }

    /** Records that the span has no rows in the state at {@code appliedIndex}. */
    void foundEmpty(KeySpan span, long appliedIndex) {
        try (Held _ = lock.hold()) {
            byte[] start = span.start().array();
            byte[] end = endOf(span);
            if (appliedIndex >= newestIndex) {
                add(empty, new Span(start, end, appliedIndex));
                return;
            }
            List<Span> candidates = overlapping(unconfirmed, start, end);
            if (candidates.stream().anyMatch(candidate -> candidate.since() > appliedIndex)) {
                // Renewing them would keep scans that overlap in time from ever confirming one.
                return;
            }
            for (Span candidate : candidates) {
                add(empty, new Span(max(start, candidate.start()), min(end, candidate.end()), appliedIndex));
            }
            add(unconfirmed, new Span(start, end, newestIndex));
        }
    }

    private static void add(NavigableMap<byte[], Span> spans, Span span) {
        if (isBefore(span.start(), span.end())) {
            cut(spans, span.start(), span.end());
            if (spans.size() >= MAX_SPANS) {
                spans.clear();
            }
            keep(spans, span);
        }
    }

    private static void keep(NavigableMap<byte[], Span> spans, Span span) {
        if (Math.max(span.start().length, span.end().length) <= MAX_BOUND_BYTES) {
            spans.put(span.start(), span);
        }
    }

    /** Removes the keys from {@code start} to {@code end} from all spans. */
    private static void cut(NavigableMap<byte[], Span> spans, byte[] start, byte[] end) {
        for (Span span : overlapping(spans, start, end)) {
            spans.remove(span.start());
            if (isBefore(span.start(), start)) {
                keep(spans, new Span(span.start(), start, span.since()));
            }
            if (isBefore(end, span.end()) && spans.size() < 2 * MAX_SPANS) {
                keep(spans, new Span(end, span.end(), span.since()));
            }
        }
    }

    private static List<Span> overlapping(NavigableMap<byte[], Span> spans, byte[] start, byte[] end) {
        if (!isBefore(start, end)) {
            return List.of();
        }
        Map.Entry<byte[], Span> below = spans.lowerEntry(start);
        byte[] from = below != null && isBefore(start, below.getValue().end()) ? below.getKey() : start;
        return List.copyOf(spans.subMap(from, end).values());
    }

    private static byte[] endOf(KeySpan span) {
        return span.end().map(Bytes::array).orElse(LAST);
    }

    private static boolean isBefore(byte[] one, byte[] other) {
        return Arrays.compareUnsigned(one, other) < 0;
    }

    private static byte[] min(byte[] one, byte[] other) {
        return isBefore(one, other) ? one : other;
    }

    private static byte[] max(byte[] one, byte[] other) {
        return isBefore(one, other) ? other : one;
    }
}
