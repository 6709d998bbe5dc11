package io.canvass.raft.core;

import org.junit.jupiter.api.Test;

import static io.canvass.raft.core.CoreFixture.N2;
import static io.canvass.raft.core.CoreFixture.N3;
import static io.canvass.raft.core.CoreFixture.T;
import static io.canvass.raft.core.CoreFixture.voters;
import static org.assertj.core.api.Assertions.assertThat;

/** Time in which a replica could not listen does not count against its peers. */
class PausedTest {
    @Test
    void aFollowersTimerStandsStill() {
        CoreFixture replica = RoleFixtures.followerThatHeard(voters(3));
        long deadline = replica.deadline();

        assertThat(replica.paused(5 * T).timeReached(deadline + 5 * T - 1)).isEmpty();
        replica.timeReached(deadline + 5 * T);

        assertThat(replica.role().name()).isEqualTo(RoleName.PROSPECTIVE);
    }

    @Test
    void aFollowerProtectsItsLeaderUntilItHasListenedForATimeout() {
        CoreFixture replica = RoleFixtures.followerThatHeard(voters(3)).paused(5 * T);

        assertThat(answerToPreVote(replica.at(7 * T - 1))).isEqualTo(VoteRefusal.LEADER_ALIVE);
        assertThat(answerToPreVote(replica.at(7 * T))).isEqualTo(VoteRefusal.NONE);
    }

    @Test
    void aPauseBeforeTheLastContactDelaysNoFailover() {
        CoreFixture replica = RoleFixtures.followerThatHeard(voters(3)).paused(5 * T);
        replica.request(N2, Messages.heartbeat(5));

        assertThat(answerToPreVote(replica.at(replica.now() + T))).isEqualTo(VoteRefusal.NONE);
    }

    @Test
    void aNewProcessRefusesPreVotesUntilItHasListenedForATimeout() {
        CoreFixture replica = voters(3).start().paused(5 * T);

        assertThat(answerToPreVote(replica.at(6 * T - 1))).isEqualTo(VoteRefusal.JUST_STARTED);
        assertThat(answerToPreVote(replica.at(6 * T))).isEqualTo(VoteRefusal.NONE);
    }

    @Test
    void aTransferRequestThatWaitedDuringAPauseStartsNoElection() {
        CoreFixture replica = RoleFixtures.followerThatHeard(voters(3)).paused(T);

        replica.request(N2, Messages.transfer(5, replica.end().index()));

        assertThat(replica.role().name()).isEqualTo(RoleName.FOLLOWER);
    }

    @Test
    void theTargetOfATransferGetsItsWholeTime() {
        CoreFixture replica = RoleFixtures.leader(voters(3));
        replica.response(N2, Messages.follows(1, replica.now(), 4));
        replica.handOver(7, N2, T / 2);
        Effect failed = new Effect.Complete(7, new Effect.Result.TransferFailed(Effect.Result.TransferFailed.Why.TIMED_OUT));
        replica.paused(5 * T);

        assertThat(replica.timeReached(replica.now() + T / 2 - 1)).doesNotContain(failed);
        assertThat(replica.timeReached(replica.now() + 1)).contains(failed);
    }

    private static VoteRefusal answerToPreVote(CoreFixture replica) {
        Effect.Send send = (Effect.Send) replica.request(N3, Messages.preVote(5, replica.end())).getFirst();
        return ((Message.VoteResponse) send.message()).refusal();
    }
}
