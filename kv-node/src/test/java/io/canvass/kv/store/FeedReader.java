package io.canvass.kv.store;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

import io.canvass.kv.store.KvQueries.Change;
import io.canvass.kv.store.KvQueries.FeedPage;
import io.canvass.kv.store.KvQueries.FeedPosition;
import io.canvass.kv.store.KvQueries.Previous;
import io.canvass.kv.store.KvQueries.RevisionChanges;
import io.canvass.kv.store.model.RevisionCompactedException;
import io.canvass.raft.simulation.InvariantViolation;

/** A simulated watcher. It reads changes in small pages and switches between replicas. */
final class FeedReader {
    private static final int PAGE = 2;

    private final SplittableRandom random;
    private final TreeMap<Long, List<String>> seen = new TreeMap<>();
    private FeedPosition position = FeedPosition.at(1);
    /** The revision from which this reader has seen every change. */
    private long since = 1;
    private long through;

    FeedReader(int number) {
        random = new SplittableRandom(number);
    }

    void mayRead(int replica, ServiceMachine machine) {
        if (random.nextInt(8) > 0 || machine.store().revision() < position.revision()) {
            return;
        }
        try {
            for (int pages = random.nextInt(6); pages >= 0 && machine.store().revision() >= position.revision(); pages--) {
                take(replica, machine.queries().changes(position, PAGE, Long.MAX_VALUE, Previous.WITHOUT));
            }
        } catch (RevisionCompactedException e) {
            // The reader's position was compacted, so it starts over from the current state.
            since = machine.store().revision() + 1;
            position = FeedPosition.at(since);
            through = since - 1;
            seen.clear();
        }
    }

    private void take(int replica, FeedPage page) {
        for (RevisionChanges changes : page.revisions()) {
            if (changes.revision() < position.revision() || changes.revision() <= through) {
                throw new InvariantViolation("EachRevisionOnce", "revision " + changes.revision() + " was delivered again by n"
                        + replica + " after " + through);
            }
            List<String> words = seen.computeIfAbsent(changes.revision(), revision -> new ArrayList<>());
            changes.changes().forEach(change -> words.add(word(change)));
        }
        if (page.through() < through) {
            throw new InvariantViolation("EachRevisionOnce", "progress fell from " + through + " to " + page.through());
        }
        through = page.through();
        position = page.next();
    }

    private static String word(Change change) {
        return switch (change) {
            case Change.Put put -> "put " + TestLog.hex(TestLog.string(put.entry().key()));
            case Change.Delete delete -> "delete " + TestLog.hex(TestLog.string(delete.key()));
            case Change.Lock lock -> "lock " + TestLog.hex(TestLog.string(lock.name()));
        };
    }

    /** Checks that every revision was delivered once and completely. */
    void requireInOrder(StoreModel model) {
        for (long revision = since; revision <= through; revision++) {
            List<String> told = seen.getOrDefault(revision, List.of());
            if (!told.equals(model.changes(revision))) {
                throw new InvariantViolation("EachRevisionOnce", "of revision " + revision + " a watcher received " + told
                        + " instead of " + model.changes(revision));
            }
        }
        for (Map.Entry<Long, List<String>> more : seen.tailMap(through, false).entrySet()) {
            List<String> all = model.changes(more.getKey());
            if (more.getValue().size() > all.size()
                    || !more.getValue().equals(all.subList(0, more.getValue().size()))) {
                throw new InvariantViolation("EachRevisionOnce", "of revision " + more.getKey() + " a watcher received "
                        + more.getValue() + " instead of " + all);
            }
        }
    }
}
