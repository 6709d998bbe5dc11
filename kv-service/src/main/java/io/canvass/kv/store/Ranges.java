package io.canvass.kv.store;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

import com.google.protobuf.ByteString;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.RangeQuery;
import io.canvass.kv.store.model.RangeQuery.Content;
import io.canvass.kv.store.model.RangeQuery.Order;
import io.canvass.kv.store.model.StoreState;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.raft.core.Bytes;

/** Reads one page of a {@link RangeQuery}. Not thread-safe. */
final class Ranges {
    /** RocksDB reads a value in order to measure it, so a page of sizes ends after this many measured bytes. */
    static final long MAX_MEASURED_BYTES = 32 << 20;

    private final RangeQuery query;
    private final KeyWalk walk;

    private final List<StoredValue> items = new ArrayList<>();
    private final List<Integer> valueBytes = new ArrayList<>();
    private final List<Bytes> folders = new ArrayList<>();
    private Optional<Bytes> last = Optional.empty();
    private long count;
    private long bytes;
    private long measuredBytes;

    private Ranges(RangeQuery query, KeyWalk walk) {
        this.query = query;
        this.walk = walk;
    }

    static KvQueries.RangePage page(Database database, ReadView view, RangeQuery query) {
        long revision = view.revision(query.revision());
        StoreState state = view.state();
        if (isCountOfAll(query) && revision == state.revision() && state.keyCount() <= query.limit()) {
            return new KvQueries.RangePage(revision, List.of(), List.of(), List.of(), state.keyCount(), false, Optional.empty());
        }
        try (KeyWalk walk = revision == state.revision()
                ? new KeyWalk.Current(database, view, query.span())
                : new KeyWalk.Past(database, view.options(), query.span(), revision)) {
            return new Ranges(query, walk).read(revision);
        }
    }

    private static boolean isCountOfAll(RangeQuery query) {
        return query.content() == Content.COUNT
                && query.span().equals(KeySpan.ALL)
                && query.separator().isEmpty()
                && query.after().isEmpty();
    }

    private KvQueries.RangePage read(long revision) {
        boolean more = !query.span().isEmpty() && begin() && fill();
        return new KvQueries.RangePage(revision, items, valueBytes, folders, count, more, last);
    }

    /** Moves to the page's first key. Returns false if the page must be empty. */
    private boolean begin() {
        byte[] start = query.span().start().array();
        if (query.order() == Order.DESCENDING) {
            Optional<Bytes> end = query.after()
                    .filter(after -> query.span().endsAfter(after.array()))
                    .or(query.span()::end);
            end.map(Bytes::array).ifPresentOrElse(walk::lastBefore, walk::last);
            return true;
        }
        if (query.after().isPresent()) {
            byte[] after = query.after().get().array();
            Optional<byte[]> behind =
                    isFolder(after) ? KeySpan.endOf(after) : Optional.of(KeySpan.after(after));
            if (behind.isEmpty()) {
                return false;
            }
            start = Arrays.compareUnsigned(behind.get(), start) > 0 ? behind.get() : start;
        }
        walk.first(start);
        return true;
    }

    /** A result with a separator after the prefix must be a folder, because such keys are never returned as items. */
    private boolean isFolder(byte[] last) {
        return folderOf(last).isPresent();
    }

    /** @return whether more results follow this page */
    private boolean fill() {
        while (walk.isValid()) {
            if (count == query.limit()) {
                return true;
            }
            Optional<Bytes> folder = folderOf(walk.key());
            boolean fits = folder.isPresent() ? addFolder(folder.get()) : addItem();
            if (!fits) {
                return true;
            }
            if (!advance(folder)) {
                return false;
            }
        }
        return false;
    }

    private boolean addFolder(Bytes folder) {
        if (!hasRoom(folder.size())) {
            return false;
        }
        if (query.content() != Content.COUNT) {
            folders.add(folder);
        }
        count++;
        last = Optional.of(folder);
        return true;
    }

    private boolean addItem() {
        Bytes key = Bytes.wrap(walk.key());
        if (query.content() == Content.SIZES) {
            if (measuredBytes >= MAX_MEASURED_BYTES || !hasRoom(key.size())) {
                return false;
            }
            items.add(walk.state().entry(key.array(), ByteString.EMPTY));
            valueBytes.add(walk.valueBytes());
            measuredBytes += valueBytes.getLast();
        } else if (query.content() != Content.COUNT) {
            StoredValue entry = walk.entry();
            StoredValue item = query.content() == Content.KEYS ? entry.withoutValue() : entry;
            if (!hasRoom((long) key.size() + item.value().size())) {
                return false;
            }
            items.add(item);
        }
        count++;
        last = Optional.of(key);
        return true;
    }

    private boolean hasRoom(long more) {
        bytes += more;
        return query.content() == Content.COUNT || bytes <= query.maxBytes() || count == 0;
    }

    /** @return false if no key can follow this folder */
    private boolean advance(Optional<Bytes> folder) {
        if (query.order() == Order.DESCENDING) {
            folder.map(Bytes::array).ifPresentOrElse(walk::lastBefore, walk::previous);
            return true;
        }
        if (folder.isEmpty()) {
            walk.next();
            return true;
        }
        Optional<byte[]> end = KeySpan.endOf(folder.get().array());
        end.ifPresent(walk::first);
        return end.isPresent();
    }

    private Optional<Bytes> folderOf(byte[] key) {
        if (query.separator().isEmpty()) {
            return Optional.empty();
        }
        byte[] separator = query.separator().get().array();
        for (int at = query.span().prefixBytes(); at + separator.length <= key.length; at++) {
            if (Arrays.equals(key, at, at + separator.length, separator, 0, separator.length)) {
                return Optional.of(Bytes.wrap(Arrays.copyOf(key, at + separator.length)));
            }
        }
        return Optional.empty();
    }
}
