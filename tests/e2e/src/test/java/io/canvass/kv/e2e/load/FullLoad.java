package io.canvass.kv.e2e.load;

import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

import io.canvass.kv.e2e.harness.Api;
import io.canvass.kv.e2e.harness.Threads;
import io.canvass.kv.e2e.harness.ZonedCluster;

import static org.assertj.core.api.Assertions.assertThat;

/** Callers on both APIs of all nodes, each of which writes again as soon as it has an answer. */
public final class FullLoad implements AutoCloseable {
    private static final int CALLERS_PER_API = 20;
    private static final int KEYS = 2000;
    private static final Duration AFTER_FAILURE = Duration.ofMillis(50);

    private final List<Api> apis;
    private final Threads threads = new Threads();
    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();
    private final AtomicLong slowestNanos = new AtomicLong();
    private volatile String lastError = "none";
    private volatile boolean stopped;

    /** Starts the callers. */
    public FullLoad(ZonedCluster cluster, int valueBytes) {
        apis = cluster.connect(cluster.nodes());
        apis.forEach(api -> IntStream.range(0, CALLERS_PER_API).forEach(_ -> threads.start("caller", () -> call(api, randomText(valueBytes)))));
    }

    /** Text that hardly compresses. */
    private static String randomText(int length) {
        byte[] bytes = new byte[length];
        ThreadLocalRandom.current().nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes).substring(0, length);
    }

    /** An overloaded node may refuse writes, but a cluster that refuses most of them was not under load. */
    public void verify() {
        stopped = true;
        threads.join();
        threads.assertEndedNormally();
        assertThat(acknowledged.get()).as("%s", this).isGreaterThan(failed.get());
    }

    @Override
    public String toString() {
        return "%s writes acknowledged, the slowest in %d ms; %s failed, last error: %s"
                .formatted(acknowledged, TimeUnit.NANOSECONDS.toMillis(slowestNanos.get()), failed, lastError);
    }

    @Override
    public void close() {
        stopped = true;
        apis.forEach(Api::close);
    }

    private void call(Api api, String value) {
        while (!stopped) {
            long sentNanos = System.nanoTime();
            try {
                api.put("full/" + ThreadLocalRandom.current().nextInt(KEYS), value);
                acknowledged.incrementAndGet();
                slowestNanos.accumulateAndGet(System.nanoTime() - sentNanos, Math::max);
            } catch (Api.Failure e) {
                failed.incrementAndGet();
                lastError = api + " " + e.getMessage();
                LockSupport.parkNanos(AFTER_FAILURE.toNanos());
            }
        }
    }
}
