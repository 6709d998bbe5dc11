package io.canvass.kv.node.watch;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.watch.Delivery.End;
import io.canvass.kv.node.watch.Watcher.Kind;
import io.canvass.kv.store.KvQueries.Change;
import io.canvass.kv.store.KvQueries.FeedPage;
import io.canvass.kv.store.KvQueries.Previous;
import io.canvass.kv.store.KvQueries.RevisionChanges;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.RevisionCompactedException;
import io.canvass.proto.kv.v1.LockSpace;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.runtime.Host;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

@Timeout(120)
@Tag("gate")
class WatchTest {
    private static final KeySpan ALL = KeySpan.prefix(Bytes.EMPTY);
    private static final long PATIENCE_NANOS = Duration.ofSeconds(60).toNanos();

    @TempDir
    Path directory;

    private final AtomicInteger signals = new AtomicInteger();
    private FeedStore feed;
    private WatchHub hub;

    @BeforeEach
    void open() {
        feed = new FeedStore(directory.resolve("store"));
        hub = hub(FeedStore.limits(4, 1 << 20, 64, 4 << 20));
    }

    private WatchHub hub(KvProperties.Watch limits) {
        WatchHub made = new WatchHub(Host.SYSTEM, feed.store().queries(), limits);
        feed.store().observe(made);
        made.start();
        return made;
    }

    @AfterEach
    void close() {
        hub.close();
        feed.close();
    }

    private SingleWatch watch(KeySpan filter, long from) {
        return new SingleWatch(hub, filter, Kind.ALL, Previous.WITHOUT, from, SingleWatch.UNMETERED);
    }

    @Test
    void onlyALargeBatchIsReadBackFromTheStore() throws InterruptedException {
        try (SingleWatch watch = watch(ALL, 1)) {
            for (int i = 0; i < 100; i++) {
                feed.put("a", "small");
                assertThat(next(watch)).isInstanceOf(Delivery.Events.class);
            }
            long pages = hub.pagesRead();
            // The hub's thread holds the lock for a moment when it starts.
            assertThat(pages).isLessThan(100);

            feed.put("a", "x".repeat(100_000));
            assertThat(next(watch)).isInstanceOf(Delivery.Events.class);
            assertThat(hub.pagesRead()).isGreaterThan(pages);
        }
    }

    private static KeySpan prefix(String prefix) {
        return KeySpan.prefix(Bytes.ofUtf8(prefix));
    }

    private static Delivery next(SingleWatch watch) throws InterruptedException {
        return watch.next(PATIENCE_NANOS);
    }

    private ChangeSignal signal(WatchFilter filter) {
        return hub.changeSignal(filter, signals::incrementAndGet);
    }

    private static String word(Delivery delivery) {
        return switch (delivery) {
            case Delivery.Events events -> events.through()
                    + events.events().stream().map(event -> word(event.change())).collect(Collectors.joining(",", " ", ""))
                    + (events.complete() ? "" : "...");
            case Delivery.Compacted compacted -> "compacted " + compacted.compactRevision();
            default -> delivery.toString();
        };
    }

    private static String word(Change change) {
        return switch (change) {
            case Change.Put put -> put.entry().key().toUtf8() + "=" + put.entry().value().toUtf8()
                    + put.previous().map(before -> "<" + before.value().toUtf8()).orElse("");
            case Change.Delete delete -> "-" + delete.key().toUtf8()
                    + delete.previous().map(before -> "<" + before.value().toUtf8()).orElse("");
            case Change.Lock lock -> lock.name().toUtf8();
        };
    }

