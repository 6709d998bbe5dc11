package io.canvass.kv.watch;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.canvass.kv.config.KvProperties;
import io.canvass.kv.store.KvQueries.Change;
import io.canvass.kv.store.KvQueries.FeedPage;
import io.canvass.kv.store.KvQueries.Previous;
import io.canvass.kv.store.KvQueries.RevisionChanges;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.RevisionCompactedException;
import io.canvass.kv.watch.Watch.Kind;
import io.canvass.proto.kv.v1.LockSpace;
import io.canvass.raft.core.Bytes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

@Timeout(120)
class WatchTest {
    private static final WatchFilter ALL = new WatchFilter.Prefix(Bytes.EMPTY);
    private static final long PATIENCE_NANOS = Duration.ofSeconds(60).toNanos();

    @TempDir
    Path directory;

    private FeedStore feed;
    private WatchHub hub;

    @BeforeEach
    void open() {
        feed = new FeedStore(directory.resolve("store"));
        hub = hub(FeedStore.limits(4, 1 << 20, 64, 4 << 20));
    }

    private WatchHub hub(KvProperties.Watch limits) {
        WatchHub made = new WatchHub(feed.store().queries(), limits);
        feed.store().observe(made);
        made.start();
        return made;
    }

    @AfterEach
    void close() {
        hub.close();
        feed.close();
    }

    private Watch watch(WatchFilter filter, long from) {
        return hub.watch(filter, Kind.OF_KEYS, Previous.WITHOUT, from, Blocking.UNMETERED);
    }

    private static WatchFilter prefix(String prefix) {
        return new WatchFilter.Prefix(Bytes.ofUtf8(prefix));
    }

    /** Returns the next result that is not {@code Quiet}. */
    private static WatchResult next(Watch watch) throws InterruptedException {
        WatchResult signal = Blocking.next(watch, PATIENCE_NANOS);
        while (signal instanceof WatchResult.Quiet) {
            signal = Blocking.next(watch, PATIENCE_NANOS);
        }
        return signal;
    }

