package io.canvass.kv.store;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

import io.canvass.kv.store.model.KeySpan;
import io.canvass.raft.core.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Remembers how many keys recently counted spans had at a revision. Such a count never changes. The cache belongs to one
 * {@link Database}, so it ends when another state is installed. Forgetting a count changes no result. Thread-safe.
 */
final class KnownCounts {
    static final long MAX_BYTES = 1 << 20;

    /** Fewer keys are quickly counted again, and would only push out the useful counts. */
    private static final long MIN_COUNT = 100;
    /** Estimated heap overhead per count. */
    private static final int ENTRY_BYTES = 200;
    private static final Comparator<Place> ORDER = Comparator.comparingLong(Place::revision)
            .thenComparing(place -> place.span().end().isPresent())
            .thenComparing(place -> place.span().end().orElse(Bytes.EMPTY).array(), Arrays::compareUnsigned)
            .thenComparing(place -> place.span().start().array(), Arrays::compareUnsigned);

    private final long maxBytes;
    private final NavigableMap<Place, Long> counts = new TreeMap<>(ORDER);
    private final Deque<Place> oldestFirst = new ArrayDeque<>();
    private long bytes;

    private record Place(long revision, KeySpan span) {
        long bytes() {
            return (long) ENTRY_BYTES + span.start().size() + span.end().orElse(Bytes.EMPTY).size();
        }
    }

    /** The number of keys from {@code start} to the end of the span that was asked for. */
    record Known(Bytes start, long count) {}

    KnownCounts(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** The count with the same end and revision whose start is nearest at or before the span's. */
    synchronized Optional<Known> atOrBefore(KeySpan span, long revision) {
        return known(counts.floorEntry(new Place(revision, span)), span, revision);
    }

    /** Like {@link #atOrBefore}, for a later start. */
    synchronized Optional<Known> after(KeySpan span, long revision) {
        return known(counts.higherEntry(new Place(revision, span)), span, revision);
    }

    private static Optional<Known> known(Map.@Nullable Entry<Place, Long> found, KeySpan span, long revision) {
        return Optional.ofNullable(found)
                .filter(entry -> entry.getKey().revision() == revision && entry.getKey().span().end().equals(span.end()))
                .map(entry -> new Known(entry.getKey().span().start(), entry.getValue()));
    }

    synchronized void add(KeySpan span, long revision, long count) {
        Place place = new Place(revision, span);
        // A client chooses the bounds, so one span must not be able to empty the cache.
        if (count < MIN_COUNT || place.bytes() > maxBytes / 64 || counts.putIfAbsent(place, count) != null) {
            return;
        }
        oldestFirst.add(place);
        bytes += place.bytes();
        while (bytes > maxBytes) {
            Place oldest = oldestFirst.remove();
            counts.remove(oldest);
            bytes -= oldest.bytes();
        }
    }
}
