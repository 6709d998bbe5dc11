package io.canvass.kv.e2e.faults;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

import io.canvass.client.CanvassClient;
import io.canvass.client.CanvassException;
import io.canvass.client.Change;
import io.canvass.client.Entry;
import io.canvass.client.HeldLock;
import io.canvass.client.WatchListener;
import io.canvass.kv.e2e.harness.Access;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.e2e.harness.Tempo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Java clients behind proxies. Those with all URLs must notice no fault. Those with one URL must report true outcomes. */
final class ProxiedLoad implements AutoCloseable {
    /** nginx decodes such a name if it is plain in the path. */
    private static final String SUM = "sum;[1]";
    private static final String APPLIED = "APPLIED";

    private final Access access;
    private final Tempo tempo;
    private final List<CanvassClient> clients = new ArrayList<>();
    private final Map<Thread, AtomicLong> workers = new HashMap<>();
    private final List<Object> violations = new CopyOnWriteArrayList<>();
    private final List<HeldLock> locks = new ArrayList<>();
    private final List<AtomicLong> watches = new ArrayList<>();
    private final Map<String, Long> registrations = new HashMap<>();
    private final Map<String, String> outcomes = new ConcurrentHashMap<>();
    private final AtomicLong additions = new AtomicLong();
    private final AtomicLong turns = new AtomicLong();
    private volatile boolean over;

    ProxiedLoad(Access access, Tempo tempo) {
        this.access = access;
        this.tempo = tempo;
    }

    /** The clients alternate between the two transports. */
    private CanvassClient client(List<String> urls, Duration timeout) {
        CanvassClient.Builder builder = CanvassClient.builder().nodes(urls.toArray(String[]::new)).token(access.token())
                .sslContext(Objects.requireNonNull(access.tls())).timeout(timeout);
        clients.add((clients.size() % 2 == 0 ? builder : builder.jdkHttpClientOnly()).build());
        return clients.getLast();
    }

    void start(List<String> urls) {
        List<Runnable> steps = new ArrayList<>();
        for (String url : urls) {
            steps.add(holder(client(urls, tempo.seconds(10)), "holder;" + steps.size()));
            watch(client(List.of(url), LocalNode.START_LIMIT));
            CanvassClient writer = client(List.of(url), tempo.seconds(1).dividedBy(2));
            steps.add(() -> write(writer));
        }
        steps.forEach(this::repeat);
    }

    private Runnable holder(CanvassClient client, String name) {
        watch(client);
        HeldLock lock = client.lock(name).ttl(tempo.seconds(10)).tryAcquire().orElseThrow();
        lock.onLost(() -> violations.add("Lost the " + lock));
        locks.add(lock);
        client.register(name, "up", tempo.seconds(10));
        registrations.put(name, client.get(name).orElseThrow().revision());
        return () -> {
            client.counter(SUM).add(1);
            if (additions.incrementAndGet() % 4 == 0) {
                assertThat(client.lock("turn").ttl(tempo.seconds(10)).acquire(tempo.seconds(60)).orElseThrow().release()).isTrue();
                turns.incrementAndGet();
            }
        };
    }

    private void watch(CanvassClient client) {
        AtomicLong seen = new AtomicLong();
        watches.add(seen);
        client.watch(SUM, new WatchListener() {
            @Override
            public void changed(long revision, List<Change> changes) {
                assertThat(changes.getFirst().value().orElseThrow().text()).isEqualTo(Long.toString(seen.incrementAndGet()));
            }

            @Override
            public void ended(CanvassException reason) {
                violations.add(reason);
            }
        });
    }

    private void write(CanvassClient client) {
        String key = "written/" + UUID.randomUUID();
        try {
            client.put(key, "v");
            outcomes.put(key, APPLIED);
        } catch (CanvassException e) {
            outcomes.put(key, e.outcome().name());
        }
    }

    private void repeat(Runnable step) {
        AtomicLong steps = new AtomicLong();
        workers.put(Thread.ofPlatform().daemon().start(() -> {
            try {
                while (!over) {
                    step.run();
                    steps.incrementAndGet();
                    Thread.sleep(700);
                }
            } catch (InterruptedException | RuntimeException | AssertionError e) {
                violations.add(e);
            }
        }), steps);
    }

    /** Waits until each client has begun and ended a step. */
    void awaitProgress() {
        Map<AtomicLong, Long> before = workers.values().stream().collect(Collectors.toMap(steps -> steps, AtomicLong::get));
        until(() -> before.entrySet().stream().allMatch(steps -> steps.getKey().get() >= steps.getValue() + 2));
    }

    private void until(BooleanSupplier condition) {
        await().atMost(LocalNode.START_LIMIT).until(() -> condition.getAsBoolean() || !violations.isEmpty());
        assertThat(violations).isEmpty();
    }

    /** Compares what the clients saw with the store, which it reads without a proxy. All routes must work. */
    void verify(List<String> nodeUrls) {
        over = true;
        until(() -> workers.keySet().stream().noneMatch(Thread::isAlive));
        CanvassClient store = client(nodeUrls, LocalNode.START_LIMIT);
        assertThat(store.counter(SUM).get()).isEqualTo(additions.get());
        until(() -> watches.stream().allMatch(seen -> seen.get() == additions.get()));
        assertThat(locks).allMatch(HeldLock::release);
        registrations.forEach((key, revision) -> assertThat(store.get(key).map(Entry::revision)).as(key).contains(revision));
        Map<String, Long> versions = store.list("written/").collect(Collectors.toMap(Entry::key, Entry::version));
        Map<String, Integer> writes = new TreeMap<>();
        outcomes.forEach((key, outcome) -> writes.merge(outcome + " x" + versions.getOrDefault(key, 0L), 1, Integer::sum));
        System.out.printf("Behind proxies: %d locks and registrations kept, %d watches saw all %d additions, %d waits for a lock, writes %s%n",
                locks.size(), watches.size(), additions.get(), turns.get(), writes);
        assertThat(writes).as("the reported outcomes, and how often each write was applied")
                .containsOnlyKeys(APPLIED + " x1", "NOT_APPLIED x0", "UNKNOWN x0", "UNKNOWN x1");
    }

    /** Waits until a write has failed with this outcome. */
    void awaitOutcome(CanvassException.Outcome outcome) {
        until(() -> outcomes.containsValue(outcome.name()));
    }

    @Override
    public void close() {
        over = true;
        clients.forEach(CanvassClient::close);
    }
}
