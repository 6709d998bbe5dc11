package io.canvass.kv.store;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.RangeQuery.Order;
import io.canvass.kv.store.model.RangeSelection;
import io.canvass.kv.store.model.RequiredPermission;
import io.canvass.kv.store.model.Right;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.kv.store.model.Validity;
import io.canvass.proto.kv.v1.Range;
import io.canvass.proto.kv.v1.Ranged;
import io.canvass.raft.core.Bytes;

/**
 * Reads one {@link Range} of any size from a {@link PinnedView}. The result's size is known before its entries are read, so the
 * caller can reserve memory or refuse. Call {@link #survey}, {@link #measure}, {@link #prepare} and then {@link #nextPage}, in this
 * order. Not thread-safe.
 */
public final class RangeRead {
    /** Estimated heap overhead per entry, in bytes. */
    private static final int ENTRY_BYTES = 128;
    private static final long MEASURED_BYTES = 256 << 10;

    private final PinnedView view;
    private final Range range;
    private final KeySpan span;
    private final long revision;
    private final RequiredPermission need;
    private final Encoding encoding;
    private final long limit;
    /** False if nobody asks for the {@link #summary}. */
    private boolean counts = true;

    /** The keys within the bounds on revisions. In the order of keys, the survey stops after one more than the limit. */
    private long matches;
    private long keyBytes;
    private int longestKey;
    private byte[] lastKey = new byte[0];
    private long count;
    private Size size = Size.NONE;
    /** The whole result, if the survey could keep it. */
    private final List<StoredValue> kept = new ArrayList<>();
    private List<SortedKeys.Ranked> sorted = List.of();
    private SlicedWalk walk;
    private long returned;

    /** The size of an entry in the caller's response. */
    public interface Encoding {
        /** @param entry its value is to be ignored */
        long bytesOf(StoredValue entry, int valueBytes);
    }

    /** @param largestBytes the heap for the largest entry */
    public record Size(long encodedBytes, long heapBytes, long largestBytes) {
        public static final Size NONE = new Size(0, 0, 0);

        public Size plus(Size other) {
            return new Size(encodedBytes + other.encodedBytes, heapBytes + other.heapBytes, Math.max(largestBytes, other.largestBytes));
        }
    }

    /** Throws like {@link PinnedView#readable}. */
    public RangeRead(PinnedView view, Range range, Encoding encoding) {
        this(view, range, Validity.span(range.getRange()),
                view.readable(range.getRevision() == 0 ? OptionalLong.empty() : OptionalLong.of(range.getRevision())),
                encoding);
    }

    private RangeRead(PinnedView view, Range range, KeySpan span, long revision, Encoding encoding) {
        this.view = view;
        this.range = range;
        this.span = span;
        this.revision = revision;
        this.encoding = encoding;
        need = RequiredPermission.on(Right.READ, span);
        limit = range.getLimit() == 0 ? Long.MAX_VALUE : range.getLimit();
        walk = fromTheStart();
    }

    /**
     * Reads the first entries that a span had just before a write, even if that revision is compacted. Call it while a
     * view from before the write {@linkplain PinnedView#keepHistory keeps the history}. It has no {@link #summary}.
     *
     * @param entries positive
     */
    public static RangeRead before(long revision, PinnedView view, KeySpan span, long entries, Encoding encoding) {
        Range first = Range.newBuilder().setLimit(entries).build();
        RangeRead read = new RangeRead(view, first, span, view.retained(revision - 1), encoding);
        read.counts = false;
        return read;
    }

    private SlicedWalk fromTheStart() {
        return new SlicedWalk(view, span, revision, isByKey() && range.getDescending() ? Order.DESCENDING : Order.ASCENDING, need);
    }

    private boolean isByKey() {
        return range.getOrder() == Range.Order.KEY;
    }

    /** Whether it takes a sort to know which entries the result has. */
    private boolean isCutAfterSorting() {
        return !isByKey() && range.getLimit() != 0;
    }

    /**
     * Counts the range, and finds the size of the result if that needs no sorting.
     *
     * @param keptBytes a result up to this size is kept, so that it is not read twice
     * @param maxEncodedBytes the survey stops above this size, and the read cannot continue
     */
    public void survey(long keptBytes, long maxEncodedBytes) {
        if (range.getContent() == Range.Content.COUNT) {
            count = countAll();
            return;
        }
        while (!walk.isDone() && !(isByKey() && matches > limit)) {
            walk.scan(() -> note(isByKey() ? keptBytes : 0));
            if (size.encodedBytes() > maxEncodedBytes) {
                return;
            }
        }
        count = walk.isDone() || !counts ? walk.visited() : countAll();
        if (counts && isByKey() && matches > limit && !range.getDescending() && !RangeSelection.hasBounds(range)) {
            // The next page will probably start here.
            view.counts().add(span.startingAt(KeySpan.after(lastKey)), revision, count - limit);
        }
        walk = fromTheStart();
    }

    private long countAll() {
        return new KeyCount(view, span, OptionalLong.of(revision)).get();
    }

