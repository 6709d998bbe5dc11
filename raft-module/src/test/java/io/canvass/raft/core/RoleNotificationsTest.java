package io.canvass.raft.core;

import java.util.List;

import org.junit.jupiter.api.Test;

import static io.canvass.raft.core.CoreFixture.N1;
import static io.canvass.raft.core.CoreFixture.N2;
import static io.canvass.raft.core.CoreFixture.N3;
import static io.canvass.raft.core.CoreFixture.NONE;
import static io.canvass.raft.core.CoreFixture.at;
import static io.canvass.raft.core.CoreFixture.voters;
import static io.canvass.raft.core.Effects.became;
import static io.canvass.raft.core.Effects.resigned;
import static io.canvass.raft.core.Messages.append;
import static io.canvass.raft.core.Messages.heartbeat;
import static io.canvass.raft.core.Messages.preVoteRefused;
import static io.canvass.raft.core.Messages.resigning;
import static io.canvass.raft.core.Messages.vote;
import static io.canvass.raft.core.Messages.voteGranted;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * A replica reports each change of role, epoch or leader once. It reports a leader only while that leader can take
 * requests. {@link AnyInputTest} checks the same for random inputs.
 */
class RoleNotificationsTest {
    @Test
    void startReportsOnlyANonDefaultRole() {
        assertThat(told(voters(3).stored(5, NONE, N2).start().started.effects())).isEmpty();
        assertThat(told(voters(3).stored(5, N1, N1).start().started.effects()))
                .as("a restarted leader reports its resignation and names no leader")
                .containsExactly(became(RoleName.RESIGNED, 5, NONE));
        assertThat(told(voters(1).start().started.effects())).containsExactly(became(RoleName.CANDIDATE, 6, NONE));
    }

    @Test
    void leaderIsReportedOnceDespiteRepeatedContact() {
        CoreFixture replica = RoleFixtures.unattached(voters(3));

        assertThat(told(replica.request(N2, heartbeat(5)))).containsExactly(became(RoleName.FOLLOWER, 5, N2));
        assertThat(told(replica.request(N2, heartbeat(5)))).isEmpty();
        assertThat(told(replica.request(N2, append(5, at(9, 5), 0)))).isEmpty();
        assertThat(told(replica.persisted())).isEmpty();
    }

    /** A leader known only from a hint can still take requests. */
    @Test
    void hintedLeaderIsReportedAndNotRepeatedOnContact() {
        CoreFixture replica = RoleFixtures.prospective(voters(3));

        assertThat(told(replica.response(
                        N3, replica.asked(N3), preVoteRefused(5, N2, replica.round().id()))))
                .containsExactly(became(RoleName.FOLLOWER, 5, N2));
        assertThat(told(replica.request(N2, heartbeat(5)))).isEmpty();
    }

    @Test
    void silentLeaderIsWithdrawnAndReportedAgainOnContact() {
        CoreFixture replica = RoleFixtures.followerThatHeard(voters(3));

        assertThat(told(replica.timeReached(replica.deadline())))
                .containsExactly(became(RoleName.PROSPECTIVE, 5, NONE));
        assertThat(told(replica.timeReached(replica.deadline()))).as("the next round").isEmpty();
        assertThat(told(replica.request(N2, heartbeat(5)))).containsExactly(became(RoleName.FOLLOWER, 5, N2));
    }

    @Test
    void resignedLeaderIsWithdrawn() {
        CoreFixture replica = RoleFixtures.followerThatHeard(voters(3));

        assertThat(told(replica.request(N2, resigning(5, N3, N1))))
                .containsExactly(became(RoleName.FOLLOWER, 5, NONE));
        assertThat(told(replica.request(N2, heartbeat(5)))).as("late").isEmpty();
    }

    @Test
    void aVoteInTheSameEpochIsNotAChange() {
        assertThat(told(RoleFixtures.unattached(voters(3)).request(N3, vote(5, at(3, 2))))).isEmpty();
        assertThat(told(RoleFixtures.unattached(voters(3)).request(N3, vote(6, at(3, 2)))))
                .containsExactly(became(RoleName.UNATTACHED, 6, NONE));
    }

    /** The leader is reported before its first commit. Only reads have to wait for that commit. */
    @Test
    void leaderReportsItsElectionAndItsResignation() {
        CoreFixture replica = RoleFixtures.candidate(voters(3));

        List<Effect> elected = replica.response(
                N2, replica.asked(N2), voteGranted(5, replica.round().id()));
        assertThat(told(elected)).containsExactly(became(RoleName.LEADER, 5, N1));
        assertThat(replica.commitIndex()).isZero();
        assertThat(told(replica.persisted())).isEmpty();
        assertThat(told(replica.resign())).containsExactly(resigned(5, ResignReason.REQUESTED));
        assertThat(told(replica.resign())).isEmpty();
    }

    private static List<Effect> told(List<Effect> effects) {
        return effects.stream().filter(Effect.RoleChanged.class::isInstance).toList();
    }
}
