package io.canvass.kv.node.watch;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

import io.canvass.kv.store.KvQueries.Change;
import io.canvass.kv.store.KvQueries.Previous;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.runtime.Host;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** The writer, the hub, the reclaimer and a group race on their own threads. Revision R writes the key {@code R % KEYS}. */
class WatchGroupConcurrencyTest {
    private static final int KEYS = 4;
    private static final int WRITES = Integer.getInteger("watch.writes", 3000);

    private final Semaphore ready = new Semaphore(0);
    private final Random random = new Random(1);
    /** The revision that each watcher must get next. */
    private final Map<Watcher, Long> expected = new LinkedHashMap<>();

    @TempDir
    Path directory;

    @Test
    void compactionsUpToTheNewestRevisionTakeNothingFromLiveWatchers() throws Exception {
        run(1L << 30, 20);
    }

    @Test
    void aQueueThatKeepsOverflowingLosesNothing() throws Exception {
        run(4 << 10, Integer.MAX_VALUE);
    }

    private void run(long bufferBytes, int compactEvery) throws Exception {
        try (FeedStore feed = new FeedStore(directory);
                WatchHub hub = new WatchHub(Host.SYSTEM, feed.store().queries(), FeedStore.limits(10, 1024, 64, bufferBytes));
                WatchGroup group = hub.group(WatchGroup.Mode.MULTIPLEXED, SingleWatch.UNMETERED, ready::release)) {
            feed.store().observe(hub);
            hub.start();
            write(feed, 1, KEYS, compactEvery);
            add(group);
            CompletableFuture<?> writer = CompletableFuture.runAsync(
                    () -> write(feed, KEYS + 1, WRITES, compactEvery), Thread.ofPlatform()::start);
            try {
                follow(group, feed);
            } finally {
                writer.join();
            }
        }
    }

    private static void write(FeedStore feed, int first, int last, int compactEvery) {
        for (int revision = first; revision <= last; revision++) {
            feed.put("" + revision % KEYS, "v");
            if (revision % compactEvery == 0) {
                feed.compact(revision);
            }
        }
    }

    private void follow(WatchGroup group, FeedStore feed) throws InterruptedException {
        long goal = feed.store().revision() + 1;
        group.requestProgress(goal);
        while (true) {
            switch (group.poll()) {
                case Delivery.Again _ -> {}
                case Delivery.Idle _ -> assertThat(ready.tryAcquire(60, TimeUnit.SECONDS)).as("a signal").isTrue();
                case Delivery.Events events -> events.events().forEach(event -> check(events.watcher(), event));
                case Delivery.ProgressOfAll(long revision) -> {
                    assertThat(revision).isGreaterThanOrEqualTo(goal);
                    assertThat(expected.values()).as("after progress at %d", revision).allMatch(next -> next > revision);
                    if (revision == WRITES) {
                        return;
                    }
                    add(group);
                    goal = revision + 1;
                    group.requestProgress(goal);
                }
                case Delivery other -> throw new AssertionError("Got " + other);
            }
        }
    }

    /** Adds a watcher, and removes the oldest if there are many. */
    private void add(WatchGroup group) {
        int key = random.nextInt(KEYS);
        WatchGroup.Added added = group.add(key, new Watcher.Options(KeySpan.only(Bytes.ofUtf8("" + key)), OptionalLong.empty(),
                Watcher.Kind.ALL, Previous.WITH, Watcher.Large.WHOLE, Watcher.Idle.SILENT), Long.MAX_VALUE);
        expected.put(added.watcher(), added.revision() + 1 + Math.floorMod(key - added.revision() - 1, KEYS));
        if (expected.size() > 5) {
            Watcher oldest = expected.keySet().iterator().next();
            group.remove(oldest);
            expected.remove(oldest);
        }
    }

    private void check(Watcher watcher, Delivery.Event event) {
        assertThat(expected.put(watcher, event.revision() + KEYS)).isEqualTo(event.revision());
        assertThat(((Change.Put) event.change()).previous()).map(StoredValue::modRevision).contains(event.revision() - KEYS);
    }
}
