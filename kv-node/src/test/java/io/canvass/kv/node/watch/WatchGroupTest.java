package io.canvass.kv.node.watch;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

import io.canvass.kv.node.watch.Delivery.End;
import io.canvass.kv.store.KvQueries.Change;
import io.canvass.kv.store.KvQueries.FeedPage;
import io.canvass.kv.store.KvQueries.Previous;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.RaiseRevision;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.runtime.Host;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** The hub has no thread here, and reads when a test tells it to. */
@Tag("gate")
class WatchGroupTest {
    private static final int MIB = 1 << 20;
    private static final int PLACES = 600;

    @TempDir
    Path directory;

    private FeedStore feed;
    private WatchHub hub;
    private WatchGroup group;
    private long mostMetered;

    @BeforeEach
    void open() {
        feed = new FeedStore(directory.resolve("store"));
        hub = new WatchHub(Host.SYSTEM, feed.store().queries(), FeedStore.limits(PLACES, MIB, 64, 2 * MIB));
        feed.store().observe(hub);
        group = hub.group(WatchGroup.Mode.MULTIPLEXED, new WatchGroup.Meter() {
            @Override
            public FeedPage read(Supplier<FeedPage> read) {
                FeedPage page = read.get();
                reserve(WatchGroup.heapOf(page));
                return page;
            }

            @Override
            public void reserve(long bytes) {
                mostMetered = Math.max(mostMetered, bytes);
            }
        }, () -> {});
    }

    @AfterEach
    void close() {
        group.close();
        feed.close();
        assertThat(hub.bufferedBytes()).isZero();
    }

    private Watcher add(long id, String prefix) {
        return add(id, KeySpan.prefix(Bytes.ofUtf8(prefix)), OptionalLong.empty(), Previous.WITH, Watcher.Large.WHOLE);
    }

    private Watcher add(long id, KeySpan span, OptionalLong from, Previous previous, Watcher.Large large) {
        return group.add(id, new Watcher.Options(span, from, Watcher.Kind.ALL, previous, large, Watcher.Idle.SILENT), Long.MAX_VALUE)
                .watcher();
    }

    private void dispatch() {
        while (hub.step()) {
            assertThat(hub.bufferedBytes()).isLessThanOrEqualTo(2 * MIB);
        }
    }

    private List<Delivery> deliveries() {
        dispatch();
        List<Delivery> all = new ArrayList<>();
        for (Delivery next = group.poll(); !(next instanceof Delivery.Idle || next instanceof End); next = group.poll()) {
            if (!(next instanceof Delivery.Again)) {
                all.add(next instanceof Delivery.Large large ? GroupModel.whole(large) : next);
            }
        }
        return all;
    }

    @Test
    void aQuickPollLeavesHistoryLargeChangesAndManyWatchersToAThread() {
        add(0, "a");
        long first = feed.put("a", "small");
        dispatch();
        assertThat(group.pollQuick()).containsInstanceOf(Delivery.Events.class);

        feed.put("a", "x".repeat(20_000));
        dispatch();
        assertOnlyAThreadDelivers(1);

        add(1, KeySpan.ALL, OptionalLong.of(first), Previous.WITHOUT, Watcher.Large.WHOLE);
        assertOnlyAThreadDelivers(1);

        LongStream.range(2, 200).forEach(id -> add(id, "b"));
        assertThat(group.pollQuick()).isEmpty();
    }

    private void assertOnlyAThreadDelivers(int deliveries) {
        assertThat(group.pollQuick()).isEmpty();
        assertThat(deliveries()).hasSize(deliveries);
        assertThat(group.pollQuick()).containsInstanceOf(Delivery.Idle.class);
    }

    private List<String> words() {
        return deliveries().stream().map(delivery -> switch (delivery) {
            case Delivery.Events events -> events.watcher().id() + ":"
                    + events.events().stream().map(event -> " " + event.revision() + word(event.change())).collect(Collectors.joining());
            case Delivery.Compacted(Watcher watcher, long revision) -> watcher.id() + ": compacted " + revision;
            default -> delivery.toString();
        }).toList();
    }

    private static String word(Change change) {
        return switch (change) {
            case Change.Put put -> "=" + word(put.entry()) + put.previous().map(before -> "<" + word(before)).orElse("");
            case Change.Delete delete -> "-" + delete.previous().map(before -> "<" + word(before)).orElse("");
            case Change.Lock lock -> lock.toString();
        };
    }

    private static String word(StoredValue entry) {
        return entry.value().toUtf8();
    }

    private void awaitReclaimed(long revision) {
        await().until(() -> feed.store().reclaimedRevision() == revision);
    }

