package io.canvass.kv.node.service.locks;

import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.RangeQuery;
import io.canvass.kv.store.model.RevisionCompactedException;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.raft.core.Bytes;

/**
 * The oldest keys of a prefix, in the order of their creation. A prefix can hold any number of keys, so only as many are kept
 * as fit into {@link #MAX_BYTES}. Not thread-safe.
 */
final class OldestKeys {
    /** More than a thousand keys of the usual length. */
    static final long MAX_BYTES = 256L << 10;

    private static final long PLACE_BYTES = 128;
    private static final int PAGE_ITEMS = 1000;
    private static final long PAGE_BYTES = 64L << 10;

    private final NavigableSet<Place> byAge = new TreeSet<>(Comparator.comparingLong(Place::createRevision)
            .thenComparing(place -> place.key().array(), Arrays::compareUnsigned));
    private final Map<Bytes, Place> byKey = new HashMap<>();
    private final long readRevision;
    private long bytes;

    /** Whether younger keys were left out. */
    private boolean cut;

    /** A key's place in its queue. A key that is deleted and written again gets a new one. */
    record Place(Bytes key, long createRevision) {}

    private OldestKeys(long readRevision) {
        this.readRevision = readRevision;
    }

    /** Reads all keys of the prefix at one revision. */
    static OldestKeys read(KvQueries queries, Bytes prefix) {
        RangeQuery all = RangeQuery.of(KeySpan.prefix(prefix), PAGE_ITEMS, PAGE_BYTES).only(RangeQuery.Content.KEYS);
        while (true) {
            KvQueries.RangePage page = queries.range(all);
            OldestKeys keys = new OldestKeys(page.revision());
            page.items().forEach(keys::add);
            try {
                while (page.more()) {
                    page = queries.range(all.at(keys.readRevision).after(page.last().orElseThrow()));
                    page.items().forEach(keys::add);
                }
                return keys;
            } catch (RevisionCompactedException _) {
                // A compaction overtook the pages. Start again at the current revision.
            }
        }
    }

    long readRevision() {
        return readRevision;
    }

    /** Notes a key that is new or was written again. */
    void add(StoredValue entry) {
        Place place = new Place(entry.key(), entry.createRevision());
        if (byKey.containsKey(place.key()) || (cut && byAge.higher(place) == null)) {
            return;
        }
        byAge.add(place);
        byKey.put(place.key(), place);
        bytes += PLACE_BYTES + place.key().size();
        while (bytes > MAX_BYTES) {
            remove(byAge.last().key());
            cut = true;
        }
    }

    void remove(Bytes key) {
        Place place = byKey.remove(key);
        if (place != null) {
            byAge.remove(place);
            bytes -= PLACE_BYTES + key.size();
        }
    }

    /** Whether all kept keys are deleted, so that the prefix must be read again to find the first. */
    boolean isUsedUp() {
        return cut && byAge.isEmpty();
    }

    Optional<Place> first() {
        return byAge.isEmpty() ? Optional.empty() : Optional.of(byAge.first());
    }

    /** The first key, and those that were created in the same revision. */
    List<Bytes> firstKeys() {
        return byAge.stream().takeWhile(place -> place.createRevision() == byAge.first().createRevision()).map(Place::key).toList();
    }
}
