package io.canvass.kv.node.watch;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;

import io.canvass.kv.node.watch.Delivery.End;
import io.canvass.kv.node.watch.GroupModel.Written;
import io.canvass.kv.store.KvQueries.Previous;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.runtime.Host;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Random writes, compactions and requests against {@link GroupModel}. The seed also decides when the hub reads and when each
 * client does, so a run can be repeated: {@code -Dwatch.seed=N}. {@code -Dwatch.seeds=N} runs more of them.
 */
class WatchGroupModelTest {
    private static final int STEPS = 2500;
    private static final List<String> KEYS = List.of("a", "a/1", "a/2", "a/3", "b", "b/1", "b/2", "c");
    private static final List<Set<Watcher.Kind>> KINDS =
            List.of(Watcher.Kind.ALL, Watcher.Kind.ALL, Set.of(Watcher.Kind.PUT), Set.of(Watcher.Kind.DELETE));

    private final Map<String, Integer> seen = new TreeMap<>();

    @TempDir
    Path directory;

    @Test
    void everyWatcherGetsItsChangesOnceAndProgressIsNeverEarly() {
        long first = Long.getLong("watch.seed", 0);
        int seeds = Integer.getInteger("watch.seeds", 4);
        for (long seed = first; seed < first + seeds; seed++) {
            try (Run run = new Run(seed)) {
                run.run();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("Seed " + seed + ": " + e.getMessage(), e);
            }
        }
        assertThat(seen).containsKeys(
                "progress", "progress of all", "part", "start compacted", "slow and compacted", "event after its compaction");
    }

    /** It polls only after a signal, so a lost signal shows as a lost change. */
    private static final class Client {
        private final GroupModel model;
        private final WatchGroup group;
        private boolean signalled;
        private boolean stalled;

        Client(WatchHub hub, GroupModel model) {
            this.model = model;
            this.group = hub.group(WatchGroup.Mode.MULTIPLEXED, SingleWatch.UNMETERED, () -> signalled = true);
        }
    }

    private final class Run implements AutoCloseable {
        private final Random random;
        private final FeedStore feed;
        private final WatchHub hub;
        private final boolean roomy;
        private final List<Client> clients = new ArrayList<>();
        private final List<Written> log = new ArrayList<>();
        private final TreeMap<String, String> state = new TreeMap<>();
        private int names;

        Run(long seed) {
            random = new Random(seed);
            roomy = seed % 2 == 0;
            feed = new FeedStore(directory.resolve("store-" + seed));
            hub = new WatchHub(Host.SYSTEM, feed.store().queries(), FeedStore.limits(100, 1024, 64, roomy ? 1L << 30 : 8 << 10));
            feed.store().observe(hub);
            for (int i = 0; i < 3; i++) {
                clients.add(new Client(hub, new GroupModel(log, roomy, seen)));
            }
            put(List.of("c"), 0);
        }

        void run() {
            for (int i = 0; i < STEPS; i++) {
                step(random.nextInt(clients.size()), random.nextInt(1000));
            }
            settle();
        }

        private void step(int which, int dice) {
            Client client = clients.get(which);
            if (dice < 280) {
                write(dice);
            } else if (dice < 500) {
                hub.step();
            } else if (dice < 820) {
                read(which, client.stalled ? 0 : 1 + random.nextInt(12));
            } else if (dice < 835) {
                client.stalled = !client.stalled;
            } else if (dice < 855) {
                compact();
            } else if (dice < 859) {
                settle();
            } else if (!client.group.isInRevision()) {
                request(client, dice - 859);
                client.signalled = true;
            }
        }

        private void request(Client client, int dice) {
            List<Watcher> watchers = client.model.watchers();
            if (dice < 50 && watchers.size() < 8) {
                WatchGroup.Added added = client.group.add(names++, options(), Long.MAX_VALUE);
                assertThat(added.revision()).isEqualTo(revision());
                client.model.added(added.watcher(), revision());
            } else if (dice < 75 && !watchers.isEmpty()) {
                Watcher watcher = any(watchers);
                client.group.remove(watcher);
                client.model.removed(watcher);
            } else if (dice < 115) {
                requestProgress(client);
            } else {
                client.group.endProgressInterval();
            }
        }