    @Test
    void aCompactionNeitherOvertakesTheHubNorTakesPreviousValues() {
        feed.put("a", "x");
        add(0, "a");
        try (SingleWatch single = new SingleWatch(hub, KeySpan.only(Bytes.ofUtf8("a")), Watcher.Kind.ALL, Previous.WITH, 2, SingleWatch.UNMETERED)) {
            feed.put("a", "y");
            feed.delete("a");
            feed.compact(feed.put("a", "z"));
            awaitReclaimed(1);

            assertThat(words()).containsExactly("0: 2=y<x 3-<y 4=z");
            assertThat(IntStream.range(0, 3).mapToObj(_ -> single.poll()))
                    .map(result -> result instanceof Delivery.Events events
                            ? word(events.events().getFirst().change())
                            : result.toString())
                    .containsExactly("=y<x", "-<y", "=z");
            awaitReclaimed(4);
        }
    }

    @Test
    void aStalledClientHoldsNeitherMemoryNorHistoryAndLosesOnlyItsBusyWatcher() {
        add(0, "busy");
        add(1, "idle");
        for (int i = 0; i < 30; i++) {
            feed.put("busy", "x".repeat(50_000));
            dispatch();
        }
        assertThat(hub.bufferedBytes()).isZero();
        feed.compact(30);
        awaitReclaimed(30);

        assertThat(words()).containsExactly("0: compacted 30");
        feed.put("idle", "x");
        assertThat(words()).containsExactly("1: 31=x");
    }

    @Test
    void aSlowClientContinuesFromHistoryInResponsesOfAboutOneMebibyte() {
        add(0, "a");
        for (int i = 0; i < 40; i++) {
            feed.put("a", "x".repeat(50_000));
        }
        List<Delivery.Events> got = deliveries().stream().map(Delivery.Events.class::cast).toList();

        assertThat(got).hasSize(4);
        assertThat(got.stream().flatMap(events -> events.events().stream()).map(event -> (int) event.revision()))
                .isEqualTo(IntStream.rangeClosed(1, 40).boxed().toList());
    }

    @Test
    void tenThousandDeletionsWithLargePreviousValuesStayWithinTheLimits() {
        String value = "x".repeat(1500);
        for (int i = 0; i < 100; i++) {
            feed.putAll(IntStream.range(100 * i, 100 * i + 100).mapToObj(n -> "k" + (10_000 + n)), value);
        }
        KeySpan all = KeySpan.prefix(Bytes.ofUtf8("k"));
        Watcher whole = add(0, all, OptionalLong.empty(), Previous.WITH, Watcher.Large.WHOLE);
        Watcher inParts = add(1, all, OptionalLong.empty(), Previous.WITH, Watcher.Large.IN_PARTS);
        Watcher keysOnly = add(2, all, OptionalLong.empty(), Previous.WITHOUT, Watcher.Large.WHOLE);
        Watcher some = add(3, KeySpan.between(Bytes.ofUtf8("k"), Bytes.ofUtf8("k13")), OptionalLong.empty(), Previous.WITH, Watcher.Large.WHOLE);
        feed.deleteRange("k", "l");
        List<Delivery> got = deliveries();

        assertThat(sizes(got, whole)).containsExactly(10_000);
        assertThat(sizes(got, inParts)).hasSize(8).allMatch(size -> size * 1500 < 2 * MIB);
        assertThat(sizes(got, inParts).stream().mapToInt(size -> size).sum()).isEqualTo(10_000);
        assertThat(sizes(got, keysOnly)).containsExactly(10_000);
        assertThat(sizes(got, some)).containsExactly(3000);
        assertThat(mostMetered).isBetween(2L * MIB, 3L * MIB);
    }

    private static List<Integer> sizes(List<Delivery> deliveries, Watcher watcher) {
        return deliveries.stream()
                .filter(delivery -> delivery instanceof Delivery.Events events && events.watcher().equals(watcher))
                .map(delivery -> ((Delivery.Events) delivery).events().size())
                .toList();
    }

    @Test
    void aRevisionThatIsDroppedBetweenItsPartsContinuesFromHistory() {
        hub = new WatchHub(Host.SYSTEM, feed.store().queries(), FeedStore.limits(PLACES, MIB, 64, 6 * MIB));
        feed.store().observe(hub);
        group = hub.group(WatchGroup.Mode.MULTIPLEXED, SingleWatch.UNMETERED, () -> {});
        add(0, KeySpan.from(Bytes.ofUtf8("b")), OptionalLong.empty(), Previous.WITHOUT, Watcher.Large.IN_PARTS);
        feed.putAll(List.of("a", "b", "c", "d", "e").stream(), "x".repeat(800_000));
        hub.step();
        hub.step();
        List<Delivery> got = new ArrayList<>(List.of(group.poll()));
        assertThat(group.isInRevision()).isTrue();
        feed.put("f", "x");
        dispatch();
        got.addAll(deliveries());

        assertThat(got.stream().filter(Delivery.Events.class::isInstance).map(Delivery.Events.class::cast))
                .map(events -> events.complete() + events.events().stream()
                        .map(event -> ((Change.Put) event.change()).entry().key().toUtf8())
                        .collect(Collectors.joining("", " ", "")))
                .containsExactly("false bc", "true de", "true f");
    }