    private static List<String> words(SingleWatch watch, int count) throws InterruptedException {
        List<String> words = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            words.add(word(next(watch)));
        }
        return words;
    }

    /** Waits for the watch's progress without consuming a change. */
    private static void awaitThrough(SingleWatch watch, long revision) {
        await().until(() -> watch.poll() instanceof Delivery.Idle && watch.through() == revision);
    }

    @Test
    void historyIsFollowedByLiveChanges() throws Exception {
        feed.put("a", "1");
        feed.put("b", "1");
        feed.put("a", "2");
        try (SingleWatch watch = watch(ALL, 2)) {
            feed.delete("a");
            assertThat(words(watch, 3)).containsExactly("2 b=1", "3 a=2", "4 -a");
            feed.put("c", "1");
            assertThat(words(watch, 1)).containsExactly("5 c=1");
            awaitThrough(watch, 5);
        }
    }

    @Test
    void eachFilterGetsItsChangesGroupedByRevision() throws Exception {
        try (SingleWatch key = watch(KeySpan.only(Bytes.ofUtf8("b")), 1);
                SingleWatch prefix = watch(prefix("a/"), 1);
                SingleWatch span = watch(KeySpan.between(Bytes.ofUtf8("a/2"), Bytes.ofUtf8("c")), 1);
                ChangeSignal queue = signal(new WatchFilter.Queue(LockSpace.LOCK, Bytes.ofUtf8("b")))) {
            feed.putAll(List.of("a/1", "a/2", "b", "c").stream(), "x");
            feed.acquire("b", "me");
            assertThat(words(key, 1)).containsExactly("1 b=x");
            assertThat(words(prefix, 1)).containsExactly("1 a/1=x,a/2=x");
            assertThat(words(span, 1)).containsExactly("1 a/2=x,b=x");
            await().until(queue::poll);
            awaitThrough(key, 2);
        }
    }

    @Test
    void catchingUpReadsNoValuesOfOtherKeys() throws Exception {
        String large = "v".repeat(100_000);
        feed.put("other", large);
        feed.put("a/1", "x");
        feed.put("other", large);
        feed.delete("a/1");
        List<Long> pageBytes = new ArrayList<>();
        WatchGroup.Meter meter = new WatchGroup.Meter() {
            @Override
            public FeedPage read(Supplier<FeedPage> page) {
                FeedPage read = page.get();
                pageBytes.add(WatchGroup.heapOf(read));
                return read;
            }

            @Override
            public void reserve(long bytes) {}
        };
        try (SingleWatch watch = new SingleWatch(hub, prefix("a/"), Kind.ALL, Previous.WITHOUT, 1, meter)) {
            assertThat(words(watch, 2)).hasSize(2).startsWith("2 a/1=x");
        }
        assertThat(pageBytes).isNotEmpty().allMatch(bytes -> bytes < large.length());
    }

    @Test
    void eventKindsAndPreviousValuesFollowTheOptions() throws Exception {
        feed.put("a", "1");
        feed.delete("a");
        try (SingleWatch puts = new SingleWatch(hub, ALL, Set.of(Kind.PUT), Previous.WITHOUT, 1, SingleWatch.UNMETERED);
                SingleWatch deletions = new SingleWatch(hub, ALL, Set.of(Kind.DELETE), Previous.WITH, 1, SingleWatch.UNMETERED)) {
            feed.put("a", "2");
            feed.put("a", "3");
            feed.delete("a");
            assertThat(words(puts, 3)).map(word -> word.split("<", 2)[0]).containsExactly("1 a=1", "3 a=2", "4 a=3");
            assertThat(words(deletions, 2)).containsExactly("2 -a<1", "5 -a<3");
        }
    }

    @Test
    void aWatchFromAFutureRevisionWaitsAndSkipsEarlierChanges() throws Exception {
        feed.put("a", "1");
        try (SingleWatch watch = watch(ALL, 4)) {
            assertThat(watch.through()).isEqualTo(3);
            feed.put("a", "2");
            feed.put("a", "3");
            feed.put("a", "4");
            assertThat(words(watch, 1)).containsExactly("4 a=4");
        }
    }

    @Test
    void aCompactedStartIsRejectedWithTheCompactRevision() throws Exception {
        feed.put("a", "1");
        feed.put("a", "2");
        feed.put("a", "3");
        feed.compact(3);
        assertThatThrownBy(() -> watch(ALL, 2))
                .isInstanceOfSatisfying(RevisionCompactedException.class, e ->
                        assertThat(e.compactRevision()).isEqualTo(3));
        assertThat(hub.openCount()).as("open after the refusal").isZero();
        try (SingleWatch watch = watch(ALL, 3)) {
            assertThat(words(watch, 1)).containsExactly("3 a=3");
        }
    }

    /** In etcd, a watcher below the compact revision continued and silently skipped changes. */
    @Test
    void compactionBelowAWaitingStreamNeitherEndsItNorMakesItSkip() throws Exception {
        feed.put("a", "1");
        try (SingleWatch watch = watch(prefix("a"), 1)) {
            assertThat(words(watch, 1)).containsExactly("1 a=1");
            for (int i = 0; i < 50; i++) {
                long newest = feed.put("b", "" + i);
                await().until(() -> hub.through() == newest);
                feed.compact(newest);
            }
            feed.put("a", "2");
            assertThat(words(watch, 1)).containsExactly("52 a=2");
        }
    }

    @Test
    void compactionEndsAWatchThatStillNeedsTheHistory() throws Exception {
        String value = "v".repeat(1000);
        for (int i = 0; i < 1000; i++) {
            feed.put("a", value);
        }
        try (SingleWatch watch = watch(ALL, 1)) {
            feed.compact(1000);
            Delivery signal = next(watch);
            long last = 0;
            while (signal instanceof Delivery.Events events) {
                assertThat(events.through()).isEqualTo(++last);
                signal = next(watch);
            }
            assertThat(word(signal)).isEqualTo("compacted 1000");
            assertThat(watch.through()).isLessThan(1000);
            assertThat(hub.meters().compacted.sum()).isEqualTo(1);
        }
    }

    /** History from an installed snapshot serves watches just like history that was applied locally. */
    @Test
    void anInstalledSnapshotContinuesWatchesOnlyIfItCoversTheGap() throws Exception {
        feed.put("a", "1");
        try (FeedStore peer = new FeedStore(directory.resolve("peer"))) {
            peer.put("a", "1");
            try (SingleWatch watch = watch(ALL, 1);
                    SingleWatch later = watch(ALL, 6);
                    ChangeSignal changeSignal = signal(new WatchFilter.Key(Bytes.ofUtf8("nothing")))) {
                assertThat(words(watch, 1)).containsExactly("1 a=1");
                peer.put("b", "2");
                peer.put("b", "3");
                install(peer, "whole");
                assertThat(words(watch, 2)).containsExactly("2 b=2", "3 b=3");

                peer.put("c", "4");
                peer.put("c", "5");
                peer.put("c", "6");
                peer.compact(6);
                install(peer, "with a gap");
                assertThat(words(watch, 1)).containsExactly("compacted 6");
                assertThat(watch.through()).isEqualTo(3);
                assertThat(words(later, 1)).as("it did not wait for what is gone").containsExactly("6 c=6");
                assertThat(changeSignal.poll()).as("it may have").isTrue();
            }
        }
    }

    private void install(FeedStore from, String name) {
        Path copy = directory.resolve(name);
        from.store().checkpoint(copy);
        feed.store().install(copy);
    }

    @Test
    void aSlowWatchFreesItsMemoryAndContinuesFromHistory() throws Exception {
        try (SingleWatch slow = watch(ALL, 1); SingleWatch other = watch(prefix("b"), 1)) {
            for (int i = 1; i <= 64; i++) {
                feed.put("a", "x");
            }
            await().until(() -> hub.through() == 64);
            assertThat(hub.bufferedBytes()).isPositive();
            assertThat(slow.group.end()).as("at the limit").isEmpty();
            assertThat(hub.laggingCount()).isEqualTo(1);
            feed.put("a", "x");
            feed.put("a", "x");
            await().untilAsserted(() -> assertThat(hub.bufferedBytes()).isZero());
            assertThat(hub.laggingCount()).isEqualTo(1);
            assertThat(slow.through()).as("sent as progress").isZero();
            feed.put("b", "y");
            assertThat(words(other, 1)).as("others go on").containsExactly("67 b=y");
            assertThat(words(slow, 67)).doesNotHaveDuplicates().startsWith("1 a=x").endsWith("66 a=x", "67 b=y");
            assertThat(hub.laggingCount()).isZero();
        }
    }

    @Test
    void aWatchThatStillReadsHistoryMissesNothingWhenItsBufferOverflows() throws Exception {
        IntStream.range(0, 3).forEach(_ -> feed.put("a", "x".repeat(60_000)));
        try (SingleWatch slow = watch(ALL, 1)) {
            IntStream.range(0, 100).forEach(_ -> feed.put("a", "y"));
            await().until(() -> hub.through() == 103);
            assertThat(hub.bufferedBytes()).isZero();
            assertThat(words(slow, 103)).doesNotHaveDuplicates().endsWith("103 a=y");
        }
    }

    @Test
    void aRevisionLargerThanAllBuffersEndsNoWatch() throws Exception {
        try (SingleWatch watch = watch(ALL, 1)) {
            feed.putAll(IntStream.range(0, 6).mapToObj(n -> "k" + n), "v".repeat(1 << 20));
            feed.put("b", "1");
            await().until(() -> hub.through() == 2);
            assertThat(words(watch, 3)).map(word -> word.replace("v", "")).containsExactly("1 k0=,k1=,k2=...", "1 k3=,k4=,k5=", "2 b=1");
        }
    }

    @Test
    void anEmptyBufferAcceptsOneRevisionOfAnySize() throws Exception {
        hub = hub(FeedStore.limits(4, 100, 64, 4 << 20));
        try (SingleWatch slow = watch(ALL, 1)) {
            feed.put("a", "x".repeat(1000));
            assertThat(word(next(slow))).startsWith("1 a=x");
            feed.put("a", "x".repeat(1000));
            feed.put("a", "x");
            await().until(() -> hub.through() == 3);
            assertThat(hub.bufferedBytes()).isZero();
            assertThat(words(slow, 2)).endsWith("3 a=x");
        }
    }

    @Test
    void theTotalLimitCountsSharedRevisionsOnceAndFreesTheSlowestWatch() throws Exception {
        String value = "x".repeat(10_000);
        hub = hub(FeedStore.limits(10, 45_000, 64, 45_000));
        try (SingleWatch slowest = watch(prefix("a"), 1);
                SingleWatch slow = watch(prefix("b"), 1);
                SingleWatch same = watch(prefix("b"), 1)) {
            feed.put("a", value);
            feed.put("b", value);
            feed.put("b", value);
            feed.put("b", value);
            await().until(() -> hub.through() == 4);
            assertThat(hub.bufferedBytes()).isBetween(40_000L, 45_000L);
            assertThat(slowest.watcher.queue().isLagging()).isFalse();
            feed.put("b", value);
            await().untilAsserted(() -> assertThat(hub.through()).isEqualTo(5));
            assertThat(hub.bufferedBytes()).isBetween(40_000L, 45_000L);
            assertThat(slowest.watcher.queue().isLagging()).as("overflowed").isTrue();
            assertThat(word(next(slowest))).startsWith("1 a=x");
            assertThat(words(slow, 4)).map(word -> word.substring(0, 1)).containsExactly("2", "3", "4", "5");
            assertThat(words(same, 4)).map(word -> word.substring(0, 1)).containsExactly("2", "3", "4", "5");
        }
        await().untilAsserted(() -> assertThat(hub.bufferedBytes()).isZero());
    }

    /** In etcd#15220, progress was reported before the events that it covered. */
    @Test
    void progressNeverOvertakesBufferedChanges() throws Exception {
        try (SingleWatch watch = watch(prefix("a"), 1)) {
            awaitThrough(watch, 0);
            for (int i = 0; i < 20; i++) {
                feed.put("a", "x".repeat(10_000));
                feed.put("b", "x");
            }
            await().until(() -> hub.through() == 40);
            long last = 0;
            for (int i = 0; i < 20; i++) {
                assertThat(watch.through()).as("before it is taken").isEqualTo(last);
                last = ((Delivery.Events) watch.poll()).through();
                assertThat(watch.through()).isEqualTo(last);
            }
            awaitThrough(watch, 40);
        }
    }

    @Test
    void aLargeRevisionIsSplitBothLiveAndFromHistory() throws Exception {
        String value = "v".repeat(1 << 20);
        hub = hub(FeedStore.limits(4, 16 << 20, 64, 64 << 20));
        List<List<String>> seen = new ArrayList<>();
        try (SingleWatch live = watch(ALL, 1); SingleWatch first = watch(prefix("k0"), 1)) {
            feed.put("a", "1");
            feed.putAll(IntStream.range(0, 6).mapToObj(n -> "k" + n), value);
            feed.put("b", "1");
            for (SingleWatch watch : List.of(live, watch(ALL, 1))) {
                List<String> words = words(watch, 4);
                seen.add(words.stream().map(word -> word.replace(value, "V")).toList());
            }
            assertThat(words(first, 1)).map(word -> word.replace(value, "V")).containsExactly("2 k0=V");
        }
        List<String> expected = List.of("1 a=1", "2 k0=V,k1=V,k2=V...", "2 k3=V,k4=V,k5=V", "3 b=1");
        assertThat(seen).containsExactly(expected, expected);
    }

    @Test
    void aTransactionLargerThanAPageIsOneEvent() throws Exception {
        String value = "v".repeat(100 << 10);
        try (SingleWatch live = watch(ALL, 1)) {
            feed.put("a", "1");
            long revision = feed.putAll(IntStream.range(10, 40).mapToObj(n -> "k" + n), value);
            for (SingleWatch watch : List.of(live, watch(ALL, 1))) {
                next(watch);
                RevisionChanges changed = ((Delivery.Events) next(watch)).revisions().getFirst();
                assertThat(changed.revision()).isEqualTo(revision);
                assertThat(changed.changes()).hasSize(30);
                assertThat(changed.complete()).isTrue();
            }
        }
    }

    @Test
    void theNumberOfWatchesIsLimited() {
        List<AutoCloseable> open = new ArrayList<>(List.of(watch(ALL, 1), watch(ALL, 1), watch(ALL, 1), signal(WatchFilter.of(ALL))));
        assertThatThrownBy(() -> watch(ALL, 1)).isInstanceOfSatisfying(WatchRefusedException.class, e ->
                assertThat(e.why()).isEqualTo(WatchRefusedException.Why.TOO_MANY));
        assertThatThrownBy(() -> signal(WatchFilter.of(ALL))).isInstanceOf(WatchRefusedException.class);
        assertThat(hub.meters().refused.sum()).isEqualTo(2);
        ((SingleWatch) open.getFirst()).close();
        ((SingleWatch) open.getFirst()).close();
        open.set(0, signal(WatchFilter.of(ALL)));
        assertThatThrownBy(() -> signal(WatchFilter.of(ALL))).as("closing twice frees one place").isInstanceOf(WatchRefusedException.class);
        assertThat(hub.openCount()).isEqualTo(4);
    }

    @Test
    void shutdownEndsAllWatchesAndRejectsNewOnes() throws Exception {
        try (SingleWatch watch = watch(ALL, 1); ChangeSignal changeSignal = signal(WatchFilter.of(ALL))) {
            feed.put("a", "1");
            await().until(() -> hub.through() == 1);
            hub.close();
            assertThat(next(watch)).isEqualTo(End.SHUTDOWN);
            assertThat(watch.through()).as("what was not taken is no progress").isZero();
            assertThat(changeSignal.end()).contains(End.SHUTDOWN);
            assertThatThrownBy(() -> watch(ALL, 1)).isInstanceOfSatisfying(WatchRefusedException.class, e ->
                    assertThat(e.why()).isEqualTo(WatchRefusedException.Why.CLOSED));
        }
    }

    @Test
    void aChangeSignalMissesNothingAndCoalescesChanges() throws Exception {
        try (ChangeSignal changeSignal = signal(new WatchFilter.Key(Bytes.ofUtf8("a")))) {
            feed.put("a", "1");
            feed.put("a", "2");
            await().until(() -> hub.through() == 2);
            assertThat(changeSignal.poll()).isTrue();
            feed.put("b", "1");
            await().until(() -> hub.through() == 3);
            assertThat(changeSignal.poll()).isFalse();
            assertThat(signals).hasValue(2);
        }
    }

    @Test
    void theFeedIsNotReadWithoutWatches() {
        for (int i = 0; i < 100; i++) {
            feed.put("a", "x");
        }
        assertThat(hub.pagesRead()).isZero();
        try (ChangeSignal changeSignal = signal(WatchFilter.of(ALL))) {
            assertThat(changeSignal.end()).isEmpty();
            assertThat(hub.pagesRead()).as("nor what happened before").isZero();
        }
    }

    @Test
    void aThousandUnrelatedWatchesDoNotSlowAChange() {
        hub = hub(FeedStore.limits(2000, 1 << 20, 64, 4 << 20));
        List<SingleWatch> streams = IntStream.range(0, 1000)
                .mapToObj(n -> watch(prefix(String.format("tenant-%04d/", n)), 1))
                .toList();
        long before = hub.visited();
        for (int i = 0; i < 100; i++) {
            feed.put("tenant-0007/x", "v");
        }
        await().until(() -> hub.through() == 100);
        assertThat(hub.visited() - before).as("rows, nodes and streams looked at for 100 changes").isLessThan(1000);
        streams.forEach(SingleWatch::close);
    }
}
