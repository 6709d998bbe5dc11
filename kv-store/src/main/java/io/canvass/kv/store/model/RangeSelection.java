package io.canvass.kv.store.model;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

import io.canvass.proto.kv.v1.Range;
import io.canvass.proto.kv.v1.Ranged;

/** Filters, sorts and limits the entries of a {@link Range}. It keeps no more entries than the limit. Not thread-safe. */
public final class RangeSelection {
    private final Range range;
    private final Comparator<StoredValue> order;
    /** The entry that would be dropped next is at the head. */
    private final PriorityQueue<StoredValue> best;

    private long count;
    private boolean more;

    public RangeSelection(Range range) {
        this.range = range;
        Comparator<StoredValue> byKey = (one, other) -> Arrays.compareUnsigned(one.key().array(), other.key().array());
        Comparator<StoredValue> asked = switch (range.getOrder()) {
            case KEY -> byKey;
            case VERSION -> Comparator.comparingLong(StoredValue::version);
            case CREATE_REVISION -> Comparator.comparingLong(StoredValue::createRevision);
            case MOD_REVISION -> Comparator.comparingLong(StoredValue::modRevision);
            case VALUE -> (one, other) -> Arrays.compareUnsigned(one.value().array(), other.value().array());
            case UNRECOGNIZED -> throw new IllegalArgumentException("The range has an unknown order");
        };
        order = (range.getDescending() ? asked.reversed() : asked).thenComparing(byKey);
        best = new PriorityQueue<>(order.reversed());
    }

    /** Whether the entry lies within the range's bounds on revisions. */
    public static boolean matches(Range range, StoredValue entry) {
        return isWithin(entry.modRevision(), range.getMinModRevision(), range.getMaxModRevision())
                && isWithin(entry.createRevision(), range.getMinCreateRevision(), range.getMaxCreateRevision());
    }

    private static boolean isWithin(long revision, long min, long max) {
        return revision >= min && (max == 0 || revision <= max);
    }

    public static boolean hasBounds(Range range) {
        return (range.getMinModRevision() | range.getMaxModRevision() | range.getMinCreateRevision() | range.getMaxCreateRevision()) != 0;
    }

    /** Whether the first keys of the range decide the result: as many as the limit, and one more. */
    public static boolean needsOnlyFirstKeys(Range range) {
        return range.getLimit() != 0
                && range.getOrder() == Range.Order.KEY
                && !range.getDescending()
                && !isCounted(range)
                && !hasBounds(range);
    }

    private static boolean isCounted(Range range) {
        return range.getCounted() || range.getContent() == Range.Content.COUNT;
    }

    /** @param entry needs its value only if the range is sorted by value */
    public void offer(StoredValue entry) {
        count++;
        if (range.getContent() == Range.Content.COUNT || !matches(range, entry)) {
            return;
        }
        best.add(entry);
        if (range.getLimit() != 0 && best.size() > range.getLimit()) {
            best.remove();
            more = true;
        }
    }

    public long offered() {
        return count;
    }

    /** The entries to return, in order. */
    public List<StoredValue> selected() {
        return best.stream().sorted(order).toList();
    }

    /** The result without its entries. */
    public Ranged.Builder summary() {
        return Ranged.newBuilder().setCount(isCounted(range) ? count : 0).setMore(more);
    }
}
