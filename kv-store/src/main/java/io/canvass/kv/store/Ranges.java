package io.canvass.kv.store;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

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
        try (KeyWalk walk = KeyWalk.open(database, view, query.span(), revision, query.order())) {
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
        Optional<KeySpan> rest = query.after().isPresent() ? after(query.after().get().array()) : Optional.of(query.span());
        boolean more = start(rest) && fill();
        return new KvQueries.RangePage(revision, items, valueBytes, folders, count, more, last);
    }

    private boolean start(Optional<KeySpan> rest) {
        rest.ifPresent(walk::start);
        return rest.isPresent();
    }

    /** The keys that follow a result; empty if none can. A result with a separator after the prefix is always a folder. */
    private Optional<KeySpan> after(byte[] result) {
        if (query.order() == Order.DESCENDING) {
            return Optional.of(query.span().endingBefore(result));
        }
        return (folderOf(result).isPresent() ? KeySpan.endOf(result) : Optional.of(KeySpan.after(result))).map(query.span()::startingAt);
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
            if (folder.isEmpty()) {
                walk.next();
            } else if (!start(after(folder.get().array()))) {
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
            items.add(walk.withoutValue());
            valueBytes.add(walk.valueBytes());
            measuredBytes += valueBytes.getLast();
        } else if (query.content() != Content.COUNT) {
            StoredValue item = query.content() == Content.KEYS ? walk.withoutValue() : walk.entry();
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
