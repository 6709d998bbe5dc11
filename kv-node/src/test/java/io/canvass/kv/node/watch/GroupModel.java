package io.canvass.kv.node.watch;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.canvass.kv.node.watch.Delivery.End;
import io.canvass.kv.store.KvQueries.Change;
import io.canvass.kv.store.KvQueries.Previous;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.raft.core.Bytes;
import org.jspecify.annotations.Nullable;

import static org.assertj.core.api.Assertions.assertThat;

/** What the client of one group must get. It knows the writes, and nothing about how the group works. */
final class GroupModel {
    private static final int NAME_BYTES = 10;

    /** One change as the test made it. A value is named by its first characters. */
    record Written(long revision, String key, Optional<String> value, Optional<String> previous) {}

    private static final class Expected {
        private final Deque<Written> unsent = new ArrayDeque<>();
        private final long first;
        /** The lowest valid progress. */
        private long least;
        private boolean caughtUp;

        Expected(long first, long least, boolean caughtUp) {
            this.first = first;
            this.least = least;
            this.caughtUp = caughtUp;
        }
    }

    private final List<Written> log;
    private final boolean neverOverflows;
    private final Map<String, Integer> seen;
    private final Map<Watcher, Expected> watchers = new LinkedHashMap<>();
    private final Map<Watcher, Long> compactedStarts = new HashMap<>();
    private final Deque<Long> requests = new ArrayDeque<>();
    private long compactRevision;
    private @Nullable Watcher inParts;

    /** @param seen counts the kinds of outcome, so that a test can tell that it reached them */
    GroupModel(List<Written> log, boolean neverOverflows, Map<String, Integer> seen) {
        this.log = log;
        this.neverOverflows = neverOverflows;
        this.seen = seen;
    }

    List<Watcher> watchers() {
        return List.copyOf(watchers.keySet());
    }

    void added(Watcher watcher, long revision) {
        long first = watcher.options().from().orElse(revision + 1);
        Expected expected = new Expected(first, watcher.options().from().orElse(revision), first > revision);
        watchers.put(watcher, expected);
        log.forEach(change -> expect(watcher, expected, change));
        if (first < compactRevision) {
            compactedStarts.put(watcher, compactRevision);
        }
    }

    void removed(Watcher watcher) {
        watchers.remove(watcher);
        compactedStarts.remove(watcher);
    }

    void written(Written change) {
        watchers.forEach((watcher, expected) -> expect(watcher, expected, change));
    }

    private static void expect(Watcher watcher, Expected expected, Written change) {
        if (change.revision() >= expected.first
                && watcher.options().span().contains(Bytes.ofUtf8(change.key()))
                && watcher.options().kinds().contains(change.value().isPresent() ? Watcher.Kind.PUT : Watcher.Kind.DELETE)) {
            expected.unsent.add(change);
        }
    }

    void compacted(long revision) {
        compactRevision = revision;
    }

    void progressRequested(long revision) {
        requests.add(revision);
    }

    /** @param revision the store's revision */
    void check(Delivery delivery, long revision) {
        if (inParts != null && !(delivery instanceof Delivery.Again)) {
            assertThat(delivery).as("the delivery after a part")
                    .isInstanceOfSatisfying(Delivery.Events.class, events -> assertThat(events.watcher()).isSameAs(inParts));
        }
        switch (delivery) {
            case Delivery.Idle _, Delivery.Again _, End _ -> {}
            case Delivery.Events events -> check(events);
            case Delivery.Progress(Watcher watcher, long progress) -> {
                assertThat(watcher.options().idle()).isEqualTo(Watcher.Idle.PROGRESS);
                checkProgress(watcher, progress, revision);
                count("progress");
            }
            case Delivery.ProgressOfAll(long progress) -> {
                assertThat(watchers).as("watchers of an answered request").isNotEmpty();
                assertThat(requests.poll()).as("the oldest request").isNotNull().isLessThanOrEqualTo(progress);
                watchers.keySet().forEach(watcher -> checkProgress(watcher, progress, revision));
                count("progress of all");
            }
            case Delivery.Large large -> check(whole(large));
            case Delivery.Compacted compacted -> check(compacted.watcher(), compacted);
        }
    }

