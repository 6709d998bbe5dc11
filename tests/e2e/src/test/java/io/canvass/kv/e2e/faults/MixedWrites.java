package io.canvass.kv.e2e.faults;

import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

import io.canvass.kv.e2e.harness.Http;
import io.canvass.kv.e2e.harness.LocalNode;

import static org.assertj.core.api.Assertions.assertThat;

/** Writes values that do not compress, and remembers which were acknowledged. Thread-safe. */
final class MixedWrites {
    /** Each is chosen equally often. */
    private static final int[] SIZES = {20, 200, 200, 2000, 8000, 30_000, 100_000, 100_000, 300_000, 1_000_000};
    /** For each size, a writer rewrites as many keys as fit in this, and at most {@link #MAX_KEYS}. */
    private static final int LIVE_BYTES = 300_000;

    private static final int MAX_KEYS = 10;
    private static final int QUEUE_LENGTH = 50;

    private final Random random = new Random(1);
    private final String noise = noise();
    private final Map<String, Value> acknowledged = new ConcurrentHashMap<>();
    private final ConcurrentLinkedQueue<String> queue = new ConcurrentLinkedQueue<>();
    private final AtomicLong jobs = new AtomicLong();

    /** A part of the noise. */
    private record Value(int from, int to) {}

    private String noise() {
        byte[] bytes = new byte[12 << 20];
        random.nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }

    /** One thread at a time may write a key. */
    Http.Reply put(LocalNode node, String key, int bytes) {
        int from = random.nextInt(noise.length() - bytes);
        Http.Reply reply = node.http().put(node.url() + "/v1/kv/" + key, noise.substring(from, from + bytes));
        if (reply.isSuccess()) {
            acknowledged.put(key, new Value(from, from + bytes));
        }
        return reply;
    }

    void deletePrefix(LocalNode node, String prefix) {
        assertSuccess(node.http().delete(node.url() + "/v1/kv?prefix=" + prefix));
        acknowledged.keySet().removeIf(key -> key.startsWith(prefix));
    }

    /** Returns the action that expects the prefix's current values again, after an undo. */
    Runnable remember(String prefix) {
        Map<String, Value> before = new HashMap<>(acknowledged);
        before.keySet().removeIf(key -> !key.startsWith(prefix));
        return () -> acknowledged.putAll(before);
    }

    /** Rewrites the writer's own keys, and uses the queue, for at least the given time. Returns the bytes written. */
    long rewrite(LocalNode node, int writer, long bytes, Duration fastest, Runnable beforeEach)
            throws InterruptedException {
        long start = System.nanoTime();
        long written = 0;
        for (int i = 0; written < bytes; i++) {
            int size = SIZES[random.nextInt(SIZES.length)];
            int key = random.nextInt(Math.clamp(LIVE_BYTES / size, 1, MAX_KEYS));
            beforeEach.run();
            assertSuccess(put(node, "mixed/" + writer + "/" + size + "/" + key, size));
            written += size;
            if (i % 4 == 0) {
                enqueue(node);
            }
            Thread.sleep(fastest.multipliedBy(written).dividedBy(bytes).minusNanos(System.nanoTime() - start));
        }
        return written;
    }

    /** Adds a key above all earlier ones, and deletes the oldest if the queue is full. */
    void enqueue(LocalNode node) {
        long job = jobs.incrementAndGet();
        String key = String.format(Locale.ROOT, "queue/%012d", job);
        assertSuccess(put(node, key, 100));
        queue.add(key);
        if (job > QUEUE_LENGTH) {
            String oldest = queue.remove();
            assertSuccess(node.http().delete(node.url() + "/v1/kv/" + oldest));
            acknowledged.remove(oldest);
        }
    }

    /** Checks that the node has exactly the acknowledged keys and values. */
    void verify(LocalNode node) {
        acknowledged.forEach((key, value) -> {
            Http.Reply reply = node.http().get(node.url() + "/v1/kv/" + key);
            assertSuccess(reply);
            assertThat(reply.body().equals(noise.substring(value.from(), value.to())))
                    .as("%s on %s", key, node).isTrue();
        });
        Http.Reply counted = node.http().get(node.url() + "/v1/kv?prefix=&count-only=true");
        assertThat(counted.json().path("count").asInt(-1)).as("%s", counted).isEqualTo(acknowledged.size());
    }

    static void assertSuccess(Http.Reply reply) {
        assertThat(reply.isSuccess()).as(reply::toString).isTrue();
    }
}
