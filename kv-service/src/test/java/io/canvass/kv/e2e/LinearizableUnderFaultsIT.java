package io.canvass.kv.e2e;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.RegisterExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Checks the responses of concurrent clients while three nodes suffer kills, pauses, full restarts and slow syncs. */
@Timeout(7200)
@EnabledIf(value = "canCompile", disabledReason = "the library that delays syncs is compiled by cc, on Linux only")
@Tag("long")
class LinearizableUnderFaultsIT {
    /** The minimum run time. Override with {@code -Dcanvass.faults.time=PT10M} (docs/testing.md). */
    private static final Duration TIME = Duration.parse(System.getProperty("canvass.faults.time", "PT1M"));

    private static final int CLIENTS = 6;
    private static final int WRITES_BETWEEN_FAULTS = 50;
    private static final Duration PROGRESS_LIMIT = Duration.ofMinutes(2);
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration LONGEST_SYNC = ELECTION_TIMEOUT.multipliedBy(2);
    private static final Duration LONGEST_PAUSE = ELECTION_TIMEOUT.multipliedBy(4);
    /** Half of the clients time out quickly and continue while a node is paused. */
    private static final Duration IMPATIENT = Duration.ofSeconds(1);
    /** The other half wait long enough to record the responses of a resumed node. */
    private static final Duration PATIENT = Duration.ofSeconds(15);

    private static final FaultySync FAULTY_SYNC = new FaultySync();

    @RegisterExtension
    private final LocalCluster cluster =
            LocalCluster.in(FAULTY_SYNC, 3, "--kv.raft.election-timeout=" + ELECTION_TIMEOUT.toMillis() + "ms");

    private final ClientHistory history = new ClientHistory();
    private volatile boolean stopped;

    static boolean canCompile() {
        return FaultySync.missing().isEmpty();
    }

    @Test
    void theHistoryOfAllClientsIsLinearizable() throws InterruptedException, ExecutionException {
        long seed = Long.getLong("canvass.seed", System.nanoTime());
        System.out.println("Faults for " + TIME + " with -Dcanvass.seed=" + seed);
        List<RandomClient> clients = IntStream.range(0, CLIENTS)
                .mapToObj(i -> new RandomClient(
                        "c" + i, cluster.urls(), history, new Random(seed + i), i % 2 == 0 ? IMPATIENT : PATIENT))
                .toList();
        SharedKeys keys = new SharedKeys(clients.getFirst()::create);
        try (ExecutorService threads = Executors.newFixedThreadPool(CLIENTS)) {
            List<Future<?>> running =
                    clients.stream().<Future<?>>map(client -> threads.submit(() -> run(client, keys))).toList();
            try {
                causeFaults(new Random(seed));
            } finally {
                stopped = true;
            }
            for (Future<?> client : running) {
                client.get();
            }
        }
        // A final read detects writes that were lost after their key was last used.
        keys.created().forEach(key -> readBack(clients.getLast(), key));
        clients.forEach(RandomClient::close);
        requireLinearizable();
        StoredStates.assertSame(cluster);
    }

    private void run(RandomClient client, SharedKeys keys) {
        while (!stopped) {
            client.step(keys);
        }
    }

    private void causeFaults(Random random) throws InterruptedException {
        long begunNanos = System.nanoTime();
        NodeFaults faults = new NodeFaults(cluster, random, LONGEST_PAUSE);
        try (SlowSyncs slowSyncs = new SlowSyncs(FAULTY_SYNC, cluster.nodes(), new Random(random.nextLong()), LONGEST_SYNC)) {
            while (System.nanoTime() - begunNanos < TIME.toNanos() || !faults.hadEachKind()) {
                awaitWrites();
                faults.next();
            }
            System.out.println(faults + ", " + slowSyncs.delays() + " delays of syncs");
        }
        awaitWrites();
    }

    private void awaitWrites() {
        long before = history.acknowledgedWrites();
        await("acknowledged writes").atMost(PROGRESS_LIMIT)
                .until(() -> history.acknowledgedWrites() >= before + WRITES_BETWEEN_FAULTS);
    }

    private static void readBack(RandomClient client, String key) {
        await("reading " + key).atMost(PROGRESS_LIMIT).pollDelay(Duration.ZERO).until(() -> client.read(key));
    }

    private void requireLinearizable() {
        System.out.println(history.summary());
        System.out.println("Longest time without an acknowledged write: " + history.longestPause().toMillis() + " ms");
        long begunNanos = System.nanoTime();
        Optional<String> violation = history.violation();
        System.out.println((violation.isEmpty() ? "Linearizable" : "Not linearizable") + ", checked in "
                + (System.nanoTime() - begunNanos) / 1_000_000 + " ms");
        assertThat(violation).isEmpty();
    }
}