    static Delivery.Events whole(Delivery.Large large) {
        List<Delivery.Event> events = new ArrayList<>();
        large.pages().accept(events::addAll);
        return new Delivery.Events(large.watcher(), events, large.revision(), true);
    }

    private void check(Delivery.Events events) {
        Watcher watcher = events.watcher();
        Expected expected = expected(watcher);
        assertThat(compactedStarts).as("watchers that start too early").doesNotContainKey(watcher);
        assertThat(events.events()).isNotEmpty();
        long last = 0;
        for (Delivery.Event event : events.events()) {
            Written wanted = expected.unsent.poll();
            Written got = written(event);
            assertThat(wanted).as("expected instead of %s", got).isNotNull();
            boolean mayLackPrevious = watcher.previous() == Previous.WITHOUT
                    || (event.revision() <= compactRevision && !(expected.caughtUp && neverOverflows));
            assertThat(got).isEqualTo(mayLackPrevious && got.previous().isEmpty()
                    ? new Written(wanted.revision(), wanted.key(), wanted.value(), Optional.empty())
                    : wanted);
            last = event.revision();
            if (last < compactRevision) {
                count("event after its compaction");
            }
        }
        assertThat(events.through()).isGreaterThanOrEqualTo(last);
        expected.least = Math.max(expected.least, last);
        inParts = events.complete() ? null : watcher;
        if (events.complete()) {
            assertThat(nextRevision(expected)).as("the next change after whole revisions").isGreaterThan(events.through());
        } else {
            assertThat(watcher.options().large()).isEqualTo(Watcher.Large.IN_PARTS);
            assertThat(nextRevision(expected)).as("the next change after a part").isEqualTo(last);
            count("part");
        }
    }

    private void checkProgress(Watcher watcher, long progress, long revision) {
        Expected expected = expected(watcher);
        assertThat(progress).as("progress").isPositive().isGreaterThanOrEqualTo(expected.least).isLessThanOrEqualTo(revision);
        assertThat(nextRevision(expected)).as("the next change after progress").isGreaterThan(progress);
        expected.least = progress;
        expected.caughtUp = true;
    }

    private void check(Watcher watcher, Delivery.Compacted compacted) {
        Expected expected = watchers.get(watcher);
        if (expected == null) {
            return;
        }
        assertThat(compacted.compactRevision()).isBetween(expected.first + 1, compactRevision);
        if (expected.caughtUp) {
            assertThat(neverOverflows).as("a watcher that had caught up was cancelled").isFalse();
        }
        count(expected.caughtUp ? "slow and compacted" : "start compacted");
        removed(watcher);
    }

    /** Call it when the hub and the group are idle. */
    void checkComplete() {
        watchers.values().forEach(expected -> assertThat(expected.unsent).as("changes that never came").isEmpty());
        assertThat(compactedStarts).as("watchers that start too early").isEmpty();
        requests.clear();
    }

    boolean answersRequests(long revision) {
        return !watchers.isEmpty() && watchers.values().stream().allMatch(expected -> expected.least <= revision);
    }

    int openRequests() {
        return requests.size();
    }

    private Expected expected(Watcher watcher) {
        return Optional.ofNullable(watchers.get(watcher)).orElseThrow(() -> new AssertionError("Delivery for a removed watcher"));
    }

    private static long nextRevision(Expected expected) {
        return expected.unsent.isEmpty() ? Long.MAX_VALUE : expected.unsent.getFirst().revision();
    }

    private void count(String outcome) {
        seen.merge(outcome, 1, Integer::sum);
    }

    private static Written written(Delivery.Event event) {
        return switch (event.change()) {
            case Change.Put put -> new Written(
                    event.revision(), put.entry().key().toUtf8(), Optional.of(name(put.entry())), put.previous().map(GroupModel::name));
            case Change.Delete delete ->
                new Written(event.revision(), delete.key().toUtf8(), Optional.empty(), delete.previous().map(GroupModel::name));
            case Change.Lock lock -> throw new AssertionError("Got " + lock);
        };
    }

    private static String name(StoredValue entry) {
        byte[] value = entry.value().array();
        return new String(value, 0, Math.min(value.length, NAME_BYTES), StandardCharsets.UTF_8).strip();
    }
}
