package io.canvass.kv.e2e.load;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import com.google.common.util.concurrent.Uninterruptibles;
import io.canvass.kv.e2e.harness.Api;
import io.canvass.kv.e2e.harness.ClientHistory;
import io.canvass.kv.e2e.harness.Http;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.e2e.harness.NamespacedNode;
import io.canvass.kv.e2e.harness.Tempo;
import io.canvass.kv.e2e.harness.Threads;
import io.canvass.kv.e2e.harness.ZonedCluster;
import io.canvass.raft.simulation.Operation;

import static org.awaitility.Awaitility.await;

/**
 * Sends writes, linearizable reads and additions to both APIs of all nodes, at a rate that does not depend on the answers. It also
 * renews leases on the healthy nodes. Only the requests to the healthy nodes must succeed, but all are checked for safety.
 */
public final class SteadyLoad implements AutoCloseable {
    /** With fewer keys, a pause would put too many concurrent operations into one key's history. */
    private static final int KEYS = 64;
    /** As in a connection pool, further requests to one API of one node wait in the client. */
    private static final int MAX_IN_FLIGHT = 32;

    private static final int LEASES_PER_API = 4;
    private static final int SHOWN_ERRORS = 6;

    /** One API of one node, with the outcomes of the additions to its counter. */
    private record Target(Api api, Semaphore places, AtomicLong added, AtomicLong perhapsAdded) {}

    private final Tempo tempo;
    private final List<NamespacedNode> healthy;
    private final List<Target> targets;
    /** Renewals have their own connections, so that they never wait in the client. */
    private final List<Api> leaseApis;

    private final String prefix = "load/" + System.nanoTime() + "/";
    private final ClientHistory history = new ClientHistory();
    private final ServiceTimes times = new ServiceTimes();
    private final AtomicLong requests = new AtomicLong();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final Queue<String> lostLeases = new ConcurrentLinkedQueue<>();
    private final Threads threads = new Threads();
    private final ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor();
    private final CountDownLatch stopped = new CountDownLatch(1);
    private volatile int requestsPerSecond;

    /** Starts the clients. All nodes must be serving. */
    public SteadyLoad(ZonedCluster cluster, List<NamespacedNode> healthy) {
        this.tempo = cluster.tempo();
        this.healthy = List.copyOf(healthy);
        requestsPerSecond = tempo.requestsPerSecond();
        targets = cluster.apis().stream()
                .map(api -> new Target(api, new Semaphore(MAX_IN_FLIGHT, true), new AtomicLong(), new AtomicLong()))
                .toList();
        for (int key = 0; key < KEYS; key++) {
            history.write("start", sent(prefix + key, ClientHistory.DELETED), Http.Outcome.ACKNOWLEDGED, Optional.empty());
        }
        // A connection to a node that has restarted must be opened again.
        targets.forEach(target -> await("a connection to " + target.api()).atMost(LocalNode.START_LIMIT).pollDelay(Duration.ZERO)
                .ignoreException(Api.Failure.class)
                .untilAsserted(() -> read(target.api(), prefix + 0)));
        leaseApis = cluster.connect(healthy);
        for (Api api : leaseApis) {
            for (int i = 0; i < LEASES_PER_API; i++) {
                BooleanSupplier renewal = api.grant(leaseTtl());
                threads.start("lease", () -> holdLease(api, renewal));
            }
        }
        threads.start("schedule", this::schedule);
    }

    /** Lets new nodes compile their code. Until then, three of them can overload a small machine. */
    public static void warmUp(ZonedCluster cluster) throws InterruptedException {
        try (SteadyLoad load = new SteadyLoad(cluster, cluster.nodes());
                NodeWatchers _ = load.watch(false)) {
            Thread.sleep(Duration.parse(System.getProperty("canvass.warm.up", "PT1M")));
        }
    }

    /** Sends one more request to a healthy node, and does not wait for it. */
    public void alsoSend(Consumer<Api> request) {
        Api api = healthyApi();
        callers.execute(() -> attempt(api, "write", () -> request.accept(api)));
    }

    /** Leaves the cores to a node that starts. */
    public void slowDown() {
        requestsPerSecond = Math.ceilDiv(tempo.requestsPerSecond(), 10);
    }

    /** Starts to watch this load's keys on both APIs of all nodes. */
    public NodeWatchers watch(boolean requireLeader) {
        return new NodeWatchers(targets.stream().map(Target::api).toList(), healthy, prefix, requireLeader);
    }

    public ServiceTimes times() {
        return times;
    }

    /** The number of completed requests to the healthy nodes. */
    public long requests() {
        return requests.get();
    }

    public int failedRequests() {
        return failures.size();
    }

    public int lostLeases() {
        return lostLeases.size();
    }

    /** Stops the clients. Returns the first failed requests and lost leases, and the violations of safety. */
    public List<String> finish() {
        List<String> problems = violations();
        failures.stream().limit(SHOWN_ERRORS).forEach(problems::add);
        lostLeases.stream().limit(SHOWN_ERRORS).forEach(problems::add);
        return problems;
    }

