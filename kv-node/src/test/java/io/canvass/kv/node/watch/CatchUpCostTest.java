package io.canvass.kv.node.watch;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.canvass.kv.node.watch.Delivery.Event;
import io.canvass.kv.node.watch.WatchGroup.Mode;
import io.canvass.kv.node.watch.Watcher.Kind;
import io.canvass.kv.store.ChangeScan;
import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.KvQueries.Change;
import io.canvass.kv.store.KvQueries.FeedPosition;
import io.canvass.kv.store.KvQueries.FeedSelection;
import io.canvass.kv.store.KvQueries.Previous;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.runtime.Host;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.test.util.ReflectionTestUtils;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyInt;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.withSettings;

/** Counts the rows that resuming watchers read, and compares their events with the whole feed. */
@Tag("full")
class CatchUpCostTest {
    private static final int WATCHERS = 200;
    private static final int LARGE = 6000;
    private static final int FOREIGN = 40_000;

    private static FeedStore history;
    /** From here on, {@link #FOREIGN} revisions change other keys, and then as many changes come in a few revisions. */
    private static long start;
    private static long startOfLargeRevisions;
    private static List<Event> allEvents;

    private final List<ChangeScan> scans = new ArrayList<>();
    private long feedRows;
    private WatchHub hub;

    @BeforeAll
    static void write(@TempDir Path directory) {
        history = new FeedStore(directory.resolve("store"));
        putEach(history, keys(WATCHERS, n -> "config/" + n + "/a"));
        putEach(history, keys(LARGE, n -> "large/" + n));
        start = history.store().revision() + 1;
        for (int round = 0; round < 20; round++) {
            putEach(history, keys(FOREIGN / 20, n -> n % 2 == 0 ? "busy/" + n : "other/" + n));
            history.put("rare", "round " + round);
        }
        history.putAll(Stream.of("config/7/z", "busy/0", "config/7/b"), "not in the order of the keys");
        history.delete("config/8/a");
        history.delete("large/4500");
        history.delete("busy/2");
        startOfLargeRevisions = history.store().revision() + 1;
        for (int round = 0; round < FOREIGN / 1000; round++) {
            history.putAll(keys(1000, n -> "wide/" + n), "x");
        }
        history.put("config/9/a", "last");
        allEvents = history.store().queries()
                .changes(FeedPosition.at(1), Integer.MAX_VALUE, Long.MAX_VALUE, Previous.WITH)
                .revisions().stream().flatMap(revision -> Event.allOf(revision).stream()).toList();
    }

    @AfterAll
    static void close() {
        history.close();
    }

    @BeforeEach
    void openHub() {
        hub = countingHub(history.store().queries());
    }

    private WatchHub countingHub(KvQueries real) {
        KvQueries counting = mock(KvQueries.class, withSettings().stubOnly().defaultAnswer(delegatesTo(real)));
        doAnswer(call -> {
            scans.add(real.scanChanges(call.getArgument(0), call.getArgument(1), call.getArgument(2)));
            return scans.getLast();
        }).when(counting).scanChanges(any(), anyLong(), any());
        doAnswer(call -> {
            FeedSelection asked = call.getArgument(0);
            FeedSelection counted =
                    new FeedSelection(asked.through(), counted(asked.puts()), counted(asked.deletions()), asked.next());
            return real.selectedChanges(
                    counted, call.getArgument(1), call.getArgument(2), call.getArgument(3), call.getArgument(4));
        }).when(counting).selectedChanges(any(), any(), anyInt(), anyLong(), any());
        return new WatchHub(Host.SYSTEM, counting, FeedStore.limits(10_000, 1 << 20, 64, 1 << 20));
    }

    private Predicate<Bytes> counted(Predicate<Bytes> test) {
        return key -> {
            feedRows++;
            return test.test(key);
        };
    }

    private long rows() {
        return feedRows + scans.stream()
                .mapToLong(scan -> (long) requireNonNull(ReflectionTestUtils.getField(scan, "cost")))
                .sum();
    }

    @ParameterizedTest
    @EnumSource
    void watchersOfQuietKeysAndSmallPrefixesReadOnlyTheirOwnRows(Mode mode) {
        resume(mode, WATCHERS, 1, n -> watch(only("config/" + n + "/a"), start));
        resume(mode, WATCHERS, 1, n -> watch(prefix("config/" + n + "/"), start));

        assertThat(rows()).isLessThan(2 * WATCHERS * 25);
    }

    @ParameterizedTest
    @EnumSource
    void watchersOfALargePrefixReadItOnceTogether(Mode mode) {
        resume(mode, WATCHERS, 1, n -> watch(prefix("large/"), start + WATCHERS - n));

        assertThat(rows()).isLessThan(2 * LARGE);
    }

    @ParameterizedTest
    @EnumSource
    void theRevisionsBetweenRareChangesAreSkipped(Mode mode) {
        resume(mode, WATCHERS, 1, _ -> watch(only("rare"), start));

        assertThat(rows()).isLessThan(WATCHERS * 25);
    }

    @Test
    void aFewLargeRevisionsAreSkippedToo() {
        resume(Mode.SINGLE, WATCHERS, 1, n -> watch(only("config/" + n + "/a"), startOfLargeRevisions));
        assertThat(rows()).isLessThan(WATCHERS * 25);

        resume(Mode.SINGLE, WATCHERS, 1, _ -> watch(prefix("large/"), startOfLargeRevisions));
        assertThat(rows()).as("a few watchers read a page of the feed").isLessThan(10 * FOREIGN);
    }

