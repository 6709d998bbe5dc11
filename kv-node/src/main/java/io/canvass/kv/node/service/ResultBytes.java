package io.canvass.kv.node.service;

import java.util.List;

import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.KvReader;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.raft.core.Bytes;

/** Estimates the heap that the results of reads use. */
final class ResultBytes {
    /** The objects around one entry. */
    private static final long ITEM_BYTES = 128;

    private ResultBytes() {}

    static long of(KvReader.Lookup lookup) {
        return lookup.value().isPresent() ? of(lookup.value().get()) : 0;
    }

    static long of(KvQueries.RangePage page) {
        return page.items().stream().mapToLong(ResultBytes::of).sum() + ofKeys(page.folders());
    }

    static long of(KvQueries.History history) {
        return history.versions().stream().mapToLong(version -> version.value().map(ResultBytes::of).orElse(ITEM_BYTES)).sum();
    }

    static long of(KvQueries.RecentChanges recent) {
        return recent.changes().stream().mapToLong(change -> 2 * ITEM_BYTES + change.key().size()).sum();
    }

    static long of(KvQueries.LeasePage page) {
        return page.leases().size() * ITEM_BYTES;
    }

    static long of(KvQueries.LockQueue queue) {
        return queue.waiting().stream().mapToLong(ticket -> ITEM_BYTES + ticket.getOwner().size()).sum();
    }

    static long of(KvQueries.LockPage page) {
        return page.queues().stream().mapToLong(lock -> 2 * ITEM_BYTES + lock.name().size() + lock.holder().getOwner().size() + of(lock.queue())).sum();
    }

    static long ofKeys(List<Bytes> keys) {
        return keys.stream().mapToLong(key -> ITEM_BYTES + key.size()).sum();
    }

    private static long of(StoredValue entry) {
        return ITEM_BYTES + entry.key().size() + entry.value().size();
    }
}
