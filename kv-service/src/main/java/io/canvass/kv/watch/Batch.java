package io.canvass.kv.watch;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

import io.canvass.kv.store.KvQueries.Change;
import io.canvass.kv.store.KvQueries.FeedPage;
import io.canvass.kv.store.KvQueries.RevisionChanges;
import io.canvass.kv.watch.Delivery.Event;

/** Some whole revisions, and the watchers of a group that are still to get them. Not thread-safe. */
final class Batch {
    /** Revisions are combined up to these limits. Many clients accept only 4 MiB in one message. */
    static final long MAX_BYTES = 1L << 20;

    static final int MAX_CHANGES = 1000;

    private final List<Event> events = new ArrayList<>();
    private final long through;
    private final Deque<Share> shares = new ArrayDeque<>();

    /** Only the bounds of a watcher's events are kept, so that memory does not grow with changes times watchers. */
    private static final class Share {
        private final Watcher watcher;
        private int first;
        private int last;
        /** Where the part after the peeked one begins. */
        private int rest;

        Share(Watcher watcher, int first) {
            this.watcher = watcher;
            this.first = first;
        }
    }

    private Batch(long through) {
        this.through = through;
    }

    static Batch live(List<SharedRevision> revisions) {
        Batch batch = new Batch(revisions.getLast().revision());
        revisions.forEach(revision -> batch.add(revision.revision(), revision.changes()));
        return batch;
    }

    /** Leaves out a revision that continues on the next page. */
    static Batch of(FeedPage page) {
        Batch batch = new Batch(page.through());
        page.revisions().stream()
                .filter(RevisionChanges::complete)
                .forEach(revision -> batch.add(revision.revision(), revision.changes()));
        return batch;
    }

    private void add(long revision, List<Change> changes) {
        changes.forEach(change -> events.add(new Event(revision, change)));
    }

    /** The last revision that the batch covers. */
    long through() {
        return through;
    }

    /** Finds those of its readers that the batch concerns. Call it once. */
    void match(SubscriptionIndex index, Predicate<Watcher> isReader) {
        IdentityHashMap<Watcher, Share> found = new IdentityHashMap<>();
        for (int i = 0; i < events.size(); i++) {
            int at = i;
            Event event = events.get(i);
            index.find(event.change(), subscription -> {
                if (subscription instanceof Watcher watcher && isReader.test(watcher) && isNew(event, watcher)) {
                    Share share = found.get(watcher);
                    if (share == null) {
                        share = new Share(watcher, at);
                        found.put(watcher, share);
                        shares.add(share);
                    }
                    share.last = at;
                }
            });
        }
    }

    private static boolean isNew(Event event, Watcher watcher) {
        return event.revision() >= watcher.next() && watcher.wants(event.change());
    }

    /**
     * The next delivery, until {@link #sent} is called. Empty if no watcher is left. Only a batch of one revision can be
     * large enough for parts.
     */
    Optional<Delivery.Events> peek() {
        while (!shares.isEmpty() && shares.getFirst().watcher.state() == Watcher.State.REMOVED) {
            shares.remove();
        }
        if (shares.isEmpty()) {
            return Optional.empty();
        }
        Share share = shares.getFirst();
        Watcher watcher = share.watcher;
        List<Event> own = new ArrayList<>();
        long bytes = 0;
        for (int i = share.first; i <= share.last; i++) {
            Event event = events.get(i);
            if (watcher.filter().includes(event.change()) && isNew(event, watcher)) {
                bytes += watcher.bytesOf(event.change());
                if (bytes > WatchGroup.PART_BYTES && !own.isEmpty() && watcher.options().large() == Watcher.Large.IN_PARTS) {
                    share.rest = i;
                    return Optional.of(new Delivery.Events(watcher, own, event.revision(), false));
                }
                own.add(event);
            }
        }
        long covered = watcher.state() == Watcher.State.LIVE ? own.getLast().revision() : through;
        return Optional.of(new Delivery.Events(watcher, own, covered, true));
    }

    void sent(Delivery.Events peeked) {
        if (peeked.complete()) {
            shares.remove().watcher.skipTo(through + 1);
        } else {
            shares.getFirst().first = shares.getFirst().rest;
        }
    }

    boolean isDone() {
        return shares.isEmpty();
    }
}
