package io.canvass.raft.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.CoreStatus;
import io.canvass.raft.runtime.Applied;
import io.canvass.raft.runtime.RaftException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** When a leader holds proposals for a commit, and what that costs. Three voters have links and disks with fixed times. */
class HeldProposalsTest {
    private static final long T = RunOptions.TIMEOUT_NANOS;
    private static final long MICRO = 1000;
    private static final long MILLI = 1000 * MICRO;
    private static final long NEAR_NANOS = 200 * MICRO;
    private static final long FAR_NANOS = 20 * MILLI;
    private static final long SYNC_NANOS = MILLI;
    /** Each message takes a nanosecond more than its link explains. */
    private static final long SLACK_NANOS = 10;

    private static final int MAX_UNCOMMITTED_BYTES = 1 << 20;

    private final Scenario script = new Scenario(RunOptions.calm(3)
            .with(Network.Weather.settled(1))
            // This pace allows as many appends in flight as production does.
            .with(new RunOptions.Pace(T / 10, 2 * MILLI, 1, 1, 0, RunOptions.Pace.STEADY_PAUSE_NANOS, 0))
            .with(new RunOptions.Bounds(8 << 20, 1 << 20, MAX_UNCOMMITTED_BYTES, 1000, RunOptions.KEEPS_ALL)));
    private final Simulation simulation = script.simulation;
    private final SimulatedReplica leader = script.steadyLeader();
    private final List<SimulatedReplica> followers = script.others(leader);
    private final SplittableRandom random = new SplittableRandom(1);
    /** The round trip from the leader to each server. */
    private final long[] tripNanos = new long[3];

    HeldProposalsTest() {
        simulation.links().distance((one, other) -> Math.max(tripNanos[one.number()], tripNanos[other.number()]) / 2);
        place(NEAR_NANOS, SYNC_NANOS);
    }

    @AfterEach
    void end() {
        simulation.end();
    }

    /** Without a hold, each disk would sync without a pause, and each write would have its own appends and answers. */
    @ParameterizedTest
    @ValueSource(ints = {8, 64})
    void manyCallersShareOneSyncOfEachReplicaForEachCommit(int callers) {
        closeTheGate();
        long syncs = syncs();
        long steps = script.count(Tally.Count.STEPS);
        long begun = simulation.now();

        LongSummaryStatistics times = call(callers, 10);

        long rounds = 1 + (simulation.now() - begun) / (NEAR_NANOS + SYNC_NANOS);
        assertThat(syncs() - syncs).isLessThanOrEqualTo(3 * rounds);
        assertThat(script.count(Tally.Count.STEPS) - steps).isLessThan(15 * rounds);
        assertThat(times.getMax()).isLessThan(2 * (NEAR_NANOS + SYNC_NANOS) + SLACK_NANOS);
    }

    @Test
    void aLoneWriteIsNeverHeld() {
        closeTheGate();

        assertThat(call(1, 20).getMax()).isLessThan(NEAR_NANOS + SYNC_NANOS + SLACK_NANOS);
    }

    @ParameterizedTest
    @CsvSource({"1, false", "3, false", "4, true", "50, true"})
    void proposalsAreHeldOnlyWhileSeveralShareACommit(int proposals, boolean held) {
        bursts(5, proposals);

        assertThat(holds()).isEqualTo(held);
    }

    @Test
    void theHoldingEndsWhenTheLoadFalls() {
        closeTheGate();
        bursts(2, 1);

        assertThat(holds()).isFalse();
    }

    /** The leader still remembers the short round trips. */
    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void fewCallersWaitForOneRoundTripOnLinksThatHaveJustBecomeLong(int callers) {
        bursts(5, callers);
        followers.forEach(follower -> tripNanos[follower.number()] = FAR_NANOS);

        assertThat(call(callers, 12).getMax()).isLessThan(FAR_NANOS + 2 * SYNC_NANOS + SLACK_NANOS);
    }

    /** Without a hold, a write waits only for the sync in progress, for its own, and for one round trip. */
    @ParameterizedTest
    @CsvSource({"20000, 100", "20000, 1000", "20000, 10000", "80000, 1000", "2000, 1000"})
    void aWriteBetweenRegionsTakesOneRoundTrip(long tripMicros, long syncMicros) {
        place(tripMicros * MICRO, syncMicros * MICRO);

        assertThat(call(16, 12).getMax()).isLessThan((tripMicros + 2 * syncMicros) * MICRO + SLACK_NANOS);
    }

    /** The leader's sync is as short as a round trip, as between zones. The followers are late, as under load. */
    @ParameterizedTest
    @CsvSource({"1, false", "3, true", "20, true"})
    void proposalsAreHeldBetweenZonesOnlyWhileCommitsTakeLonger(int followerSyncs, boolean held) {
        place(SYNC_NANOS, SYNC_NANOS);
        followers.forEach(follower -> follower.disk().everySyncTakes(followerSyncs * SYNC_NANOS));
        bursts(5, 8);

        assertThat(holds()).isEqualTo(held);
    }

