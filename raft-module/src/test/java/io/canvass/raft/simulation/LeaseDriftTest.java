package io.canvass.raft.simulation;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

import org.junit.jupiter.api.Test;

import static io.canvass.raft.simulation.Scenario.T;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Lease reads are linearizable only while clocks stay within {@code kv.read.lease.max-clock-drift}. The tests keep
 * reading from an isolated leader while its successor acknowledges writes. No test pauses a real node between a lease
 * read and its clock check.
 */
class LeaseDriftTest {
    private static final int BOUND_PERMILLE = 200;
    private static final long STEP = T / 50;
    private static final int TRUE = LocalClock.TRUE_PERMILLE;

    @Test
    void clocksAtTheDriftLimitServeNoStaleReads() {
        assertThat(cutOffLeader(TRUE - BOUND_PERMILLE, TRUE + BOUND_PERMILLE)).isEmpty();
        assertThat(cutOffLeader(TRUE + BOUND_PERMILLE, TRUE - BOUND_PERMILLE)).isEmpty();
    }

    @Test
    void leaderClockBeyondTheDriftLimitServesStaleReads() {
        assertThat(cutOffLeader(TRUE / 4, TRUE))
                .hasValueSatisfying(found -> assertThat(found).hasMessageContaining("LinearizableReads"));
    }

    /** If followers do not promise to withhold their votes, the leader has no lease, so clock drift does not matter. */
    @Test
    void noStaleReadsWithoutFollowerPromises() {
        int leader = new Scenario(options(Set.of())).steadyLeader().number();
        Set<Integer> others = new HashSet<>(Set.of(0, 1, 2));
        others.remove(leader);
        Run run = new Run(others);
        assertThat(run.old.number()).isEqualTo(leader);
        assertThat(run.old.config().leaseNanos()).as("it would").isPositive();
        assertThat(run.cutOff(TRUE / 4, TRUE)).isEmpty();
        assertThat(run.script.count(Tally.Count.READS_BY_LEASE)).isZero();
    }

    private static Optional<InvariantViolation> cutOffLeader(int leadersRate, int othersRate) {
        Run run = new Run(Set.of());
        Optional<InvariantViolation> found = run.cutOff(leadersRate, othersRate);
        assertThat(run.script.count(Tally.Count.READS_BY_LEASE)).as("reads by lease").isPositive();
        return found;
    }

    /** @param leaseless the numbers of the replicas with lease reads off */
    private static RunOptions options(Set<Integer> leaseless) {
        return RunOptions.calm(3)
                .with(new RunOptions.Cluster(3, 0, 0, Set.of(), true, leaseless, true))
                .with(new RunOptions.Pace(T / 10, 0, T / 1000, RunOptions.QUICK_READ_NANOS, 0, T / 4, BOUND_PERMILLE));
    }

    /** A cluster of three and its first leader. */
    private static final class Run {
        private final Scenario script;
        private final SimulatedReplica old;

        Run(Set<Integer> leaseless) {
            script = new Scenario(options(leaseless));
            script.simulation.replicas().forEach(replica -> replica.clockGoesAt(TRUE));
            old = script.steadyLeader();
        }

        /** Isolates the leader, runs the clocks at these rates and returns any violation. */
        Optional<InvariantViolation> cutOff(int leadersRate, int othersRate) {
            old.clockGoesAt(leadersRate);
            script.others(old).forEach(other -> other.clockGoesAt(othersRate));
            script.simulation.runFor(3 * T);
            assertThat(script.leader()).as("it is still leader").isSameAs(old);
            writeAndRead(T);
            script.isolate(old);
            try {
                writeAndRead(8 * T);
            } catch (InvariantViolation found) {
                return Optional.of(found);
            }
            assertThat(script.leader()).as("another one was elected").isNotSameAs(old);
            return Optional.empty();
        }

        private void writeAndRead(long nanos) {
            for (long spent = 0; spent < nanos; spent += STEP) {
                SimulatedReplica newest = script.simulation.leader();
                if (newest != null) {
                    script.simulation.clients().propose(newest, 1);
                }
                script.simulation.clients().read(old, 1);
                script.simulation.runFor(STEP);
            }
        }
    }
}