    @Test
    void aCompactionBetweenThePartsOfARevisionEndsTheGroup() {
        feed.putAll(List.of("a", "b", "c").stream(), "x".repeat(MIB));
        add(0, KeySpan.ALL, OptionalLong.of(1), Previous.WITHOUT, Watcher.Large.IN_PARTS);
        while (!group.isInRevision()) {
            assertThat(group.poll()).isNotInstanceOf(Delivery.Idle.class);
        }
        feed.compact(feed.put("a", "y"));

        assertThat(deliveries()).isEmpty();
        assertThat(group.end()).contains(End.COMPACTED);
    }

    @Test
    void anInstalledSnapshotContinuesWatchersOnlyIfItCoversTheGap() {
        feed.put("a", "1");
        add(0, "a");
        add(1, KeySpan.ALL, OptionalLong.of(5), Previous.WITHOUT, Watcher.Large.WHOLE);
        try (FeedStore peer = new FeedStore(directory.resolve("peer"))) {
            peer.put("a", "1");
            peer.put("a", "2");
            install(peer, "whole");
            assertThat(words()).containsExactly("0: 2=2<1");

            peer.put("a", "3");
            peer.put("a", "4");
            peer.compact(peer.put("a", "5"));
            install(peer, "with a gap");
            assertThat(words()).containsExactlyInAnyOrder("0: compacted 5", "1: 5=5");
        }
    }

    private void install(FeedStore from, String name) {
        Path copy = directory.resolve(name);
        from.store().checkpoint(copy);
        feed.store().install(copy);
    }

    @Test
    void skippedRevisionsCancelAWatcherThatHasCaughtUp() {
        feed.put("a", "1");
        add(0, "a");
        feed.apply(Command.newBuilder().setRaiseRevision(RaiseRevision.newBuilder().setBy(100)).build());
        feed.put("a", "2");

        assertThat(words()).containsExactly("0: compacted 101");
    }

    @Test
    void historyWithFewMatchingChangesIsReadToItsEnd() {
        for (int i = 0; i < 200; i++) {
            feed.putAll(IntStream.range(0, 100).mapToObj(n -> "other" + n), "x");
        }
        feed.put("a", "1");
        add(0, KeySpan.only(Bytes.ofUtf8("a")), OptionalLong.of(1), Previous.WITH, Watcher.Large.WHOLE);
        group.requestProgress(201);

        assertThat(words()).containsExactly("0: 201=1", "ProgressOfAll[revision=201]");
        assertThat(mostMetered).as("other keys are not read").isLessThan(1000);
    }

    @Test
    void aWatcherFarBehindDoesNotDelayOneThatIsNearlyDone() {
        for (int i = 0; i < 10; i++) {
            feed.put("a", "x".repeat(600_000));
        }
        add(0, KeySpan.ALL, OptionalLong.of(1), Previous.WITHOUT, Watcher.Large.WHOLE);
        add(1, KeySpan.ALL, OptionalLong.of(10), Previous.WITHOUT, Watcher.Large.WHOLE);

        assertThat(deliveries().subList(0, 2)).map(delivery -> ((Delivery.Events) delivery).watcher().id()).containsExactly(0L, 1L);
    }

    @Test
    void aThousandRequestsForProgressCanWait() {
        feed.put("a", "1");
        add(0, "a");
        for (int i = 0; i < 1001; i++) {
            group.requestProgress(2);
        }
        assertThat(words()).isEmpty();
        feed.acquire("lock", "owner");
        assertThat(words()).hasSize(1000).containsOnly("ProgressOfAll[revision=2]");
    }

    @Test
    void damagedStateEndsTheGroup() {
        add(0, "a");
        feed.put("a", "1");
        feed.store().markDamaged("The test says so.");

        assertThat(words()).isEmpty();
        assertThat(group.end()).contains(End.DAMAGED);
    }

    @Test
    void tenWatchersTakeOnePlaceAndAChangeVisitsOnlyItsOwn() {
        List<Watcher> all = IntStream.range(0, 10 * PLACES).mapToObj(n -> add(n, "tenant-" + (10_000 + n) + "/")).toList();
        assertThatThrownBy(() -> add(-2, "a")).isInstanceOf(WatchRefusedException.class);
        long before = hub.visited();
        feed.put("tenant-10007/a", "x");

        assertThat(words()).containsExactly("7: 1=x");
        assertThat(hub.visited() - before).isLessThan(10);
        group.remove(all.getFirst());
        assertThatThrownBy(() -> add(-2, "a".repeat(256))).as("a long range counts twice").isInstanceOf(WatchRefusedException.class);
        add(-2, "a".repeat(255));
        group.close();
        assertThat(hub.openCount()).isZero();
    }
}
