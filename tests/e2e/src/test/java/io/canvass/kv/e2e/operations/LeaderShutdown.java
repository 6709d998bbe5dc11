package io.canvass.kv.e2e.operations;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import io.canvass.kv.e2e.harness.Http;
import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.e2e.harness.SharedCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

import static org.assertj.core.api.Assertions.assertThat;

/** Sends SIGTERM to a leader with many clients, and checks their responses and that no shutdown step times out. */
@Timeout(900)
@Tag("full")
@ExtendWith(SharedCluster.class)
public class LeaderShutdown {
    private static final int WATCHES = 100;
    private static final int WRITERS = 50;
    private static final int LEAST_WRITES = 500;
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    /** Log messages that indicate a shutdown timeout. */
    private static final List<String> OVERRUN =
            List.of("Failed to shut down", "Graceful shutdown aborted", "did not end", "did not stop", "did not close in time",
                    "Interrupted while waiting for clients");

    private final LocalCluster cluster;

    private final Map<String, String> acknowledged = new ConcurrentHashMap<>();
    private final ConcurrentLinkedQueue<String> wrong = new ConcurrentLinkedQueue<>();
    private final AtomicInteger lost = new AtomicInteger();
    private final CountDownLatch warm = new CountDownLatch(LEAST_WRITES);

    LeaderShutdown(LocalCluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void aStoppingLeaderClosesStreamsCleanlyAndLosesNoWrite() throws Exception {
        LocalNode leader = cluster.awaitLeader();
        int loggedBefore = leader.log().length();
        List<ShutdownWatcher> streams = new ArrayList<>();
        List<Thread> writers = new ArrayList<>();
        try {
            for (int i = 0; i < WATCHES; i++) {
                // Half of the streams see every write, and the others see none.
                streams.add(new ShutdownWatcher(leader.url(), i % 2 == 0 ? "writer-" : "quiet-"));
            }
            for (ShutdownWatcher stream : streams) {
                stream.awaitOpen();
            }
            IntStream.range(0, WRITERS).forEach(n -> writers.add(Thread.ofVirtual().start(() -> write(leader, n))));
            assertThat(warm.await(PATIENCE.toSeconds() * 4, TimeUnit.SECONDS)).as("writes before the stop").isTrue();

            long begun = System.nanoTime();
            leader.stop();
            long endedNanos = System.nanoTime();
            for (ShutdownWatcher stream : streams) {
                stream.awaitEnd();
            }
            for (Thread writer : writers) {
                writer.join();
            }
            long lastStream = streams.stream().mapToLong(ShutdownWatcher::endedAtNanos).max().orElseThrow();
            System.out.printf("A leader with %d streams and %d writers ended %d ms after SIGTERM, its last stream after %d ms;"
                            + " %d writes acknowledged, %d without an answer%n",
                    WATCHES, WRITERS, millis(endedNanos - begun), millis(lastStream - begun), acknowledged.size(), lost.get());

            assertThat(streams).extracting(ShutdownWatcher::last).containsOnly("goodbye {\"reason\":\"shutdown\"}, ended by the node");
            assertThat(wrong).as("unexpected responses").isEmpty();
            String log = leader.log().substring(loggedBefore);
            OVERRUN.forEach(words -> assertThat(log).doesNotContain(words));
            assertThat(log).contains("Leadership was handed over in ");
            assertNothingLost(cluster.awaitLeader());
        } finally {
            for (ShutdownWatcher stream : streams) {
                stream.close();
            }
        }
    }

    private static long millis(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos);
    }

    /** Writes new keys until the node refuses connections. */
    private void write(LocalNode node, int writer) {
        try (Http http = new Http(PATIENCE)) {
            for (int n = 0; ; n++) {
                String key = "writer-" + writer + "/" + n;
                Http.Reply reply = http.put(node.url() + "/v1/kv/" + key, "value " + n);
                if (reply.reach() == Http.Reach.NOT_CONNECTED) {
                    return;
                }
                if (reply.outcome() == Http.Outcome.ACKNOWLEDGED) {
                    acknowledged.put(key, "value " + n);
                    warm.countDown();
                } else if (reply.reach() == Http.Reach.LOST) {
                    // The kernel accepted the connection but the node did not, so the client sees an unknown outcome.
                    lost.incrementAndGet();
                } else if (reply.status() != 503) {
                    wrong.add(key + ": " + reply);
                }
            }
        }
    }

    private void assertNothingLost(LocalNode node) {
        try (Http http = new Http(PATIENCE)) {
            List<String> missing = acknowledged.entrySet().stream()
                    .filter(write -> !http.get(node.url() + "/v1/kv/" + write.getKey()).body().equals(write.getValue()))
                    .map(Map.Entry::getKey)
                    .toList();
            assertThat(missing).as("missing writes, of %d acknowledged", acknowledged.size()).isEmpty();
        }
    }
}
