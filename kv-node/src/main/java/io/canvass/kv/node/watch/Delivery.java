package io.canvass.kv.node.watch;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

import io.canvass.kv.store.KvQueries.Change;
import io.canvass.kv.store.KvQueries.RevisionChanges;

/** The next thing to tell the client of a {@link WatchGroup}. */
public sealed interface Delivery {
    Delivery AGAIN = new Again();

    /** There is nothing to send until the group signals. */
    record Idle() implements Delivery {}

    /** There is nothing to send yet. Poll again. */
    record Again() implements Delivery {}

    /** A change may have its previous value even if the watcher did not ask for it. */
    record Event(long revision, Change change) {
        static List<Event> allOf(RevisionChanges revision) {
            return revision.changes().stream().map(change -> new Event(revision.revision(), change)).toList();
        }
    }

    /**
     * Whole revisions, or a part of one for a watcher that allows parts.
     *
     * @param events in order; never empty
     * @param through the watcher has got all changes up to this revision, once the last part is sent
     * @param complete false if the next delivery continues the revision
     */
    record Events(Watcher watcher, List<Event> events, long through, boolean complete) implements Delivery {
        /** The events, grouped by revision. */
        public List<RevisionChanges> revisions() {
            List<RevisionChanges> revisions = new ArrayList<>();
            List<Change> changes = new ArrayList<>();
            for (int i = 0; i < events.size(); i++) {
                changes.add(events.get(i).change());
                if (i + 1 == events.size() || events.get(i + 1).revision() != events.get(i).revision()) {
                    revisions.add(new RevisionChanges(events.get(i).revision(), changes, complete));
                    changes.clear();
                }
            }
            return revisions;
        }
    }

    /**
     * A revision that exceeds a part, for a watcher that needs it in one piece. If it cannot be sent, the stream must end.
     *
     * @param pages reads the events from history at each call, and passes them to its argument
     */
    record Large(Watcher watcher, long revision, Consumer<Consumer<List<Event>>> pages) implements Delivery {}

    /** All changes up to this revision were delivered to the watcher. */
    record Progress(Watcher watcher, long revision) implements Delivery {}

    /** All changes up to this revision were delivered to all watchers. */
    record ProgressOfAll(long revision) implements Delivery {}

    /** The watcher was removed, because it needs a revision below this one. The others continue. */
    record Compacted(Watcher watcher, long compactRevision) implements Delivery {}

    /** No watcher of the group can continue. The client can resume them. */
    enum End implements Delivery {
        SHUTDOWN,
        /** The node can no longer read its state. */
        DAMAGED,
        /** A revision was compacted between its parts. */
        COMPACTED,
        /** The caller has lost its right to read a watcher's keys. */
        REVOKED
    }
}
