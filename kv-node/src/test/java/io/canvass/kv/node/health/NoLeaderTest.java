package io.canvass.kv.node.health;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import io.canvass.kv.node.cluster.membership.MemberState;
import io.canvass.kv.node.replication.Gates;
import io.canvass.kv.node.replication.Statuses;
import io.canvass.raft.core.RoleName;
import io.canvass.raft.core.RoundId;
import io.canvass.raft.core.RoundSummary;
import io.canvass.raft.core.RoundSummary.Ending;
import io.canvass.raft.core.RoundSummary.Phase;
import io.canvass.raft.core.VoteRefusal;
import io.canvass.raft.runtime.RaftStatus;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class NoLeaderTest {
    private final Statuses prospective = Statuses.follower().role(RoleName.PROSPECTIVE).noLeader(14_500);

    @Test
    void namesBothUnreachableVoters() {
        assertThat(explain(prospective
                        .preVote(round(Phase.PRE_VOTE, Ending.TIMED_OUT, 300, Map.of()))
                        .peers(Statuses.peer(0, 14_000, false), Statuses.peer(2, 15_000, false))))
                .isEqualTo("pre-vote round 12 timed out: 1 of 2 needed; kv-0 not reachable for 14s (Connection refused);"
                        + " kv-2 not reachable for 15s (Connection refused)");
    }

    @Test
    void namesAnUnreachablePeerAndAPeerThatStillHasALeader() {
        assertThat(explain(prospective
                        .preVote(round(Phase.PRE_VOTE, Ending.LOST, 300, Map.of("kv-0", VoteRefusal.LEADER_ALIVE)))
                        .peers(Statuses.peer(0, 10, true), Statuses.peer(2, 14_000, false))))
                .isEqualTo("pre-vote round 12 lost: 1 of 2 needed; kv-0 refused: its leader is alive;"
                        + " kv-2 not reachable for 14s (Connection refused)");
    }

    @Test
    void aPeerThatIsPausedIsConnectedButSilent() {
        assertThat(explain(prospective
                        .preVote(round(Phase.VOTE, Ending.TIMED_OUT, 300, Map.of()))
                        .peers(Statuses.peer(0, 10, true), Statuses.peer(2, 3_500, true))))
                .isEqualTo("vote round 12 timed out: 1 of 2 needed; kv-2 connected but silent for 3s");
    }

    @Test
    void anOldRoundIsNotReported() {
        assertThat(explain(prospective.preVote(round(Phase.PRE_VOTE, Ending.WON, 4_001, Map.of()))))
                .isEqualTo("no voting round has ended since the leader was lost, last contact 14s ago");
    }

    @Test
    void namesASilentLeader() {
        assertThat(explain(Statuses.follower().leader(Statuses.replica(0), 1500))).isEqualTo("kv-0 was the last leader, last contact 1500ms ago");
    }

    @Test
    void reportsNoLeaderContactAfterStartup() {
        assertThat(explain(Statuses.follower().role(RoleName.UNATTACHED).noLeader(-1)))
                .isEqualTo("no voting round has ended since the leader was lost, no leader contact since startup");
    }

    @Test
    void anObserverDoesNotCampaign() {
        assertThat(explain(Statuses.follower().observer().noLeader(-1)))
                .isEqualTo("this node is not a voter and is waiting for a leader");
    }

    private static String explain(Statuses status) {
        return NoLeader.explain(new NodeStatus(status.get(), Gates.open().state(), new MemberState.Member(), HealthSettings.DEFAULTS, Optional.empty(),
                status.get().leaderContactAgeMillis(), 0));
    }

    private static RaftStatus.PreVote round(Phase phase, Ending ending, long ageMillis, Map<String, VoteRefusal> refusedBy) {
        RoundSummary round = new RoundSummary(new RoundId(1, 12), phase, 7, ending, 1, 2, new TreeMap<>(refusedBy));
        return new RaftStatus.PreVote(true, true, 12, Optional.of(new RaftStatus.LastRound(round, ageMillis)));
    }
}