    /** The leader still remembers the round trip without the queue. */
    @ParameterizedTest
    @CsvSource({"10, 30", "20, 50"})
    void aWriteBetweenRegionsWaitsOnlyOnceInAQueueOfOtherTraffic(long tripMillis, long queueMillis) {
        place(tripMillis * MILLI, SYNC_NANOS);
        followers.forEach(follower -> tripNanos[follower.number()] += queueMillis * MILLI);

        assertThat(call(16, 12).getMax()).isLessThan((tripMillis + queueMillis) * MILLI + 2 * SYNC_NANOS + SLACK_NANOS);
    }

    @ParameterizedTest
    @CsvSource({"4900, true", "5100, false"})
    void slowCommitsHoldProposalsOnlyUpToARoundTripOfFiveMilliseconds(long tripMicros, boolean held) {
        place(tripMicros * MICRO, 20 * MILLI);
        bursts(5, 8);

        assertThat(holds()).isEqualTo(held);
    }

    @Test
    void oneSlowSyncBetweenRegionsHoldsNothing() {
        place(FAR_NANOS, SYNC_NANOS);
        simulation.replicas().forEach(replica -> replica.disk().stallUntil(simulation.now() + 3 * FAR_NANOS));
        bursts(1, 8);

        assertThat(holds()).isFalse();
    }

    @Test
    void oneLateCommitDoesNotEndTheHolding() {
        closeTheGate();
        followers.forEach(follower -> follower.disk().stallUntil(simulation.now() + T / 5));
        bursts(1, 8);

        assertThat(holds()).isTrue();
    }

    @Test
    void theHoldingEndsWhenTheLinksBecomeLong() {
        closeTheGate();
        place(FAR_NANOS, SYNC_NANOS);
        bursts(2, 8);

        assertThat(holds()).isFalse();
    }

    @Test
    void theHoldingEndsWhenOnlyAFarFollowerKeepsUp() {
        tripNanos[followers.getLast().number()] = FAR_NANOS;
        simulation.runFor(4 * T);
        closeTheGate();
        followers.getFirst().disk().everySyncTakes(T / 2);
        bursts(2, 8);

        assertThat(call(16, 5).getMax()).isLessThan(FAR_NANOS + 2 * SYNC_NANOS + SLACK_NANOS);
    }

    @Test
    void aSlowFollowerHoldsNothingUp() {
        closeTheGate();
        followers.getFirst().disk().stallUntil(simulation.now() + T);

        assertThat(call(16, 10).getMax()).isLessThan(2 * (NEAR_NANOS + SYNC_NANOS) + SLACK_NANOS);
    }

    @Test
    void aSlowLeadersDiskDoesNotKeepEntriesFromTheFollowers() {
        closeTheGate();
        leader.disk().stallUntil(simulation.now() + T);
        long committed = leader.core().status().commitIndex();

        for (int write = 0; write < 20; write++) {
            var _ = propose(1);
            simulation.runFor(SYNC_NANOS / 3);
        }
        simulation.runFor(2 * (NEAR_NANOS + SYNC_NANOS));

        assertThat(leader.core().status().commitIndex()).isEqualTo(committed + 20);
    }

    @Test
    void aSlowLeadersDiskIsNoReasonToHoldBetweenRegions() {
        place(FAR_NANOS, SYNC_NANOS);
        leader.disk().everySyncTakes(3 * FAR_NANOS);
        bursts(5, 8);

        assertThat(holds()).isFalse();
    }

    @Test
    void aProposalWaitsNoLongerThanAHeartbeatInterval() {
        closeTheGate();
        followers.forEach(follower -> follower.disk().stallUntil(simulation.now() + T));
        var _ = heldProposal();
        int entries = leader.memory().size();

        simulation.runFor(leader.config().heartbeatNanos());
        var _ = propose(1);

        assertThat(leader.memory()).hasSize(entries + 2);
    }

    @ParameterizedTest
    @CsvSource({"1, 65536", "1, 300000", "4, 16384"})
    void fullBatchesKeepTheirPipelineAndOvertakeNoHeldProposal(int values, int valueBytes) {
        closeTheGate();
        List<CompletableFuture<? extends Applied<?>>> writes = new ArrayList<>(List.of(heldProposal()));
        int entries = leader.memory().size();

        for (int i = 0; i < 3 * values; i++) {
            writes.add(propose(valueBytes));
        }

        assertThat(leader.memory()).hasSize(entries + writes.size());
        simulation.runFor(T / 10);
        assertThat(writes.stream().map(write -> write.getNow(null).index()))
                .containsExactlyElementsOf(LongStream.rangeClosed(entries + 1, entries + writes.size()).boxed().toList());
    }

