package io.canvass.raft.core;

import org.junit.jupiter.api.Test;

import static io.canvass.raft.core.CoreFixture.FULL;
import static io.canvass.raft.core.CoreFixture.IN_TURN;
import static io.canvass.raft.core.CoreFixture.N1;
import static io.canvass.raft.core.CoreFixture.N2;
import static io.canvass.raft.core.CoreFixture.N3;
import static io.canvass.raft.core.CoreFixture.NONE;
import static io.canvass.raft.core.CoreFixture.T;
import static io.canvass.raft.core.CoreFixture.at;
import static io.canvass.raft.core.CoreFixture.command;
import static io.canvass.raft.core.CoreFixture.configuration;
import static io.canvass.raft.core.CoreFixture.hard;
import static io.canvass.raft.core.CoreFixture.turn;
import static io.canvass.raft.core.CoreFixture.voters;
import static io.canvass.raft.core.Effects.became;
import static io.canvass.raft.core.Effects.persist;
import static io.canvass.raft.core.Effects.preVoteEnded;
import static io.canvass.raft.core.Effects.reply;
import static io.canvass.raft.core.Messages.append;
import static io.canvass.raft.core.Messages.heartbeat;
import static io.canvass.raft.core.Messages.matched;
import static io.canvass.raft.core.Messages.preVoteGranted;
import static io.canvass.raft.core.Messages.resigning;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * A replica is a voter as soon as the latest configuration in its log says so. An observer has no election timer and is
 * always Unattached or Follower.
 */
class MembershipTimerTest {
    private static final LogPosition END = at(3, 2);

    private static CoreFixture observer() {
        return RoleFixtures.followerThatHeard(voters(3).voters(N2, N3).observers(N1));
    }

    @Test
    void promotedObserverGetsATimerWhenTheEntryIsAppended() {
        CoreFixture replica = observer().at(1100);
        Entry promotion = configuration(4, 5, N1, N2, N3);

        assertThat(replica.request(N2, append(5, END, 0, promotion)))
                .containsExactly(persist(2, hard(5, NONE, N2), promotion), reply(N2, matched(5, N2, 4), 2));

        assertThat(replica.role()).isEqualTo(new Role.Follower(N2, true, new ElectionTimer.At(1100 + FULL)));
        replica.timeReached(1100 + FULL);
        assertThat(replica.role().name()).isEqualTo(RoleName.PROSPECTIVE);
    }

    @Test
    void removedVoterKeepsItsTimerUntilTheRemovalIsCommitted() {
        CoreFixture replica = RoleFixtures.followerThatHeard(voters(3)).at(1100);

        replica.request(N2, append(5, END, 0, configuration(4, 5, N2, N3)));
        assertThat(replica.role()).isEqualTo(new Role.Follower(N2, true, new ElectionTimer.At(1100 + IN_TURN)));

        replica.request(N2, append(5, new LogPosition(5, 4), 4));

        assertThat(replica.role()).isEqualTo(new Role.Follower(N2, true, new ElectionTimer.Never()));
        assertThat(replica.deadline()).isEqualTo(Outcome.NEVER);
    }

    @Test
    void removedVoterCampaignsWithoutCountingItselfUntilTheRemovalIsCommitted() {
        CoreFixture replica = RoleFixtures.followerThatHeard(voters(3)).at(1100);
        replica.request(N2, append(5, END, 0, configuration(4, 5, N2, N3)));
        replica.persisted();
        replica.timeReached(1100 + FULL);
        RoundId round = replica.round().id();

        assertThat(replica.round().granted()).isEmpty();
        assertThat(replica.response(N2, replica.asked(N2), preVoteGranted(5, NONE, round))).isEmpty();
        assertThat(replica.response(N3, replica.asked(N3), preVoteGranted(5, NONE, round)))
                .contains(preVoteEnded(round, 5, RoundSummary.Ending.WON, 2, 2), persist(3, hard(6, N1, NONE)));
    }

    @Test
    void truncationRestoresThePreviousConfigurationAndTheTimer() {
        CoreFixture replica = RoleFixtures.followerThatHeard(voters(3)).at(1100);
        replica.request(N2, append(5, END, 0, configuration(4, 5, N2, N3)));

        replica.at(1200).request(N3, append(6, END, 0, command(4, 6)));

        assertThat(replica.core.configuration().isVoter(N1)).isTrue();
        assertThat(replica.role()).isEqualTo(new Role.Follower(N3, true, new ElectionTimer.At(1200 + T + turn(2))));
    }

    @Test
    void removedProspectiveEndsItsRoundAndHasNoTimer() {
        CoreFixture replica = RoleFixtures.followerThatHeard(voters(3));
        replica.request(N2, resigning(5, N1, N3));
        replica.timeReached(replica.now());
        Entry removal = configuration(4, 5, N2, N3);

        // The leader has resigned, so its message does not count as leader contact. The entry and the commit index are
        // still accepted.
        assertThat(replica.request(N2, append(5, END, 4, removal)))
                .containsExactly(
                        persist(2, hard(5, NONE, N2), removal),
                        preVoteEnded(new RoundId(1, 1), 5, RoundSummary.Ending.GUARD_REFUSED, 1, 2),
                        became(RoleName.UNATTACHED, 5, NONE),
                        reply(N2, matched(5, NONE, 4), 2),
                        new Effect.Apply(1, 3));

        assertThat(replica.role()).isEqualTo(new Role.Unattached(N2, new ElectionTimer.Never()));
        assertThat(replica.response(N3, 2, preVoteGranted(5, NONE, new RoundId(1, 1)))).isEmpty();
        assertThat(replica.timeReached(10 * T)).isEmpty();
        assertThat(replica.deadline()).isEqualTo(Outcome.NEVER);
    }

    @Test
    void anObserverNeverCampaigns() {
        CoreFixture replica = observer();
        assertThat(replica.timeReached(100 * T)).isEmpty();
        replica.request(N2, resigning(5, N1));
        assertThat(replica.timeReached(200 * T)).isEmpty();
        assertThat(replica.request(N2, heartbeat(5))).containsExactly(reply(N2, matched(5, NONE, 0), 0));
    }
}
