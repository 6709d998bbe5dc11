package io.canvass.kv.e2e.faults;

import java.time.Duration;
import java.util.Random;

import io.canvass.kv.e2e.harness.Access;
import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.e2e.harness.Pace;
import io.canvass.kv.e2e.load.LockLoad;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Locks with fencing tokens, and leases kept alive, while nodes are killed and paused. */
@Timeout(1800)
class LocksUnderKillsIT {
    /** Rounds of the long test. Override with {@code -Dcanvass.lock.rounds} (tests/README.md). */
    private static final int ROUNDS = Integer.getInteger("canvass.lock.rounds", 20);

    private static final Duration PAUSE = Duration.ofSeconds(4);

    @RegisterExtension
    private final LocalCluster cluster = LocalCluster.of(3);

    @Test
    @Tag("long")
    void locksStayExclusiveWhenTheLeaderIsKilledOrPaused() throws InterruptedException {
        run(2);
    }

    @Test
    @Tag("long")
    void locksStayExclusiveUnderRepeatedKillsAndPauses() throws InterruptedException {
        run(ROUNDS);
    }

    private void run(int rounds) throws InterruptedException {
        long seed = Long.getLong("canvass.seed", System.nanoTime());
        System.out.println("Locks under kills with -Dcanvass.seed=" + seed);
        Random random = new Random(seed);
        try (LockLoad load = new LockLoad(cluster.urls(), Access.OPEN, Pace.steady(Duration.ZERO))) {
            for (int round = 1; round <= rounds; round++) {
                load.awaitWrites(10);
                // Target the leader in the first two rounds and in half of the others.
                LocalNode victim = round <= 2 || random.nextBoolean()
                        ? cluster.awaitLeader()
                        : cluster.nodes().get(random.nextInt(cluster.nodes().size()));
                if (round % 2 == 1) {
                    System.out.println("Round " + round + ": SIGKILL of " + victim);
                    victim.kill();
                    victim.start();
                    victim.awaitReady();
                } else {
                    System.out.println("Round " + round + ": SIGSTOP of " + victim);
                    victim.pause();
                    Thread.sleep(PAUSE);
                    victim.resume();
                    victim.awaitReady();
                }
            }
            load.awaitWrites(10);
            load.verify();
        }
    }
}
