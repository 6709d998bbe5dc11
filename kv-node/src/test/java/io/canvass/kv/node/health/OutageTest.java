package io.canvass.kv.node.health;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

import io.canvass.kv.node.cluster.membership.MemberState;
import io.canvass.kv.node.replication.FakeRaft;
import io.canvass.kv.node.replication.Gates;
import io.canvass.kv.node.replication.Statuses;
import io.canvass.proto.kv.v1.Alarm;
import io.canvass.raft.core.RoundId;
import io.canvass.raft.core.RoundSummary;
import io.canvass.raft.core.VoteRefusal;
import io.canvass.raft.progress.Impairment;
import io.canvass.raft.runtime.Host;
import io.canvass.raft.runtime.RaftStatus;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.assertj.core.api.Assertions.assertThat;

/** The election timeout is one second. */
class OutageTest {

    private final FakeRaft raft = new FakeRaft(Statuses.follower().get());
    private final NodeHealth health =
            new NodeHealth(Host.SYSTEM, raft, Gates.open(), MemberState.Member::new, new EmptyStore(), Map.of(), HealthSettings.DEFAULTS, List.of());

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "DECLARED")
    void aLastingImpairmentShowsEverywhereUntilItEnds(Impairment impairment) {
        raft.impair(Optional.of(impairment), Map.of());
        observeAt(0, 1999);
        assertThat(health.outage()).isEmpty();

        observeAt(2000);
        Outage outage = health.outage().orElseThrow();
        assertThat(outage.shedsClients()).isTrue();
        assertThat(health.cannotServe()).contains(outage.reason());
        assertThat(health.readiness().getDetails()).containsEntry("reason", outage.reason());
        assertThat(health.cluster().getStatus().getCode()).isNotEqualTo("UP");
        assertThat(health.alarms()).map(AlarmList::text).containsExactly("NOT_SERVING: " + outage.reason());
        assertThat(health.liveness().getStatus().getCode()).isEqualTo("UP");

        raft.impair(Optional.empty(), Map.of());
        observeAt(2100);
        assertThat(health.outage()).isEmpty();

        raft.impair(Optional.of(impairment), Map.of());
        observeAt(2200, 4100);
        assertThat(health.outage()).as("the wait begins again").isEmpty();
    }

    @Test
    void aNodeWithAFullDiskServesButIsNotCountedOn() {
        raft.impair(Optional.of(Impairment.DECLARED), Map.of());
        observeAt(0, 60_000);

        assertThat(health.outage()).isEmpty();
        assertThat(health.tolerance(raft.status()).failures()).isZero();
    }

    @Test
    void aCommandThatStallsAllVotersOnlyRaisesAnAlarm() {
        raft.impair(Optional.of(Impairment.APPLY_STALLED), Map.of("kv-0", Impairment.APPLY_STALLED, "kv-2", Impairment.APPLY_STALLED));
        observeAt(0, 60_000);

        assertThat(health.outage()).isEmpty();
        assertThat(health.alarms()).map(Alarm::getCode).containsExactly("DISK_SLOW");
    }

    @Test
    void aNodeWithoutALeaderShedsOnlyIfAnotherVoterStillHasOne() {
        raft.status(refused(VoteRefusal.LOG_BEHIND).noLeader(60_000));
        observeAt(0, 10_000);
        assertThat(health.outage().map(Outage::shedsClients)).contains(false);
        assertThat(health.cannotServe()).isEmpty();

        raft.status(refused(VoteRefusal.LEADER_ALIVE).noLeader(5999));
        observeAt(20_000, 30_000);
        assertThat(health.outage()).as("the leader may still hand over").isEmpty();

        raft.status(refused(VoteRefusal.LEADER_ALIVE).noLeader(6000));
        observeAt(40_000, 42_000);
        assertThat(health.outage().map(Outage::kind)).contains(Outage.Kind.CUT_OFF);
    }

    @Test
    void aNodeThatStartsWithoutALeaderKeepsItsWaitingClients() {
        raft.status(refused(VoteRefusal.LOG_BEHIND).noLeader(-1).behind());
        observeFor(60_000);

        assertThat(health.cannotServe()).isEmpty();
        assertThat(health.hasCaughtUp()).isFalse();
    }

    @Test
    void aNodeThatStartsShedsIfItCannotCatchUpWithALeader() {
        for (Statuses started : List.of(Statuses.follower(), refused(VoteRefusal.LEADER_ALIVE).noLeader(-1))) {
            raft.status(started.behind());
            observeFor(4750);
            assertThat(health.cannotServe()).isEmpty();

            observeFor(250);
            assertThat(health.cannotServe()).hasValueSatisfying(reason -> assertThat(reason).contains("catching up"));

            raft.status(Statuses.follower());
            assertThat(health.cannotServe()).isEmpty();
            observeFor(250);
        }
    }

    private void observeFor(long millis) {
        for (long at = 0; at < millis; at += 250) {
            observeAt(at);
        }
    }

    private static Statuses refused(VoteRefusal why) {
        RoundSummary round = new RoundSummary(
                new RoundId(3, 2), RoundSummary.Phase.PRE_VOTE, 7, RoundSummary.Ending.LOST, 1, 2, new TreeMap<>(Map.of("kv-2", why)));
        return Statuses.follower().preVote(new RaftStatus.PreVote(true, true, 2, Optional.of(new RaftStatus.LastRound(round, 100))));
    }

    private void observeAt(long... millis) {
        for (long at : millis) {
            health.observe(TimeUnit.MILLISECONDS.toNanos(at));
        }
    }
}