    /** Stops the clients, and returns the violations of safety. */
    public List<String> violations() {
        stop();
        threads.assertEndedNormally();
        List<String> problems = new ArrayList<>();
        // A final read detects writes that were lost after their key was last used.
        IntStream.range(0, KEYS).forEach(key -> read(healthyApi(), prefix + key));
        history.violation().ifPresent(violation -> problems.add("Not linearizable: " + violation));
        for (Target target : targets) {
            long applied = healthy.getFirst().send("GET", "/v1/kv/" + prefix + target.api(), "").version();
            if (applied < target.added().get() || applied > target.added().get() + target.perhapsAdded().get()) {
                problems.add("%s applied %d additions, but acknowledged %s, and %s have an unknown outcome"
                        .formatted(target.api(), applied, target.added(), target.perhapsAdded()));
            }
        }
        return problems;
    }

    @Override
    public void close() {
        stop();
        leaseApis.forEach(Api::close);
    }

    private void stop() {
        stopped.countDown();
        threads.join();
        callers.close();
    }

    private void schedule() {
        long nextNanos = System.nanoTime();
        for (int next = 0; runsAt(nextNanos); next++) {
            int number = next;
            long dueNanos = nextNanos;
            callers.execute(() -> send(targets.get(number % targets.size()), number, dueNanos));
            nextNanos += TimeUnit.SECONDS.toNanos(1) / requestsPerSecond;
        }
    }

    /** Each round over the targets begins with the next kind, so each target gets each kind. */
    private void send(Target target, int number, long dueNanos) {
        Api api = target.api();
        String key = prefix + ThreadLocalRandom.current().nextInt(KEYS);
        int kind = (number / targets.size() + number % targets.size()) % 5;
        boolean writes = kind % 2 == 0;
        Runnable request = switch (kind) {
            case 0, 2 -> () -> write(api, key, "v" + number);
            case 4 -> () -> add(target);
            default -> () -> read(api, key);
        };
        if (attempt(api, writes ? "write" : "read", () -> inPool(target, request)) && writes && isHealthy(api)) {
            times.add(api.node().id(), dueNanos, System.nanoTime());
        }
    }

    private void inPool(Target target, Runnable request) {
        if (!Uninterruptibles.tryAcquireUninterruptibly(target.places(), tempo.clientTimeout())) {
            throw new Api.Failure(Http.Outcome.NOT_APPLIED, "Too many earlier requests have no answer");
        }
        try {
            request.run();
        } finally {
            target.places().release();
        }
    }

    private void read(Api api, String key) {
        long invoked = history.now();
        history.read(api.toString(), key, invoked, api.get(key));
    }

    private void write(Api api, String key, String value) {
        Operation sent = sent(key, Optional.of(value));
        try {
            history.write(api.toString(), sent, Http.Outcome.ACKNOWLEDGED, api.swap(key, value));
        } catch (Api.Failure e) {
            history.write(api.toString(), sent, e.outcome(), Optional.empty());
            throw e;
        }
    }

    private void add(Target target) {
        try {
            target.api().count(prefix + target.api());
            target.added().incrementAndGet();
        } catch (Api.Failure e) {
            target.perhapsAdded().addAndGet(e.outcome() == Http.Outcome.UNKNOWN ? 1 : 0);
            throw e;
        }
    }

    /** Renews after a third of the TTL, and once more at the end. */
    private void holdLease(Api api, BooleanSupplier renewal) {
        long intervalNanos = leaseTtl().toNanos() / 3;
        AtomicBoolean exists = new AtomicBoolean(true);
        long dueNanos = System.nanoTime() + ThreadLocalRandom.current().nextLong(intervalNanos);
        boolean running = true;
        while (running && exists.get()) {
            running = runsAt(dueNanos);
            dueNanos = System.nanoTime() + intervalNanos;
            attempt(api, "renewal", () -> exists.set(renewal.getAsBoolean()));
        }
        if (!exists.get()) {
            lostLeases.add(Instant.now() + " " + api + " has lost a lease. The last renewal took "
                    + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - dueNanos + intervalNanos) + " ms");
        }
    }

    private Duration leaseTtl() {
        return tempo.seconds(5);
    }

    /** Returns whether the request succeeded. */
    private boolean attempt(Api api, String kind, Runnable request) {
        Instant sent = Instant.now();
        try {
            request.run();
            return true;
        } catch (RuntimeException e) {
            if (isHealthy(api) || !(e instanceof Api.Failure)) {
                failures.add("%s %s: a %s failed after %d ms: %s".formatted(sent, api, kind, Duration.between(sent, Instant.now()).toMillis(), e));
            }
            return false;
        } finally {
            requests.addAndGet(isHealthy(api) ? 1 : 0);
        }
    }

    /** Waits for this time. Returns false as soon as the load is stopped. */
    private boolean runsAt(long nanos) {
        return !Uninterruptibles.awaitUninterruptibly(stopped, Duration.ofNanos(nanos - System.nanoTime()));
    }

    private Operation sent(String key, Optional<String> value) {
        return new Operation(key, Operation.Kind.WRITE, history.now(), Operation.NEVER, value, Optional.empty(), false);
    }

    private boolean isHealthy(Api api) {
        return healthy.contains(api.node());
    }

    private Api healthyApi() {
        return targets.stream().map(Target::api).filter(this::isHealthy).findFirst().orElseThrow();
    }
}
