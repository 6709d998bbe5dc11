package io.canvass.kv.node.service.locks;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

import io.canvass.kv.node.service.Admitted;
import io.canvass.kv.node.service.ServiceTest;
import io.canvass.kv.node.service.locks.KeyLocks.Leader;
import io.canvass.kv.store.KvQueries;
import io.canvass.raft.core.Bytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@Timeout(60)
class KeyQueueTest extends ServiceTest {
    private final AtomicLong keysRead = new AtomicLong();

    private KeyQueue countingQueue() {
        KvQueries counting = (KvQueries) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {KvQueries.class}, (_, method, arguments) -> {
                    Object result = method.invoke(store, arguments);
                    keysRead.addAndGet(result instanceof KvQueries.RangePage page ? page.count() : 1);
                    return result;
                });
        KeyQueue queue = new KeyQueue(Bytes.ofUtf8("q/"), counting, SERVICE.hub, SERVICE.timers);
        admin().onClose(queue::close);
        queue.wake();
        await().pollDelay(Duration.ZERO).until(queue::isLoaded);
        return queue;
    }

    private long put(String key, String value) {
        return store.seed(Bytes.ofUtf8(key), value.getBytes(UTF_8)).createRevision();
    }

    @Test
    void aThousandWaitersAreReadOnceAndWokenInOrder() throws InterruptedException {
        // The keys sort against their age.
        List<String> keys = IntStream.range(0, 1000).mapToObj(n -> "q/" + (9999 - n)).toList();
        List<Long> created = keys.stream().map(key -> put(key, "")).toList();
        KeyQueue queue = countingQueue();
        BlockingQueue<String> woken = new LinkedBlockingQueue<>();
        keys.forEach(key -> queue.addWaiter(Bytes.ofUtf8(key), () -> woken.add(key)));

        for (int next = 1; next < keys.size(); next++) {
            assertThat(queue.isEmptyBelow(created.get(next))).isFalse();
            store.remove(keys.get(next - 1));
            assertThat(List.of(woken.take(), woken.take())).isEqualTo(keys.subList(next - 1, next + 1));
            assertThat(queue.isEmptyBelow(created.get(next))).isTrue();
        }
        assertThat(keysRead).hasValue(1000);
    }

    @Test
    void aQueueThatDoesNotFitInMemoryKeepsItsOrder() throws InterruptedException {
        int count = (int) (OldestKeys.MAX_BYTES / 1000) + 20;
        List<String> keys = IntStream.range(0, count).mapToObj(n -> "q/" + (9999 - n) + "x".repeat(1000)).toList();
        keys.subList(0, count - 10).forEach(key -> put(key, ""));
        KeyQueue queue = countingQueue();
        BlockingQueue<KeyQueue.Lead> leads = new LinkedBlockingQueue<>();
        queue.addObserver(lead -> lead.ifPresent(leads::add));

        for (int next = 1; next < count; next++) {
            if (next <= 10) {
                put(keys.get(count - 11 + next), "");
            }
            store.remove(keys.get(next - 1));
            assertThat(leads.take().key().toUtf8()).isEqualTo(keys.get(next));
        }
        assertThat(keysRead.get()).isGreaterThan(count);
    }

    private static List<String> readUntil(Admitted request, LeaderFeed feed, String last) {
        List<String> values = new ArrayList<>();
        while (!values.contains(last)) {
            Optional<Leader> next = request.run(feed::poll);
            next.ifPresentOrElse(leader -> values.add(leader.entry().value().toUtf8()), () -> feed.sleep().join());
        }
        return values;
    }

    @Test
    void anObserverThatIsFarBehindGetsTheLatestValueEvenAfterACompaction() {
        put("q/a", "first");
        Admitted request = admin();
        LeaderFeed feed = request.run(() -> SERVICE.layer.keyLocks.observe(bytes("q")));
        assertThat(readUntil(request, feed, "first")).containsExactly("first");
        KeyQueue queue = request.run(() -> SERVICE.layer.keyQueues.observe(Bytes.ofUtf8("q/"), _ -> {}));

        IntStream.range(0, 2 * LeaderFeed.MAX_BACKLOG).forEach(n -> put("q/a", "" + n));
        long second = put("q/b", "second");
        store.remove("q/a");
        await().pollDelay(Duration.ZERO).until(() -> queue.isEmptyBelow(second));
        assertThat(readUntil(request, feed, "second")).hasSizeLessThanOrEqualTo(LeaderFeed.MAX_BACKLOG);

        put("q/b", "compacted");
        put("q/b", "latest");
        store.compact(store.revision());
        assertThat(readUntil(request, feed, "latest")).containsExactly("latest");
    }
}
