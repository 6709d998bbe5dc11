package io.canvass.kv.node.simulation;

import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.KvStore;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.simulation.ClusterRun;

/** Every revision, as the first replica to apply it had it. The clients compare all that they are told with it. */
final class History {
    private final ClusterRun run;
    private final NavigableMap<Long, Revision> revisions = new TreeMap<>();
    private final Map<Bytes, NavigableMap<Long, Optional<StoredValue>>> keys = new HashMap<>();
    /** The revision of each value. No two writes have the same one. */
    private final Map<Bytes, Long> written = new HashMap<>();
    private final Set<Bytes> refused = new HashSet<>();
    private final Map<Bytes, Runnable> onDeletion = new HashMap<>();
    private long last;
    private long acknowledged;

    /** @param changes those of keys, not of locks */
    record Revision(long number, long atNanos, List<KvQueries.Change> changes) {}

    History(ClusterRun run) {
        this.run = run;
    }

    void follow(KvStore store) {
        if (store.revision() > last) {
            KvQueries.FeedPage page = store.queries().retainedChanges(
                    KvQueries.FeedPosition.at(last + 1), Integer.MAX_VALUE, Long.MAX_VALUE, KvQueries.Previous.WITHOUT);
            page.revisions().forEach(revision -> add(revision.revision(), ofKeys(revision.changes())));
            last = page.through();
        }
    }

    static List<KvQueries.Change> ofKeys(List<KvQueries.Change> changes) {
        return changes.stream().filter(change -> !(change instanceof KvQueries.Change.Lock)).toList();
    }

    private void add(long number, List<KvQueries.Change> changes) {
        if (!changes.isEmpty()) {
            revisions.put(number, new Revision(number, run.now(), changes));
        }
        for (KvQueries.Change change : changes) {
            if (change instanceof KvQueries.Change.Put(StoredValue entry, var _, var _)) {
                versionsOf(entry.key()).put(number, Optional.of(entry));
                Long earlier = entry.value().size() == 0 ? null : written.put(entry.value(), number);
                Checks.require(earlier == null && !refused.contains(entry.value()), "AtMostOnce",
                        () -> "revision " + number + " has a write that was " + (earlier == null ? "refused" : "applied at " + earlier));
            } else if (change instanceof KvQueries.Change.Delete(Bytes key, var _, var _)) {
                versionsOf(key).put(number, Optional.empty());
                Optional.ofNullable(onDeletion.remove(key)).ifPresent(Runnable::run);
            }
        }
    }

    private NavigableMap<Long, Optional<StoredValue>> versionsOf(Bytes key) {
        return keys.computeIfAbsent(key, _ -> new TreeMap<>(Map.of(0L, Optional.empty())));
    }

    long last() {
        return last;
    }

    Optional<StoredValue> valueAt(Bytes key, long revision) {
        return Objects.requireNonNull(versionsOf(key).floorEntry(revision)).getValue();
    }

    /** All keys that exist at this revision, in order. */
    List<StoredValue> valuesAt(long revision) {
        return keys.keySet().stream()
                .sorted(Comparator.comparing(Bytes::array, Arrays::compareUnsigned))
                .flatMap(key -> valueAt(key, revision).stream())
                .toList();
    }

    /** The first revision from this one on that changes a key. */
    Optional<Revision> from(long revision) {
        return Optional.ofNullable(revisions.ceilingEntry(revision)).map(Map.Entry::getValue);
    }

    /** 0 if the value was never written. */
    long revisionOf(Bytes value) {
        return written.getOrDefault(value, 0L);
    }

    /** A client was told that this write is not applied. */
    void refused(Bytes value) {
        refused.add(value);
        Checks.require(!written.containsKey(value), "AtMostOnce",
                () -> "the write at revision " + revisionOf(value) + " was reported as not applied");
    }

    void onDeletion(Bytes key, Runnable action) {
        onDeletion.put(key, action);
    }

    /** The highest revision that any client has been told. What begins now must see it. */
    long acknowledged() {
        return acknowledged;
    }

    void acknowledge(long revision) {
        acknowledged = Math.max(acknowledged, revision);
    }
}
