package io.canvass.kv.node.watch;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.canvass.kv.node.security.Caller;
import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.KvQueries.Change;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.proto.kv.v1.LockSpace;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.runtime.Host;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

class SubscriptionIndexTest {
    private static final WatchHub HUB = new WatchHub(Host.SYSTEM, mock(KvQueries.class), FeedStore.limits(10, 10, 10, 10));

    private final SubscriptionIndex<ChangeSignal> index = new SubscriptionIndex<>();

    private static ChangeSignal signal(WatchFilter filter) {
        return new ChangeSignal(filter, HUB, new Caller.Anybody(), () -> {});
    }

    private static Change deletionOf(Bytes key) {
        return new Change.Delete(key, Optional.empty());
    }

    private List<ChangeSignal> found(Change change) {
        List<ChangeSignal> found = new ArrayList<>();
        index.find(change, found::add);
        return found;
    }

    /** Uses a small alphabet, so that many keys share prefixes and bounds. */
    private static Bytes randomKey(Random random, int least) {
        byte[] key = new byte[least + random.nextInt(4)];
        byte[] letters = {0, 1, 'a', (byte) 0xff};
        for (int i = 0; i < key.length; i++) {
            key[i] = letters[random.nextInt(letters.length)];
        }
        return Bytes.wrap(key);
    }

    private static WatchFilter randomInterest(Random random) {
        return switch (random.nextInt(5)) {
            case 0 -> new WatchFilter.Key(randomKey(random, 1));
            case 1 -> new WatchFilter.Prefix(randomKey(random, 0));
            case 2 -> new WatchFilter.Span(KeySpan.between(randomKey(random, 0), randomKey(random, 0)));
            case 3 -> new WatchFilter.Span(KeySpan.from(randomKey(random, 0)));
            default -> new WatchFilter.Queue(LockSpace.LOCK, randomKey(random, 1));
        };
    }

    @Test
    void findsExactlyTheMatchingSubscriptions() {
        for (long seed = 0; seed < 300; seed++) {
            Random random = new Random(seed);
            SubscriptionIndex<ChangeSignal> mixed = new SubscriptionIndex<>();
            List<ChangeSignal> there = new ArrayList<>();
            for (int step = 0; step < 60; step++) {
                if (random.nextInt(3) == 0 && !there.isEmpty()) {
                    assertThat(mixed.remove(there.remove(random.nextInt(there.size())))).isTrue();
                } else {
                    ChangeSignal added = signal(randomInterest(random));
                    there.add(added);
                    mixed.add(added);
                }
                Change change = random.nextInt(4) == 0
                        ? new Change.Lock(LockSpace.LOCK, randomKey(random, 1))
                        : deletionOf(randomKey(random, 1));
                List<ChangeSignal> found = new ArrayList<>();
                mixed.find(change, found::add);
                Set<ChangeSignal> expected = there.stream()
                        .filter(signal -> signal.filter().includes(change))
                        .collect(Collectors.toSet());
                assertThat(found).as("seed %s, step %s", seed, step).doesNotHaveDuplicates();
                assertThat(Set.copyOf(found)).as("seed %s, step %s", seed, step).isEqualTo(expected);
            }
            assertThat(mixed.isEmpty()).isEqualTo(there.isEmpty());
        }
    }

    @Test
    void aSubscriptionCanBeRemovedOnlyOnce() {
        ChangeSignal one = signal(new WatchFilter.Prefix(Bytes.ofUtf8("a")));
        index.add(one);
        assertThat(index.remove(one)).isTrue();
        assertThat(index.remove(one)).isFalse();
        assertThat(found(deletionOf(Bytes.ofUtf8("ab")))).isEmpty();
    }

    @Test
    void unrelatedSubscriptionsDoNotSlowALookup() {
        IntStream.range(0, 10_000).forEach(n -> {
            String tenant = String.format("tenant-%05d", n);
            index.add(signal(new WatchFilter.Key(Bytes.ofUtf8(tenant + "/one"))));
            index.add(signal(new WatchFilter.Prefix(Bytes.ofUtf8(tenant + "/"))));
            index.add(signal(new WatchFilter.Span(
                    KeySpan.between(Bytes.ofUtf8(tenant + "/a"), Bytes.ofUtf8(tenant + "/m")))));
        });
        found(deletionOf(Bytes.ofUtf8("the tree is built by the first search")));

        long before = index.visited();
        assertThat(found(deletionOf(Bytes.ofUtf8("tenant-00500/b")))).hasSize(2);
        // One key lookup, one prefix lookup, two subscriptions, and one descent through a tree of 10,000 spans.
        assertThat(index.visited() - before).isLessThan(60);

        before = index.visited();
        assertThat(found(deletionOf(Bytes.ofUtf8("nobody's")))).isEmpty();
        assertThat(index.visited() - before).isLessThan(60);
    }
}
