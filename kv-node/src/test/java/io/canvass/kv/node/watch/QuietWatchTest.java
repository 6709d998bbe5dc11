package io.canvass.kv.node.watch;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.canvass.kv.store.KvQueries.Change;
import io.canvass.kv.store.KvQueries.FeedPosition;
import io.canvass.kv.store.KvQueries.Previous;
import io.canvass.kv.store.model.KeySpan;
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
import static org.awaitility.Awaitility.await;

/** Watchers that start at a revision which the store has compacted by itself. */
@Tag("full")
class QuietWatchTest {
    private static final List<String> COMPACTED = List.of("compacted");

    @TempDir
    Path directory;

    private FeedStore feed;

    @BeforeEach
    void open() {
        feed = new FeedStore(directory.resolve("store"));
    }

    @AfterEach
    void close() {
        feed.close();
    }

    private void age() {
        feed.put("~", "");
        long revision = feed.compactAutomatically(feed.put("~", ""));
        await().atMost(Duration.ofMinutes(2)).until(() -> feed.store().reclaimedRevision() == revision);
    }

    private List<String> resume(String prefix, long from) {
        return resume(KeySpan.prefix(Bytes.ofUtf8(prefix)), from, Watcher.Kind.ALL);
    }

    private List<String> resume(KeySpan span, long from, Set<Watcher.Kind> kinds) {
        List<String> got = new ArrayList<>();
        WatchHub hub = new WatchHub(Host.SYSTEM, feed.store().queries(), FeedStore.limits(10, 1 << 20, 64, 1 << 20));
        try (WatchGroup group = hub.group(WatchGroup.Mode.MULTIPLEXED, SingleWatch.UNMETERED, () -> {})) {
            group.add(0, new Watcher.Options(span, from, kinds, Previous.WITHOUT), 0);
            for (Delivery next = group.poll(); !(next instanceof Delivery.Idle); next = group.poll()) {
                switch (next) {
                    case Delivery.Events events -> events.events().forEach(event -> got.add(word(event)));
                    case Delivery.Compacted _ -> got.addAll(COMPACTED);
                    default -> assertThat(next).isEqualTo(Delivery.AGAIN);
                }
            }
        }
        return got;
    }

    private static String word(Delivery.Event event) {
        return event.revision() + (event.change() instanceof Change.Put put
                ? "+" + put.entry().key().toUtf8()
                : "-" + ((Change.Delete) event.change()).key().toUtf8());
    }

    @Test
    void aPrefixResumesAfterARestartUnlessItHasLostAChange() {
        feed.putAll(Stream.of("a/1", "a/2", "b/1"), "");
        feed.put("c/1", "");
        feed.delete("a/1");
        age();
        close();
        open();
        feed.put("a/3", "");

        assertThat(resume("a/", 4)).containsExactly("6+a/3");
        assertThat(resume("a/", 3)).containsExactly("3-a/1", "6+a/3");
        assertThat(resume("a/", 2)).as("a lost deletion").isEqualTo(COMPACTED);
        assertThat(resume("b/", 1)).containsExactly("1+b/1");
        assertThat(resume("c/", 1)).as("a lost put").isEqualTo(COMPACTED);
        assertThat(resume("empty/", 1)).isEmpty();
    }

    @Test
    void aClientsCompactionAndARestoreStayInForce() {
        age();
        long explicit = feed.compact(feed.put("~", ""));
        assertThat(resume("a", explicit - 1)).isEqualTo(COMPACTED);
        age();
        assertThat(resume("a", explicit - 1)).isEqualTo(COMPACTED);
        assertThat(resume("a", explicit + 1)).isEmpty();
        feed.apply(Command.newBuilder().setRaiseRevision(RaiseRevision.newBuilder().setBy(100)).build());
        age();
        assertThat(resume("a", explicit + 1)).isEqualTo(COMPACTED);
    }

    @Test
    void aLargePrefixIsCheckedToItsEnd() {
        for (int i = 0; i < 10; i++) {
            feed.put("a/" + i, "x".repeat(1 << 20));
        }
        age();
        assertThat(resume("a/", 9)).isEqualTo(COMPACTED);
        assertThat(resume("a/", 11)).isEmpty();
    }

