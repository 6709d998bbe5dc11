package io.canvass.raft.progress;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.canvass.raft.core.InFlight;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** The leader a has round trips of 200 ms under its load. Its followers are 1 ms apart. */
class PauseTest {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1000 * MILLI;
    private static final Timing TIMING = new Timing(SECOND, 5 * SECOND);
    private static final Latency QUICK = new Latency(MILLI, MILLI);
    private static final Latency LOADED = new Latency(200 * MILLI, 200 * MILLI);

    private final HandoverPolicy policy = new HandoverPolicy("a", TIMING);
    private final List<Long> pausesBegun = new ArrayList<>();
    private long unloadedMillis = 1;
    private long entryBytes;
    private boolean transfers;
    /** How long the transfer and the entries are still in flight after the pause has begun. */
    private long drainNanos;
    private boolean paused;
    private long heldNanos;
    private long now;

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "writes fill a good link,              900000, false,  1,   1, false",
        "a transfer fills a good link,              0, true,   1,   1, false",
        "a backlog takes long to arrive,     16000000, false, 40,   1, false",
        "a transfer takes long to arrive,      900000, true,  40,   1, false",
        "the link is a bit slow without load,  900000, false,  1,  15, false",
        "the link is slow without the writes,  900000, false,  1, 190, true",
        "the load adds to a slow link,         900000, true,   1,  50, true",
        "a transfer never stops,                    0, true, 999, 200, true",
    })
    void aLeaderGoesOnlyIfItIsSlowWithoutItsOwnTraffic(
            String situation, long bytes, boolean transfer, long drainSeconds, long millis, boolean goes) {
        entryBytes = bytes;
        transfers = transfer;
        drainNanos = drainSeconds * SECOND;
        unloadedMillis = millis;

        assertThat(runUntil(85 * SECOND).isPresent()).as(situation).isEqualTo(goes);
        assertThat(pausesBegun).isNotEmpty();
    }

    @Test
    void aLeaderWithLittleLoadGoesWithoutAPause() {
        entryBytes = 2000;

        assertThat(runUntil(10 * SECOND)).isPresent();
        assertThat(pausesBegun).isEmpty();
    }

    @Test
    void pausesAreRareAndShortAndTheLeaderSaysWhyItStays() {
        entryBytes = 900_000;
        runUntil(8 * SECOND);
        assertThat(policy.slowLeader()).isEmpty();

        assertThat(runUntil(80 * SECOND)).isEmpty();

        assertThat(pausesBegun).hasSize(3);
        assertThat(heldNanos).isLessThan(3 * SECOND);
        SlowLeader report = policy.slowLeader().orElseThrow();
        assertThat(report.why()).isEqualTo(SlowLeader.Stays.OWN_TRAFFIC);
        assertThat(report.nanos()).isBetween(70 * SECOND, 72 * SECOND);
    }

    @Test
    void noWriteWaitsWhileATransferOrBacklogDrains() {
        entryBytes = 16_000_000;
        transfers = true;
        drainNanos = 40 * SECOND;

        runUntil(45 * SECOND);

        assertThat(paused).isTrue();
        assertThat(heldNanos).isZero();
    }

    @Test
    void anOperatorsChoiceIsNotPaused() {
        entryBytes = 900_000;
        policy.chosenByOperator("b", vitals(Map.of()));

        assertThat(runUntil(60 * SECOND)).isEmpty();
        assertThat(pausesBegun).isEmpty();
        assertThat(policy.slowLeader().orElseThrow().why()).isEqualTo(SlowLeader.Stays.OPERATOR);
    }

    private Optional<HandoverPolicy.Decision> runUntil(long endNanos) {
        Vitals own = vitals(Map.of("b", LOADED, "c", LOADED));
        Voters voters = new Voters(
                Map.of("b", vitals(Map.of("a", LOADED, "c", QUICK)), "c", vitals(Map.of("a", LOADED, "b", QUICK))), 3);
        Optional<HandoverPolicy.Decision> decision = Optional.empty();
        for (; now < endNanos && decision.isEmpty(); now += TIMING.intervalNanos()) {
            long limit = policy.limitBytes();
            boolean drained = paused && now - pausesBegun.getLast() >= drainNanos;
            long bytes = drained ? Math.min(entryBytes, limit) : entryBytes;
            boolean sending = transfers && !drained;
            heldNanos += limit == 0 ? TIMING.intervalNanos() : 0;
            Pause.Traffic traffic = new Pause.Traffic(List.of(bytes), sending, limit == 0 && bytes == 0, now);
            decision = policy.review(own, voters, 1, traffic, HandoverSettings.DEFAULT, now);
            long tripNanos = sending || bytes > 0 ? LOADED.floorNanos() : unloadedMillis * MILLI;
            policy.pause().ifPresent(pause -> pause.answered(now, tripNanos));
            boolean pauses = policy.pause().filter(Pause::isOn).isPresent();
            if (pauses && !paused) {
                pausesBegun.add(now);
            }
            paused = pauses;
        }
        return decision;
    }

    private static Vitals vitals(Map<String, Latency> roundTrips) {
        Vitals.Stage stage = new Vitals.Stage(1, 0, QUICK);
        return new Vitals(1, 1, 0, stage, stage, roundTrips, 0, 500, Optional.empty(), Optional.empty(), Map.of());
    }
}
