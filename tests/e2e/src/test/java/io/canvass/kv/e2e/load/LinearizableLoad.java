package io.canvass.kv.e2e.load;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import io.canvass.kv.e2e.harness.Access;
import io.canvass.kv.e2e.harness.ClientHistory;
import io.canvass.kv.e2e.harness.EtcdConnection;
import io.canvass.kv.e2e.harness.Http;
import io.canvass.kv.e2e.harness.Pace;
import io.canvass.kv.e2e.harness.Threads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Concurrent clients that read and write a few shared keys on random nodes, and the check of their history. */
public final class LinearizableLoad implements AutoCloseable {
    private static final Duration PROGRESS_LIMIT = Duration.ofMinutes(2);
    /** Half of the clients time out quickly and continue while a node is paused. */
    private static final Duration IMPATIENT = Duration.ofSeconds(1);
    /** The other half wait long enough to record the responses of a resumed node. */
    private static final Duration PATIENT = Duration.ofSeconds(15);

    private final ClientHistory history = new ClientHistory();
    private final Threads threads = new Threads();
    private final List<RandomClient> clients;
    private final SharedKeys keys;
    private final Pace pace;
    private final AtomicLong etcdWrites = new AtomicLong();
    private volatile boolean stopped;

    /** Starts the clients. */
    public LinearizableLoad(List<String> urls, Access access, int count, Pace pace, long seed) {
        clients = IntStream.range(0, count)
                .mapToObj(i -> new RandomClient(
                        "c" + i, urls, history, new Random(seed + i), new Http(i % 2 == 0 ? IMPATIENT : PATIENT, access)))
                .toList();
        keys = new SharedKeys(clients.getFirst()::create);
        this.pace = pace;
        clients.forEach(client -> start(client::step));
    }

    /** Starts more clients on the same keys, which use the etcd API. */
    void addEtcdClients(List<EtcdConnection> nodes, int count, Random random) {
        for (int i = 0; i < count; i++) {
            Duration timeout = i % 2 == 0 ? IMPATIENT : PATIENT;
            start(new RandomEtcdClient("e" + i, nodes, history, new Random(random.nextLong()), timeout, etcdWrites)::step);
        }
    }

    void awaitEtcdWrites(int count) {
        long before = etcdWrites.get();
        await("acknowledged writes of etcd clients").atMost(PROGRESS_LIMIT).until(() -> etcdWrites.get() >= before + count);
    }

    public void awaitWrites(int count) {
        long before = history.acknowledgedWrites();
        await("acknowledged writes").atMost(PROGRESS_LIMIT)
                .until(() -> history.acknowledgedWrites() >= before + count);
    }

    void stop() {
        stopped = true;
        pace.hurry(threads::join);
    }

    /** See {@link ClientHistory#longestPause}. */
    public Duration longestPause(List<ClientHistory.Stop> stops) {
        return history.longestPause(stops);
    }

    /** Stops the clients, and fails if their history is not linearizable. */
    public void verify() {
        stop();
        threads.assertEndedNormally();
        // A final read detects writes that were lost after their key was last used.
        keys.created().forEach(key -> await("reading " + key).atMost(PROGRESS_LIMIT).pollDelay(Duration.ZERO)
                .until(() -> clients.getLast().read(key)));
        System.out.println(history.summary() + "; etcd clients made " + etcdWrites + " of the writes");
        long begunNanos = System.nanoTime();
        Optional<String> violation = history.violation();
        System.out.println((violation.isEmpty() ? "Linearizable" : "Not linearizable") + ", checked in "
                + (System.nanoTime() - begunNanos) / 1_000_000 + " ms");
        assertThat(violation).isEmpty();
    }

    @Override
    public void close() {
        stop();
        clients.forEach(RandomClient::close);
    }

    private void start(Consumer<SharedKeys> step) {
        threads.start("random-client", () -> {
            while (!stopped) {
                step.accept(keys);
                pace.next();
            }
        });
    }
}
