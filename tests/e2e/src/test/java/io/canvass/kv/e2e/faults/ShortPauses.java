package io.canvass.kv.e2e.faults;

import java.time.Duration;

import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.e2e.harness.SharedCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

import static org.assertj.core.api.Assertions.assertThat;

/** The leader stays as long as no running node has to wait a whole election timeout for another. */
@Timeout(600)
@Tag("full")
@ExtendWith(SharedCluster.class)
public class ShortPauses {
    private static final Duration TIMEOUT = Duration.ofSeconds(SharedCluster.ELECTION_TIMEOUT_SECONDS);
    private static final Duration OVER_HALF = TIMEOUT.multipliedBy(55).dividedBy(100);
    /** If the signals are later than this in all, a node may really have been silent for a timeout. */
    private static final Duration MAX_LATENESS = TIMEOUT.dividedBy(5);

    private static final int MAX_TRIALS = 10;

    private final LocalCluster cluster;

    ShortPauses(LocalCluster cluster) {
        this.cluster = cluster;
    }

    private interface Pauses {
        void inject(LocalNode leader) throws InterruptedException;
    }

    @Test
    void aLeaderWhoseAnswersWaitInItsSocketsStays() throws InterruptedException {
        requireSameLeader(OVER_HALF.multipliedBy(2), leader -> {
            cluster.others(leader).forEach(LocalNode::pause);
            Thread.sleep(OVER_HALF);
            leader.pause();
            cluster.others(leader).forEach(LocalNode::resume);
            Thread.sleep(OVER_HALF);
            leader.resume();
        });
    }

    @Test
    void theLeaderStaysWhenAllNodesPauseTogether() throws InterruptedException {
        Duration pause = TIMEOUT.multipliedBy(2);
        requireSameLeader(pause, leader -> {
            // In this order, the followers wake up without a waiting heartbeat.
            leader.pause();
            cluster.others(leader).forEach(LocalNode::pause);
            Thread.sleep(pause);
            cluster.others(leader).forEach(LocalNode::resume);
            leader.resume();
        });
    }

    /** A trial is repeated only if the leader changed after pauses that were longer than planned. */
    private void requireSameLeader(Duration planned, Pauses pauses) throws InterruptedException {
        for (int trial = 0; trial < MAX_TRIALS; trial++) {
            LocalNode leader = cluster.awaitLeader();
            long epoch = leader.health().epoch();
            long startNanos = System.nanoTime();
            pauses.inject(leader);
            Duration lateness = Duration.ofNanos(System.nanoTime() - startNanos).minus(planned);
            // A wrong verdict can come a few heartbeats after the pause.
            Thread.sleep(OVER_HALF);
            long epochAfter = cluster.awaitLeader().health().epoch();
            if (epochAfter == epoch || lateness.compareTo(MAX_LATENESS) <= 0) {
                assertThat(epochAfter).as("the epoch, after signals that were %s late", lateness).isEqualTo(epoch);
                return;
            }
        }
        throw new AssertionError("This machine sent the signals too late in all " + MAX_TRIALS + " trials");
    }
}