    @Test
    void streamsWithManyWatchersSkipWhatNoneOfThemNeeds() {
        resume(Mode.MULTIPLEXED, 10, 20,
                n -> watch(n % 20 == 0 ? only("rare") : prefix("config/" + n + "/"), start + n));

        assertThat(rows()).isLessThan(WATCHERS * 25);
    }

    @Test
    void watchersOfDeletionsShareOneReadOfThePuts() {
        resume(Mode.SINGLE, WATCHERS, 1,
                _ -> new Watcher.Options(prefix("busy/"), start, Set.of(Kind.DELETE), Previous.WITH));

        assertThat(rows()).isLessThan(FOREIGN);
    }

    @Test
    void aRangeWithMoreChangesThanAScanKeepsMissesNone() {
        resume(Mode.MULTIPLEXED, 1, 2, n -> watch(n == 0 ? prefix("busy/") : only("rare"), start));
    }

    @Test
    void aWatcherOfAllKeysThatIsJustBehindDoesNotReadThemAll() {
        resume(Mode.SINGLE, 1, 1, _ -> watch(KeySpan.ALL, history.store().revision()));

        assertThat(rows()).isLessThan(300);
    }

    @Test
    void theScansOfManyRangesStayWithinTheirMemory() {
        resume(Mode.SINGLE, WATCHERS, 1, n -> watch(only("k".repeat(10_000) + n), start));

        assertThat(hub.scans().bytes()).isBetween(ChangeScans.MAX_BYTES / 2, ChangeScans.MAX_BYTES);
    }

    /** The compaction may delete the row of a deletion at its revision, which the feed still has. */
    @ParameterizedTest
    @EnumSource
    void aCompactionDuringTheScanHidesNoChange(Mode mode, @TempDir Path directory) {
        try (FeedStore feed = new FeedStore(directory.resolve("store"))) {
            putEach(feed, keys(LARGE, n -> "large/" + n));
            long deletion = feed.delete("large/999");
            putEach(feed, keys(2 * LARGE, _ -> "busy"));
            long last = feed.put("large/0", "last");
            hub = countingHub(feed.store().queries());
            try (WatchGroup intact = open(mode); WatchGroup overtaken = open(mode)) {
                intact.add(0, watch(prefix("large/"), deletion), 0);
                overtaken.add(0, watch(prefix("large/"), deletion - 1), 0);
                while (scans.isEmpty()) {
                    assertThat(intact.poll()).isEqualTo(Delivery.AGAIN);
                }
                assertThat(scans.getFirst().isDone()).isFalse();

                feed.compact(deletion);

                assertThat(drain(intact).stream().flatMap(delivery -> ((Delivery.Events) delivery).events().stream()))
                        .map(Event::revision).containsExactly(deletion, last);
                assertThat(drain(overtaken)).singleElement().isInstanceOf(Delivery.Compacted.class);
            }
        }
    }

    /** The streams take turns, as on a node. */
    private void resume(Mode mode, int streams, int watchersEach, IntFunction<Watcher.Options> options) {
        List<WatchGroup> groups = Stream.generate(() -> open(mode)).limit(streams).toList();
        List<Watcher> watchers = IntStream.range(0, streams * watchersEach)
                .mapToObj(n -> groups.get(n / watchersEach).add(n, options.apply(n), 0).watcher())
                .toList();
        List<List<Event>> got = watchers.stream().<List<Event>>map(_ -> new ArrayList<>()).toList();
        for (List<WatchGroup> busy = new ArrayList<>(groups); !busy.isEmpty(); ) {
            busy.removeIf(group -> {
                Delivery next = group.poll();
                if (next instanceof Delivery.Events events) {
                    got.get((int) events.watcher().id()).addAll(events.events());
                }
                return !(next instanceof Delivery.Events || next instanceof Delivery.Again);
            });
        }
        groups.forEach(WatchGroup::close);
        watchers.forEach(watcher -> assertThat(got.get((int) watcher.id())).isEqualTo(expected(watcher)));
    }

    private static List<Event> expected(Watcher watcher) {
        long from = watcher.options().from().orElseThrow();
        return allEvents.stream()
                .filter(event -> event.revision() >= from && watcher.filter().includes(event.change()))
                .filter(event -> watcher.options().kinds().contains(kindOf(event)))
                .toList();
    }

    private static Kind kindOf(Event event) {
        return event.change() instanceof Change.Put ? Kind.PUT : Kind.DELETE;
    }

    private static List<Delivery> drain(WatchGroup group) {
        return Stream.generate(group::poll)
                .takeWhile(next -> !(next instanceof Delivery.Idle))
                .filter(next -> !(next instanceof Delivery.Again))
                .toList();
    }

    private WatchGroup open(Mode mode) {
        return hub.group(mode, SingleWatch.UNMETERED, () -> {});
    }

    private static Watcher.Options watch(KeySpan span, long from) {
        return new Watcher.Options(span, from, Kind.ALL, Previous.WITH);
    }

    private static KeySpan only(String key) {
        return KeySpan.only(Bytes.ofUtf8(key));
    }

    private static KeySpan prefix(String prefix) {
        return KeySpan.prefix(Bytes.ofUtf8(prefix));
    }

    private static Stream<String> keys(int count, IntFunction<String> name) {
        return IntStream.range(0, count).mapToObj(name);
    }

    private static void putEach(FeedStore feed, Stream<String> keys) {
        feed.putEach(keys, "x");
    }
}