    /** The deleted keys need three times the space that the store has for them. */
    @Test
    void endlessDeletionsEndNoQuietWatcherElsewhereAndAreNeverForgotten() {
        feed.putAll(Stream.of("config/of/the/first/app/old", "config/of/the/first/other", "jobs/77/owner"), "");
        long from = feed.delete("config/of/the/first/app/old") + 1;
        feed.put("~", "");
        feed.delete("config/of/the/first/other");
        Random random = new Random(1);
        Map<String, Long> samples = new HashMap<>();
        for (int round = 0; round < 300; round++) {
            List<String> keys = random.longs(100).mapToObj(id -> "jobs/" + Long.toHexString(id) + "/".repeat(180)).toList();
            samples.put(keys.getFirst(), feed.putAll(keys.stream(), ""));
            keys.forEach(feed::delete);
            if (round % 50 == 49) {
                age();
            }
        }

        assertThat(List.of("config/of/the/first/app/", "empty/", "locks/", "jobs/77/")).allMatch(prefix -> resume(prefix, from).isEmpty());
        samples.forEach((key, revision) -> assertThat(resume(key, revision)).isEqualTo(COMPACTED));
    }

    /** Each prefix is empty, and has deleted keys on both sides. They need three times the space that the store has for them. */
    @Test
    void watchedPrefixesOutlastAnyNumberOfDeletedNeighbours() {
        List<String> prefixes = IntStream.range(0, 20_000).mapToObj(i -> "jobs/%05d/%s/".formatted(i, "m".repeat(28))).toList();
        feed.store().keepDeletionsApartFrom(prefixes.stream().map(prefix -> KeySpan.prefix(Bytes.ofUtf8(prefix))).toList());
        long from = feed.put("~", "");
        for (String side : List.of("a", "z", "l", "n", "c", "x")) {
            for (int first = 0; first < prefixes.size(); first += 100) {
                feed.putAll(prefixes.subList(first, first + 100).stream().map(prefix -> prefix.replace("m", side)), "");
                feed.deleteRange(prefixes.get(first).substring(0, 8), prefixes.get(first).substring(0, 8) + "~");
            }
            age();
        }

        assertThat(prefixes.stream().filter(prefix -> !resume(prefix, from).isEmpty()).count()).as("ended watchers").isZero();
        assertThat(resume(prefixes.get(77).replace("m", "l"), from)).isEqualTo(COMPACTED);
    }

    /** History is reclaimed in the background meanwhile. */
    @Test
    void aWatcherGetsAllItsChangesOrAnErrorAndAQuietOneGetsNoError() {
        Random random = new Random(1);
        List<String> keys = List.of("a", "a\0", "a/1", "a/2", "b", "b/1", "c", "d", "e", "f");
        List<Delivery.Event> log = new ArrayList<>();
        int survivors = 0;
        for (int step = 0; step < 3000; step++) {
            FeedPosition next = FeedPosition.at(feed.store().revision() + 1);
            String key = keys.get(random.nextInt(keys.size()));
            long revision = step > 0 && random.nextBoolean() ? feed.deleteRange(key, key + "0") : feed.put(key, "");
            feed.store().queries().changes(next, 100, 1 << 20, Previous.WITHOUT).revisions().forEach(one -> log.addAll(Delivery.Event.allOf(one)));
            feed.compactAutomatically(Math.max(1, revision - random.nextInt(10)));

            Bytes start = Bytes.ofUtf8(keys.get(random.nextInt(keys.size())));
            KeySpan span = random.nextBoolean() ? KeySpan.only(start) : KeySpan.prefix(start);
            Set<Watcher.Kind> kinds = List.of(Watcher.Kind.ALL, Set.of(Watcher.Kind.PUT), Set.of(Watcher.Kind.DELETE)).get(random.nextInt(3));
            long from = Math.max(1, revision - random.nextInt(25));
            long compacted = feed.store().compactRevision();
            List<Delivery.Event> own = log.stream().filter(event -> event.revision() >= from && WatchFilter.of(span).includes(event.change())).toList();
            List<String> got = resume(span, from, kinds);
            if (got.equals(COMPACTED)) {
                assertThat(own).as("step %d", step).anyMatch(event -> event.revision() > from && event.revision() <= compacted);
            } else {
                assertThat(got).as("step %d", step).isEqualTo(own.stream()
                        .filter(event -> kinds.contains(event.change() instanceof Change.Put ? Watcher.Kind.PUT : Watcher.Kind.DELETE))
                        .map(QuietWatchTest::word)
                        .toList());
                survivors += from < compacted ? 1 : 0;
            }
        }
        assertThat(survivors).isGreaterThan(500);
    }
}
