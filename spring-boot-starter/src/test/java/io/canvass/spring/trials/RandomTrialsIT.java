package io.canvass.spring.trials;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

/** Runs all trials at once against one cluster, whose nodes it kills and pauses. tests/README.md describes the properties. */
@Tag("full")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RandomTrialsIT {
    /** How long faults are injected. */
    static final Duration TIME = Duration.parse(System.getProperty("canvass.faults.time", "PT15S"));

    private static final Map<String, Factory> TRIALS = new TreeMap<>(Map.<String, Factory>of(
            "configuration", ConfigurationTrial::new,
            "connections", ConnectionsTrial::new,
            "identity", IdentityTrial::new,
            "locks", LocksTrial::new));

    private static Cluster cluster;

    private interface Factory {
        Trial create(Cluster cluster) throws Exception;
    }

    private final long seed = Long.getLong("canvass.seed", new Random().nextLong());
    private volatile boolean over;
    private volatile boolean failed;

    @BeforeAll
    @Timeout(900)
    static void start(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) {
        cluster = new Cluster(folder);
        cluster.start();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    @Order(1)
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    void thePromisesHoldWhileNodesAndConnectionsFail() throws Exception {
        String chosen = System.getProperty("canvass.trials", "");
        List<String> names = chosen.isEmpty() ? List.copyOf(TRIALS.keySet()) : List.of(chosen.split(",", -1));
        assertThat(names).as("canvass.trials").isSubsetOf(TRIALS.keySet());
        System.out.println("Trials " + names + " with -Dcanvass.seed=" + seed + " in " + cluster.folder());
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            CountDownLatch ready = new CountDownLatch(names.size());
            List<Executable> ends = new ArrayList<>();
            for (String name : names) {
                Future<String> summary = threads.submit(() -> run(name, ready));
                ends.add(() -> System.out.println(name + ": " + summary.get(10, TimeUnit.MINUTES)));
            }
            ready.await();
            try {
                System.out.println("nodes: " + disturb());
            } finally {
                over = true;
            }
            assertAll("-Dcanvass.seed=" + seed, ends);
        } finally {
            threads.shutdownNow();
        }
    }

    /** Comes last, because it does not restart the leader. */
    @Test
    @Order(2)
    @Timeout(900)
    void nobodySeesHalfOfAPushAlsoWhenTheLeaderIsKilled() throws Exception {
        new PushAndPull(cluster).run();
    }

    @SuppressWarnings("try")
    private String run(String name, CountDownLatch ready) throws Exception {
        Trial created;
        try {
            created = Objects.requireNonNull(TRIALS.get(name)).create(cluster);
        } catch (Exception | AssertionError e) {
            failed = true;
            throw e;
        } finally {
            ready.countDown();
        }
        try (Trial trial = created) {
            ready.await();
            Random random = new Random(seed + name.hashCode());
            while (!over) {
                trial.step(random);
            }
            return trial.check();
        } catch (Exception | AssertionError e) {
            failed = true;
            throw e;
        }
    }

    /** One node fails at a time, so the cluster keeps its majority. Even a short run has a kill and a pause. */
    private String disturb() throws Exception {
        Random random = new Random(seed);
        long end = System.nanoTime() + TIME.toNanos();
        int kills = 0;
        int pauses = 0;
        while (!failed && (pauses == 0 || kills == 0 || end - System.nanoTime() > 0)) {
            Thread.sleep(random.nextInt(1000, 4000));
            int node = random.nextInt(Cluster.SIZE);
            // A start takes much processor time, so kills are rarer.
            if (pauses > 0 && (kills == 0 || random.nextInt(5) == 0)) {
                cluster.restart(node);
                kills++;
            } else {
                cluster.pause(node, Duration.ofMillis(random.nextInt(500, 5000)));
                pauses++;
            }
        }
        return kills + " kills, " + pauses + " pauses";
    }
}