    private boolean note(long keptBytes) {
        StoredValue entry = walk.withoutValue();
        if (!RangeSelection.matches(range, entry)) {
            return true;
        }
        matches++;
        if (isByKey() && matches > limit) {
            return false;
        }
        lastKey = walk.key();
        keyBytes += lastKey.length;
        longestKey = Math.max(longestKey, lastKey.length);
        if (kept.size() == matches - 1 && size.heapBytes() < keptBytes) {
            StoredValue whole = hasValues() ? walk.entry() : entry;
            add(whole, whole.value().size());
            kept.add(whole);
        } else if (!isCutAfterSorting()) {
            add(entry, hasValues() ? walk.valueBytes() : 0);
        }
        if (size.heapBytes() > keptBytes) {
            kept.clear();
        }
        return true;
    }

    private boolean hasValues() {
        return range.getContent() == Range.Content.ENTRIES;
    }

    private void add(StoredValue entry, int valueBytes) {
        long heapBytes = heapBytes(entry.key(), valueBytes);
        size = size.plus(new Size(encoding.bytesOf(entry, valueBytes), heapBytes, heapBytes));
    }

    private static long heapBytes(Bytes key, int valueBytes) {
        return (long) ENTRY_BYTES + key.size() + valueBytes;
    }

    /** The number of entries in the result. */
    public long entries() {
        return Math.min(matches, limit);
    }

    /** The heap that {@link #measure} needs while it runs, and {@link #prepare} from then on. */
    public long sortBytes() {
        if (isByKey()) {
            return 0;
        }
        long keys = Math.min(matches, SortedKeys.capacity(entries()));
        return keys * SortedKeys.ENTRY_BYTES + Math.min(keyBytes, keys * longestKey);
    }

    /** Completes {@link #size}. It keeps nothing, so that the caller can wait for memory afterwards. */
    public void measure() {
        if (isCutAfterSorting()) {
            prepare();
            while (hasMorePages()) {
                view.guard().scan(() -> nextPage(MEASURED_BYTES)).forEach(entry -> add(entry, entry.value().size()));
            }
            returned = 0;
        }
    }

    public Size size() {
        return size;
    }

    /** The heap that the survey has kept. */
    public long keptBytes() {
        return kept.isEmpty() ? 0 : size.heapBytes();
    }

    /** Frees what the survey has kept. The entries are then read again. */
    public void dropKept() {
        kept.clear();
    }

    /** The limit of a range that returns entries in the order of keys; 0 for any other range, and for one without a limit. */
    public int pageEntries() {
        return isByKey() && range.getContent() != Range.Content.COUNT ? Math.clamp(range.getLimit(), 0, Integer.MAX_VALUE) : 0;
    }

    /** The result without its entries. */
    public Ranged summary() {
        return Ranged.newBuilder().setCount(count).setMore(matches > limit).build();
    }

    /** Sorts the range, unless its order is that of the keys. */
    public void prepare() {
        if (isByKey() || matches == 0) {
            return;
        }
        SortedKeys keys = new SortedKeys(view, range, need, entries());
        SlicedWalk all = fromTheStart();
        while (!all.isDone()) {
            all.scan(() -> !RangeSelection.matches(range, all.withoutValue()) || keys.add(all.key(), all.state()));
            if (keys.isFull() && !all.isDone()) {
                keys.trim();
            }
        }
        sorted = keys.trim();
    }

    public boolean hasMorePages() {
        return returned < entries();
    }

    /**
     * Reads the next entries. It does not wait for other scans, because a response that has begun can no longer be refused.
     *
     * @param pageBytes the page ends with the entry that reaches this much heap; it may also end earlier, or be empty
     */
    public List<StoredValue> nextPage(long pageBytes) {
        Page page = new Page(pageBytes);
        if (!kept.isEmpty()) {
            kept.forEach(page::add);
        } else if (isByKey()) {
            walk.read(() -> {
                StoredValue entry = walk.withoutValue();
                return !RangeSelection.matches(range, entry) || page.add(hasValues() ? walk.entry() : entry);
            });
            if (walk.isDone() && hasMorePages()) {
                throw new IllegalStateException("A pinned range has fewer keys than before");
            }
        } else {
            view.guard().giveWay();
            view.read(need, (database, state) -> addSorted(page, database, state));
        }
        if (!hasMorePages()) {
            sorted = List.of();
        }
        return page.entries;
    }

    private Page addSorted(Page page, Database database, ReadView state) {
        StoredValue entry;
        do {
            entry = sorted.get((int) returned).entry(database, state);
            // A dropped value took as long to read as a returned one.
            page.bytesLeft -= hasValues() ? 0 : entry.value().size();
        } while (page.add(hasValues() ? entry : entry.withoutValue()));
        return page;
    }

    private final class Page {
        private final List<StoredValue> entries = new ArrayList<>();
        private long bytesLeft;

        Page(long bytes) {
            bytesLeft = bytes;
        }

        /** Returns whether the page takes another entry. */
        boolean add(StoredValue entry) {
            entries.add(entry);
            returned++;
            bytesLeft -= heapBytes(entry.key(), entry.value().size());
            return bytesLeft > 0 && hasMorePages();
        }
    }
}