        private void requestProgress(Client client) {
            client.group.requestProgress(revision());
            client.model.progressRequested(revision());
            client.signalled = true;
        }

        private Watcher.Options options() {
            Bytes key = Bytes.ofUtf8(any(KEYS));
            KeySpan span = any(List.of(
                    KeySpan.only(key), KeySpan.prefix(key), KeySpan.from(key), KeySpan.between(key, Bytes.ofUtf8("c0")), KeySpan.ALL));
            OptionalLong from = random.nextBoolean()
                    ? OptionalLong.empty()
                    : OptionalLong.of(Math.max(1, revision() + 4 - random.nextInt(any(List.of(6, 40)))));
            return new Watcher.Options(span, from, any(KINDS), any(List.of(Previous.values())),
                    any(List.of(Watcher.Large.values())), any(List.of(Watcher.Idle.values())));
        }

        private void write(int dice) {
            if (dice < 2) {
                // The hub reads this revision in parts, and so does a watcher that is behind.
                put(KEYS.subList(1, 7), 750_000);
            } else if (dice < 170) {
                put(List.of(any(KEYS)), 0);
            } else if (dice < 210) {
                put(KEYS.reversed().stream().filter(key -> key.equals("b") || random.nextBoolean()).toList(), 0);
            } else if (dice < 260) {
                String start = any(KEYS);
                String end = start + any(List.of("\0", "0"));
                long revision = feed.deleteRange(start, end);
                List.copyOf(state.subMap(start, end).keySet()).forEach(key -> written(revision, key, Optional.empty()));
            } else {
                feed.acquire("a", "owner-" + names++);
            }
        }

        private void put(List<String> keys, int padding) {
            String name = "v" + names++;
            long revision = feed.putAll(keys.stream(), name + " ".repeat(padding));
            keys.forEach(key -> written(revision, key, Optional.of(name)));
        }

        private void written(long revision, String key, Optional<String> value) {
            String previous = value.isPresent() ? state.put(key, value.get()) : state.remove(key);
            Written change = new Written(revision, key, value, Optional.ofNullable(previous));
            log.add(change);
            clients.forEach(client -> client.model.written(change));
        }

        private void compact() {
            long revision = revision() - random.nextInt(any(List.of(1, 20)));
            if (revision > feed.store().compactRevision()) {
                feed.compact(revision);
                clients.forEach(client -> client.model.compacted(revision));
            }
        }

        private void read(int which, int polls) {
            Client client = clients.get(which);
            for (int i = 0; i < polls && client.signalled; i++) {
                boolean inRevision = client.group.isInRevision();
                Delivery delivery = client.group.poll();
                client.signalled = !(delivery instanceof Delivery.Idle);
                client.model.check(delivery, revision());
                if (random.nextInt(10) == 0) {
                    client.group.dropPage();
                }
                if (client.group.end().isPresent()) {
                    assertThat(inRevision && client.group.end().get() == End.COMPACTED).as("may end").isTrue();
                    client.group.close();
                    clients.set(which, new Client(hub, new GroupModel(log, roomy, seen)));
                    clients.get(which).model.compacted(feed.store().compactRevision());
                    return;
                }
            }
        }

        /** Everything arrives without a further write, and then a request for progress is answered once. */
        private void settle() {
            while (hub.step()) {
                // The hub reads to the end.
            }
            for (int which = 0; which < clients.size(); which++) {
                read(which, 100_000);
                Client client = clients.get(which);
                client.model.checkComplete();
                requestProgress(client);
                read(which, 100_000);
                assertThat(client.model.openRequests()).as("open requests").isEqualTo(client.model.answersRequests(revision()) ? 0 : 1);
            }
            assertThat(hub.bufferedBytes()).as("buffered bytes").isZero();
        }

        private long revision() {
            return feed.store().revision();
        }

        private <T> T any(List<T> choices) {
            return choices.get(random.nextInt(choices.size()));
        }

        @Override
        public void close() {
            clients.forEach(client -> client.group.close());
            feed.close();
            assertThat(hub.openCount()).as("places").isZero();
        }
    }
}