    private static String word(WatchResult signal) {
        return switch (signal) {
            case WatchResult.Changed(RevisionChanges revision) -> revision.revision()
                    + revision.changes().stream().map(WatchTest::word).collect(Collectors.joining(",", " ", ""))
                    + (revision.complete() ? "" : "...");
            case WatchResult.Ended(WatchEnd end) -> end.toString();
            case WatchResult.Quiet quiet -> "quiet";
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

    private static List<String> words(Watch watch, int count) throws InterruptedException {
        List<String> words = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            words.add(word(next(watch)));
        }
        return words;
    }

    /** Waits for the watch's progress without consuming a change. */
    private static void awaitThrough(Watch watch, long revision) {
        await().until(() -> watch.poll() instanceof WatchResult.Quiet && watch.through() == revision);
    }

    @Test
    void historyIsFollowedByLiveChanges() throws Exception {
        feed.put("a", "1");
        feed.put("b", "1");
        feed.put("a", "2");
        try (Watch watch = watch(ALL, 2)) {
            feed.delete("a");
            assertThat(words(watch, 3)).containsExactly("2 b=1", "3 a=2", "4 -a");
            feed.put("c", "1");
            assertThat(words(watch, 1)).containsExactly("5 c=1");
            awaitThrough(watch, 5);
        }
    }

    @Test
    void eachFilterGetsItsChangesGroupedByRevision() throws Exception {
        try (Watch key = watch(new WatchFilter.Key(Bytes.ofUtf8("b")), 1);
                Watch prefix = watch(prefix("a/"), 1);
                Watch span = watch(new WatchFilter.Span(KeySpan.between(Bytes.ofUtf8("a/2"), Bytes.ofUtf8("c"))), 1);
                Watch queue = hub.watch(
                        new WatchFilter.Queue(LockSpace.LOCK, Bytes.ofUtf8("b")), Set.of(Kind.QUEUE), Previous.WITHOUT, 1, Blocking.UNMETERED)) {
            feed.putAll(List.of("a/1", "a/2", "b", "c").stream(), "x");
            feed.acquire("b", "me");
            assertThat(words(key, 1)).containsExactly("1 b=x");
            assertThat(words(prefix, 1)).containsExactly("1 a/1=x,a/2=x");
            assertThat(words(span, 1)).containsExactly("1 a/2=x,b=x");
            assertThat(words(queue, 1)).containsExactly("2 b");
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
        Watch.Meter meter = new Watch.Meter() {
            @Override
            public FeedPage read(Supplier<FeedPage> page) {
                FeedPage read = page.get();
                pageBytes.add(Watch.bytesOf(read));
                return read;
            }

            @Override
            public void reserve(long bytes) {}
        };
        try (Watch watch = hub.watch(prefix("a/"), Kind.OF_KEYS, Previous.WITHOUT, 1, meter)) {
            assertThat(words(watch, 2)).hasSize(2).startsWith("2 a/1=x");
        }
        assertThat(pageBytes).isNotEmpty().allMatch(bytes -> bytes < large.length());
    }

    @Test
    void eventKindsAndPreviousValuesFollowTheOptions() throws Exception {
        feed.put("a", "1");
        feed.delete("a");
        try (Watch puts = hub.watch(ALL, Set.of(Kind.PUT), Previous.WITHOUT, 1, Blocking.UNMETERED);
                Watch deletions = hub.watch(ALL, Set.of(Kind.DELETE), Previous.WITH, 1, Blocking.UNMETERED)) {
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
        try (Watch watch = watch(ALL, 4)) {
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
        try (Watch watch = watch(ALL, 3)) {
            assertThat(words(watch, 1)).containsExactly("3 a=3");
        }
    }

    /** In etcd, a watcher below the compact revision continued and silently skipped changes. */
    @Test
    void compactionBelowAWaitingStreamNeitherEndsItNorMakesItSkip() throws Exception {
        feed.put("a", "1");
        try (Watch watch = watch(prefix("a"), 1)) {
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
        try (Watch watch = watch(ALL, 1)) {
            feed.compact(1000);
            WatchResult signal = next(watch);
            long last = 0;
            while (signal instanceof WatchResult.Changed(RevisionChanges revision)) {
                assertThat(revision.revision()).isEqualTo(++last);
                signal = next(watch);
            }
            assertThat(signal).isEqualTo(new WatchResult.Ended(new WatchEnd.Compacted(1000)));
            assertThat(watch.through()).isLessThan(1000);
            assertThat(hub.counts().compactedEnds()).isEqualTo(1);
        }
    }

    /** History from an installed snapshot serves watches just like history that was applied locally. */
    @Test
    void anInstalledSnapshotContinuesWatchesOnlyIfItCoversTheGap() throws Exception {
        feed.put("a", "1");
        try (FeedStore peer = new FeedStore(directory.resolve("peer"))) {
            peer.put("a", "1");
            try (Watch watch = watch(ALL, 1);
                    Watch later = watch(ALL, 6);
                    ChangeSignal changeSignal = hub.changeSignal(new WatchFilter.Key(Bytes.ofUtf8("nothing")))) {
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
                assertThat(words(watch, 1)).containsExactly(new WatchEnd.Compacted(6).toString());
                assertThat(watch.through()).isEqualTo(3);
                assertThat(words(later, 1)).as("it did not wait for what is gone").containsExactly("6 c=6");
                assertThat(Blocking.next(changeSignal, PATIENCE_NANOS)).as("it may have").isEqualTo(ChangeSignal.Outcome.CHANGED);
            }
        }
    }

    private void install(FeedStore from, String name) {
        Path copy = directory.resolve(name);
        from.store().checkpoint(copy);
        feed.store().install(copy);
    }

    @Test
    void aSlowWatchEndsAsLaggingAndFreesItsMemory() throws Exception {
        try (Watch slow = watch(ALL, 1); Watch other = watch(prefix("b"), 1)) {
            for (int i = 1; i <= 64; i++) {
                feed.put("a", "x");
            }
            await().until(() -> hub.through() == 64);
            assertThat(hub.bufferedBytes()).isPositive();
            assertThat(words(slow, 1)).as("as many as may wait").containsExactly("1 a=x");
            feed.put("a", "x");
            feed.put("a", "x");
            await().untilAsserted(() -> assertThat(hub.bufferedBytes()).isZero());
            assertThat(next(slow)).isEqualTo(new WatchResult.Ended(new WatchEnd.Lagging()));
            assertThat(slow.through()).as("sent as progress").isEqualTo(1);
            assertThat(hub.counts().laggingEnds()).isEqualTo(1);
            feed.put("b", "y");
            assertThat(words(other, 1)).as("others go on").containsExactly("67 b=y");
        }
    }

    @Test
    void anEmptyBufferAcceptsOneRevisionOfAnySize() throws Exception {
        hub = hub(FeedStore.limits(4, 100, 64, 4 << 20));
        try (Watch slow = watch(ALL, 1)) {
            feed.put("a", "x".repeat(1000));
            assertThat(word(next(slow))).startsWith("1 a=x");
            feed.put("a", "x".repeat(1000));
            feed.put("a", "x");
            await().until(() -> hub.through() == 3);
            assertThat(next(slow)).isEqualTo(new WatchResult.Ended(new WatchEnd.Lagging()));
        }
    }

    @Test
    void theTotalLimitCountsSharedRevisionsOnceAndEndsTheSlowestWatch() throws Exception {
        String value = "x".repeat(10_000);
        hub = hub(FeedStore.limits(10, 45_000, 64, 45_000));
        try (Watch slowest = watch(prefix("a"), 1);
                Watch slow = watch(prefix("b"), 1);
                Watch same = watch(prefix("b"), 1)) {
            feed.put("a", value);
            feed.put("b", value);
            feed.put("b", value);
            feed.put("b", value);
            await().until(() -> hub.through() == 4);
            assertThat(hub.bufferedBytes()).isBetween(40_000L, 45_000L);
            assertThat(hub.counts().laggingEnds()).isZero();
            feed.put("b", value);
            await().untilAsserted(() -> assertThat(hub.through()).isEqualTo(5));
            assertThat(hub.bufferedBytes()).isBetween(40_000L, 45_000L);
            assertThat(next(slowest)).isEqualTo(new WatchResult.Ended(new WatchEnd.Lagging()));
            assertThat(words(slow, 4)).map(word -> word.substring(0, 1)).containsExactly("2", "3", "4", "5");
            assertThat(words(same, 4)).map(word -> word.substring(0, 1)).containsExactly("2", "3", "4", "5");
        }
        await().untilAsserted(() -> assertThat(hub.bufferedBytes()).isZero());
    }

    /** In etcd#15220, progress was reported before the events that it covered. */
    @Test
    void progressNeverOvertakesBufferedChanges() throws Exception {
        try (Watch watch = watch(prefix("a"), 1)) {
            awaitThrough(watch, 0);
            for (int i = 0; i < 20; i++) {
                feed.put("a", "x");
                feed.put("b", "x");
            }
            await().until(() -> hub.through() == 40);
            long last = 0;
            for (int i = 0; i < 20; i++) {
                assertThat(watch.through()).as("before it is taken").isEqualTo(last);
                WatchResult.Changed changed = (WatchResult.Changed) watch.poll();
                last = changed.revision().revision();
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
        try (Watch live = watch(ALL, 1); Watch first = watch(prefix("k0"), 1)) {
            feed.put("a", "1");
            feed.putAll(IntStream.range(0, 6).mapToObj(n -> "k" + n), value);
            feed.put("b", "1");
            for (Watch watch : List.of(live, watch(ALL, 1))) {
                List<String> words = words(watch, 4);
                seen.add(words.stream().map(word -> word.replace(value, "V")).toList());
            }
            assertThat(words(first, 2)).map(word -> word.replace(value, "V")).containsExactly("2 k0=V...", "2 ");
        }
        List<String> expected = List.of("1 a=1", "2 k0=V,k1=V,k2=V...", "2 k3=V,k4=V,k5=V", "3 b=1");
        assertThat(seen).containsExactly(expected, expected);
    }

    @Test
    void aTransactionLargerThanAPageIsOneEvent() throws Exception {
        String value = "v".repeat(100 << 10);
        try (Watch live = watch(ALL, 1)) {
            feed.put("a", "1");
            long revision = feed.putAll(IntStream.range(10, 40).mapToObj(n -> "k" + n), value);
            for (Watch watch : List.of(live, watch(ALL, 1))) {
                next(watch);
                WatchResult.Changed changed = (WatchResult.Changed) next(watch);
                assertThat(changed.revision().revision()).isEqualTo(revision);
                assertThat(changed.revision().changes()).hasSize(30);
                assertThat(changed.revision().complete()).isTrue();
            }
        }
    }

    @Test
    void theNumberOfWatchesIsLimited() {
        List<AutoCloseable> open = new ArrayList<>(List.of(watch(ALL, 1), watch(ALL, 1), watch(ALL, 1), hub.changeSignal(ALL)));
        assertThatThrownBy(() -> watch(ALL, 1)).isInstanceOfSatisfying(WatchRefusedException.class, e ->
                assertThat(e.why()).isEqualTo(WatchRefusedException.Why.TOO_MANY));
        assertThatThrownBy(() -> hub.changeSignal(ALL)).isInstanceOf(WatchRefusedException.class);
        assertThat(hub.counts().refusals()).isEqualTo(2);
        ((Watch) open.getFirst()).close();
        ((Watch) open.getFirst()).close();
        open.set(0, hub.changeSignal(ALL));
        assertThatThrownBy(() -> hub.changeSignal(ALL)).as("closing twice frees one place").isInstanceOf(WatchRefusedException.class);
        assertThat(hub.openCount()).isEqualTo(4);
    }

    @Test
    void shutdownEndsAllWatchesAndRejectsNewOnes() throws Exception {
        try (Watch watch = watch(ALL, 1); ChangeSignal changeSignal = hub.changeSignal(ALL)) {
            feed.put("a", "1");
            await().until(() -> hub.through() == 1);
            hub.close();
            assertThat(next(watch)).isEqualTo(new WatchResult.Ended(new WatchEnd.Goodbye(WatchEnd.Reason.SHUTDOWN)));
            assertThat(watch.through()).as("what was not taken is no progress").isZero();
            assertThat(Blocking.next(changeSignal, PATIENCE_NANOS)).isEqualTo(ChangeSignal.Outcome.ENDED);
            assertThatThrownBy(() -> watch(ALL, 1)).isInstanceOfSatisfying(WatchRefusedException.class, e ->
                    assertThat(e.why()).isEqualTo(WatchRefusedException.Why.CLOSED));
        }
    }

    @Test
    void aChangeSignalMissesNothingAndCoalescesChanges() throws Exception {
        try (ChangeSignal changeSignal = hub.changeSignal(new WatchFilter.Key(Bytes.ofUtf8("a")))) {
            feed.put("a", "1");
            feed.put("a", "2");
            await().until(() -> hub.through() == 2);
            assertThat(Blocking.next(changeSignal, PATIENCE_NANOS)).isEqualTo(ChangeSignal.Outcome.CHANGED);
            feed.put("b", "1");
            await().until(() -> hub.through() == 3);
            assertThat(Blocking.next(changeSignal, 0)).isEqualTo(ChangeSignal.Outcome.QUIET);
        }
    }

    @Test
    void theFeedIsNotReadWithoutWatches() {
        for (int i = 0; i < 100; i++) {
            feed.put("a", "x");
        }
        assertThat(hub.pagesRead()).isZero();
        try (ChangeSignal changeSignal = hub.changeSignal(ALL)) {
            assertThat(changeSignal.end()).isEmpty();
            assertThat(hub.pagesRead()).as("nor what happened before").isZero();
        }
    }

    @Test
    void aThousandUnrelatedWatchesDoNotSlowAChange() {
        hub = hub(FeedStore.limits(2000, 1 << 20, 64, 4 << 20));
        List<Watch> streams = IntStream.range(0, 1000)
                .mapToObj(n -> watch(prefix(String.format("tenant-%04d/", n)), 1))
                .toList();
        long before = hub.visited();
        for (int i = 0; i < 100; i++) {
            feed.put("tenant-0007/x", "v");
        }
        await().until(() -> hub.through() == 100);
        assertThat(hub.visited() - before).as("rows, nodes and streams looked at for 100 changes").isLessThan(1000);
        streams.forEach(Watch::close);
    }
}