    @Test
    void heldProposalsCountTowardsTheLimitsAndTheQueue() {
        closeTheGate();
        var _ = propose(MAX_UNCOMMITTED_BYTES - 2000);
        int entries = leader.memory().size();
        var _ = propose(1200);
        assertThat(leader.memory()).hasSize(entries);
        assertThat(leader.raft().queues().proposals()).isEqualTo(2);

        var _ = propose(1200);

        assertFailed(propose(1), RaftException.Overloaded.class);
    }

    @Test
    void heldProposalsFailWhenAHandoverBegins() {
        closeTheGate();
        CompletableFuture<?> held = heldProposal();

        leader.ask(node -> {
            var _ = node.transfer(followers.getFirst().key(), Duration.ofNanos(T));
        });

        assertFailed(held, RaftException.NotLeader.class);
    }

    @Test
    void heldProposalsFailWhenTheLeaderResigns() {
        closeTheGate();
        CompletableFuture<?> held = heldProposal();

        leader.resign();

        assertFailed(held, RaftException.NotLeader.class);
    }

    /** A timer ends the leadership, after the pass has dealt with its proposals. */
    @Test
    void heldProposalsFailAtOnceWhenTheQuorumIsLost() {
        closeTheGate();
        script.isolate(leader);
        simulation.runUntil(() -> leader.clock() - lastContactNanos() > T + T / 20, 2 * T);
        CompletableFuture<?> held = heldProposal();

        assertThat(simulation.runUntil(() -> !leader.leads(), T / 10)).isTrue();
        simulation.settle();

        assertFailed(held, RaftException.NotLeader.class);
    }

    private long lastContactNanos() {
        return leader.core().status().peers().stream().mapToLong(CoreStatus.Peer::lastHeardNanos).max().orElseThrow();
    }

    /** Lets the leader forget the earlier round trips. */
    private void place(long roundTripNanos, long syncNanos) {
        followers.forEach(follower -> tripNanos[follower.number()] = roundTripNanos);
        simulation.replicas().forEach(replica -> replica.disk().everySyncTakes(syncNanos));
        simulation.runFor(5 * T);
    }

    private void closeTheGate() {
        bursts(5, 8);
    }

    /** The proposals of a burst arrive together, and are committed before the next burst. */
    private void bursts(int bursts, int proposals) {
        for (int burst = 0; burst < bursts; burst++) {
            List<CompletableFuture<?>> writes = new ArrayList<>();
            leader.ask(node -> IntStream.range(0, proposals).forEach(_ -> writes.add(node.propose(command(1)))));
            assertThat(simulation.runUntil(() -> writes.stream().allMatch(CompletableFuture::isDone), 10 * T)).isTrue();
        }
    }

    /** Whether the second of two proposals waits. */
    private boolean holds() {
        var _ = propose(1);
        int entries = leader.memory().size();
        var _ = propose(1);
        return leader.memory().size() == entries;
    }

    private CompletableFuture<? extends Applied<?>> heldProposal() {
        var _ = propose(1);
        int entries = leader.memory().size();
        CompletableFuture<? extends Applied<?>> held = propose(1);
        assertThat(leader.memory()).as("the log while a proposal is held").hasSize(entries);
        return held;
    }

    private CompletableFuture<? extends Applied<?>> propose(int valueBytes) {
        CompletableFuture<? extends Applied<?>> write = leader.raft().propose(command(valueBytes));
        simulation.settle();
        return write;
    }

    private static Bytes command(int valueBytes) {
        return Registers.KIND.write("key", "x".repeat(valueBytes));
    }

    /** Returns how long the writes took. Each caller pauses for up to a sync before each of its writes. */
    private LongSummaryStatistics call(int callers, int writes) {
        LongSummaryStatistics times = new LongSummaryStatistics();
        for (int caller = 0; caller < callers; caller++) {
            write(writes, times);
        }
        assertThat(simulation.runUntil(() -> times.getCount() == (long) callers * writes, 10 * T)).isTrue();
        return times;
    }

    private void write(int left, LongSummaryStatistics times) {
        if (left > 0) {
            simulation.agenda().in(1 + random.nextLong(SYNC_NANOS), () -> leader.ask(node -> {
                long begun = simulation.now();
                var _ = node.propose(command(1)).thenRun(() -> {
                    times.accept(simulation.now() - begun);
                    write(left - 1, times);
                });
            }));
        }
    }

    private long syncs() {
        return simulation.replicas().stream().mapToLong(replica -> replica.disk().syncs()).sum();
    }

    private static void assertFailed(CompletableFuture<?> write, Class<? extends RaftException> why) {
        assertThat(write).isCompletedExceptionally();
        assertThat(write.exceptionNow()).isInstanceOf(why);
    }
}
