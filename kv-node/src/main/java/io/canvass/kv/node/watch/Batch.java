package io.canvass.kv.node.watch;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

import io.canvass.kv.node.watch.Delivery.Event;
import io.canvass.kv.store.KvQueries.Change;
import io.canvass.kv.store.KvQueries.Previous;
import io.canvass.kv.store.KvQueries.RevisionChanges;

/** Some whole revisions, and the watchers of a group that are still to get them. Not thread-safe. */
final class Batch implements GroupQueue.Next {
    /** Estimated heap overhead per change and per revision, in bytes. */
    private static final int OVERHEAD_BYTES = 200;

    private final List<Event> events;
    private final long through;
    private final WatchGroup.Mode mode;
    private final SequencedMap<Watcher, Share> shares = LinkedHashMap.newLinkedHashMap(1);

    /** Only the bounds of a watcher's events are kept, so that memory does not grow with changes times watchers. */
    private static final class Share {
        private int first;
        private int last;

        Share(int first) {
            this.first = first;
        }
    }

    /** @param through the last revision that the batch covers */
    Batch(List<Event> events, long through, WatchGroup.Mode mode) {
        this.events = events;
        this.through = through;
        this.mode = mode;
    }

    long through() {
        return through;
    }

    /** Finds those of its readers that the batch concerns. Call it once. */
    Batch match(SubscriptionIndex<Watcher> index, Predicate<Watcher> isReader) {
        for (int i = 0; i < events.size(); i++) {
            int at = i;
            Event event = events.get(i);
            index.find(event.change(), watcher -> {
                if (isReader.test(watcher) && isNew(event, watcher)) {
                    shares.computeIfAbsent(watcher, _ -> new Share(at)).last = at;
                }
            });
        }
        return this;
    }

    private static boolean isNew(Event event, Watcher watcher) {
        return event.revision() >= watcher.next() && watcher.wants(event.change());
    }

    /**
     * The next watcher's events. Only a batch of one revision can be large enough for parts.
     *
     * @param reserve gets their estimated heap; if it throws, nothing has changed
     */
    Delivery next(LongConsumer reserve) {
        if (isDone()) {
            return Delivery.AGAIN;
        }
        Map.Entry<Watcher, Share> first = shares.firstEntry();
        Watcher watcher = first.getKey();
        Share share = first.getValue();
        List<Event> own = new ArrayList<>();
        long heap = 0;
        for (int i = share.first; i <= share.last; i++) {
            Event event = events.get(i);
            if (watcher.filter().includes(event.change()) && isNew(event, watcher)) {
                int more = heapOf(event.change(), watcher.previous());
                boolean full = heap + more - (own.size() + 1L) * OVERHEAD_BYTES > mode.partBytes || own.size() == WatchGroup.PART_CHANGES;
                if (full && !own.isEmpty() && watcher.options().large() == Watcher.Large.IN_PARTS) {
                    reserve.accept(heap);
                    share.first = i;
                    return new Delivery.Events(watcher, own, event.revision(), false);
                }
                heap += more;
                own.add(event);
            }
        }
        reserve.accept(heap);
        shares.remove(watcher);
        return new Delivery.Events(watcher, own, watcher.state() == Watcher.State.LIVE ? own.getLast().revision() : through, true);
    }

    boolean isDone() {
        while (!shares.isEmpty() && shares.firstEntry().getKey().state() == Watcher.State.REMOVED) {
            shares.pollFirstEntry();
        }
        return shares.isEmpty();
    }

    static long heapOf(RevisionChanges revision) {
        long bytes = OVERHEAD_BYTES;
        for (Change change : revision.changes()) {
            bytes += heapOf(change, Previous.WITH);
        }
        return bytes;
    }

    static int heapOf(Change change, Previous previous) {
        return OVERHEAD_BYTES + change.bytes(previous);
    }
}
