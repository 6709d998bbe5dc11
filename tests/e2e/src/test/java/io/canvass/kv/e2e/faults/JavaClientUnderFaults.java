package io.canvass.kv.e2e.faults;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

import io.canvass.client.CanvassClient;
import io.canvass.client.CanvassException;
import io.canvass.client.Entry;
import io.canvass.client.HeldLock;
import io.canvass.client.Watch;
import io.canvass.client.WatchListener;
import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.e2e.harness.NodeStarts;
import io.canvass.kv.e2e.harness.SharedCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests the Java client while each node in turn is paused or killed. */
@Timeout(600)
@Tag("gate")
@ExtendWith(SharedCluster.class)
public class JavaClientUnderFaults {
    private static final int ROUNDS = Integer.getInteger("canvass.client.rounds", 1);
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final LocalCluster cluster;

    JavaClientUnderFaults(LocalCluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void additionsCountOnceAWatchMissesNothingAndALockStaysHeld() throws Exception {
        List<Long> seen = new CopyOnWriteArrayList<>();
        List<CanvassException> ends = new CopyOnWriteArrayList<>();
        try (CanvassClient client = CanvassClient.builder()
                        .nodes(cluster.urls().toArray(String[]::new))
                        .timeout(Duration.ofSeconds(60))
                        .build();
                Watch watch = client.watch("sum", listener(seen, ends));
                HeldLock lock = client.lock("adding").ttl(Duration.ofMinutes(2)).tryAcquire().orElseThrow()) {
            Adder adder = new Adder(client);
            adder.start();
            for (int round = 0; round < ROUNDS; round++) {
                adder.awaitProgress();
                LocalNode hanging = cluster.awaitLeader();
                hanging.pause();
                adder.awaitProgress();
                hanging.resume();
                LocalNode killed = cluster.awaitLeader();
                killed.kill();
                adder.awaitProgress();
                killed.start();
                killed.awaitReady();
            }
            List<Long> sums = adder.end();
            assertThat(sums).as("each addition counts once").isEqualTo(upTo(sums.size()));
            assertThat(client.counter("sum").get()).isEqualTo(sums.size());
            await("the last change").atMost(LIMIT).until(() -> seen.contains((long) sums.size()));
            assertThat(seen).as("each change is reported once, in order").isEqualTo(sums);
            assertThat(ends).isEmpty();
            assertThat(watch.revision()).isPositive();
            assertThat(lock.isHeld()).isTrue();
        }
    }

    private static WatchListener listener(List<Long> seen, List<CanvassException> ends) {
        return new WatchListener() {
            @Override
            public void changed(long revision, List<io.canvass.client.Change> changes) {
                changes.forEach(change -> seen.add(Long.parseLong(change.value().map(Entry::text).orElseThrow())));
            }

            @Override
            public void ended(CanvassException reason) {
                ends.add(reason);
            }
        };
    }

    private static List<Long> upTo(int last) {
        List<Long> numbers = new ArrayList<>();
        for (long number = 1; number <= last; number++) {
            numbers.add(number);
        }
        return numbers;
    }

    /** Increments a counter repeatedly and records the results. */
    private static final class Adder extends Thread {
        private final CanvassClient client;
        private final List<Long> sums = new CopyOnWriteArrayList<>();
        private volatile boolean over;

        Adder(CanvassClient client) {
            super("adder");
            this.client = client;
        }

        @Override
        public void run() {
            while (!over) {
                sums.add(client.counter("sum").add(1));
                NodeStarts.giveWay();
            }
        }

        void awaitProgress() {
            int before = sums.size();
            await("progress").atMost(LIMIT).until(() -> sums.size() >= before + 20 || !isAlive());
            assertThat(isAlive()).as("no addition failed").isTrue();
        }

        List<Long> end() throws InterruptedException {
            over = true;
            join(TimeUnit.MINUTES.toMillis(2));
            return sums;
        }
    }
}
