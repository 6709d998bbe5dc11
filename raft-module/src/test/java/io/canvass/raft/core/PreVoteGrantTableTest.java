package io.canvass.raft.core;

import org.junit.jupiter.api.Test;

import static io.canvass.raft.core.CoreFixture.N1;
import static io.canvass.raft.core.CoreFixture.N2;
import static io.canvass.raft.core.CoreFixture.N3;
import static io.canvass.raft.core.CoreFixture.N4;
import static io.canvass.raft.core.CoreFixture.NONE;
import static io.canvass.raft.core.CoreFixture.T;
import static io.canvass.raft.core.CoreFixture.at;
import static io.canvass.raft.core.CoreFixture.hard;
import static io.canvass.raft.core.CoreFixture.voters;
import static io.canvass.raft.core.Effects.reply;
import static io.canvass.raft.core.Messages.error;
import static io.canvass.raft.core.Messages.heartbeat;
import static io.canvass.raft.core.Messages.no;
import static io.canvass.raft.core.Messages.preVote;
import static io.canvass.raft.core.Messages.preVoteRefused;
import static io.canvass.raft.core.Messages.yes;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * How each role answers a pre-vote. The receiver is in epoch 5 and stays there. See {@code docs/design/elections.md}.
 */
class PreVoteGrantTableTest {
    /** The end of the receiver's log, unless the receiver is a leader. */
    private static final LogPosition SAME = at(3, 2);

    @Test
    void unattachedWithoutAVoteGrantsIfTheLogIsUpToDate() {
        assertGrants(RoleFixtures.unattached(voters(3)), N3, SAME, NONE);
        assertGrants(RoleFixtures.unattached(voters(3)), N3, at(1, 3), NONE);
        assertRefuses(RoleFixtures.unattached(voters(3)), N3, at(2, 2), NONE, VoteRefusal.LOG_BEHIND);
        assertRefuses(RoleFixtures.unattached(voters(3)), N3, at(99, 1), NONE, VoteRefusal.LOG_BEHIND);
    }

    @Test
    void unattachedThatRemembersALeaderGrantsAndNamesIt() {
        assertGrants(RoleFixtures.unattachedWithHint(voters(3)), N3, SAME, N2);
        assertGrants(RoleFixtures.unattachedWithHint(voters(3)), N2, SAME, N2);
        assertRefuses(RoleFixtures.unattachedWithHint(voters(3)), N3, at(2, 2), N2, VoteRefusal.LOG_BEHIND);
    }

    @Test
    void unattachedThatHasVotedGrantsToAnyRequester() {
        assertGrants(RoleFixtures.votedForN2(voters(3)), N2, SAME, NONE);
        assertGrants(RoleFixtures.votedForN2(voters(3)), N3, SAME, NONE);
        assertRefuses(RoleFixtures.votedForN2(voters(3)), N2, at(2, 2), NONE, VoteRefusal.LOG_BEHIND);
        assertRefuses(RoleFixtures.votedForN2(voters(3)), N3, at(2, 2), NONE, VoteRefusal.LOG_BEHIND);
    }

    @Test
    void prospectiveGrantsIfTheLogIsUpToDate() {
        assertGrants(RoleFixtures.prospective(voters(3)), N3, SAME, NONE);
        assertGrants(RoleFixtures.prospectiveWithHint(voters(3)), N3, SAME, N2);
        assertRefuses(RoleFixtures.prospective(voters(3)), N3, at(2, 2), NONE, VoteRefusal.LOG_BEHIND);
    }

    @Test
    void prospectiveThatHasVotedGrantsToAnyRequester() {
        assertGrants(prospectiveThatVotedForN2(), N2, SAME, NONE);
        assertGrants(prospectiveThatVotedForN2(), N3, SAME, NONE);
        assertRefuses(prospectiveThatVotedForN2(), N2, at(2, 2), NONE, VoteRefusal.LOG_BEHIND);
    }

    private static CoreFixture prospectiveThatVotedForN2() {
        CoreFixture replica = RoleFixtures.votedForN2(voters(3));
        replica.timeReached(replica.deadline());
        assertThat(replica.role().name()).isEqualTo(RoleName.PROSPECTIVE);
        assertThat(replica.hardState().vote()).isEqualTo(N2);
        return replica;
    }

    @Test
    void candidateGrantsIfTheLogIsUpToDate() {
        assertGrants(RoleFixtures.candidate(voters(3)), N3, SAME, NONE);
        assertRefuses(RoleFixtures.candidate(voters(3)), N3, at(2, 2), NONE, VoteRefusal.LOG_BEHIND);
    }

    @Test
    void followerWithContactRefusesAllButItsLeader() {
        assertRefuses(RoleFixtures.followerThatHeard(voters(3)), N3, SAME, N2, VoteRefusal.LEADER_ALIVE);
        assertRefuses(RoleFixtures.followerThatHeard(voters(3)), N3, at(99, 5), N2, VoteRefusal.LEADER_ALIVE);
        assertGrants(RoleFixtures.followerThatHeard(voters(3)), N2, SAME, N2);
        assertRefuses(RoleFixtures.followerThatHeard(voters(3)), N2, at(2, 2), N2, VoteRefusal.LOG_BEHIND);
    }

    @Test
    void followerRefusesItsLeadersNodeWithAnotherDisk() {
        assertRefuses(
                RoleFixtures.followerThatHeard(voters(3)), CoreFixture.otherDisk(N2), SAME, N2, VoteRefusal.LEADER_ALIVE);
    }

    @Test
    void followerRefusesUntilItsLastContactIsATimeoutOld() {
        CoreFixture replica = RoleFixtures.followerThatHeard(voters(3)).at(T + T - 1);
        assertRefuses(replica, N3, SAME, N2, VoteRefusal.LEADER_ALIVE);
    }

    @Test
    void followerWithoutContactGrantsToAnUpToDateLogAndNamesTheLeader() {
        assertGrants(RoleFixtures.followerThatDidNotHear(voters(3)), N3, SAME, N2);
        assertGrants(RoleFixtures.followerThatDidNotHear(voters(3)), N2, SAME, N2);
        assertRefuses(RoleFixtures.followerThatDidNotHear(voters(3)), N3, at(2, 2), N2, VoteRefusal.LOG_BEHIND);
    }

    /** It does not matter which candidate the follower voted for. */
    @Test
    void followerThatVotedGrantsBeforeItHearsItsLeaderAndRefusesAfter() {
        for (ReplicaKey leader : new ReplicaKey[] {N2, N3}) {
            ReplicaKey other = leader.equals(N2) ? N3 : N2;
            CoreFixture replica = prospectiveThatVotedForN2();
            replica.response(
                    other, replica.asked(other), preVoteRefused(5, leader, replica.round().id()));
            replica.persisted();
            assertThat(replica.hardState()).isEqualTo(hard(5, N2, leader));

            assertGrants(replica, other, SAME, leader);
            assertGrants(replica, N4, SAME, leader);
            assertRefuses(replica, other, at(2, 2), leader, VoteRefusal.LOG_BEHIND);

            replica.request(leader, heartbeat(5));
            assertRefuses(replica, other, SAME, leader, VoteRefusal.LEADER_ALIVE);
            assertRefuses(replica, N4, SAME, leader, VoteRefusal.LEADER_ALIVE);
            assertThat(replica.hardState()).isEqualTo(hard(5, N2, leader));
        }
    }

    @Test
    void leaderRefuses() {
        assertRefuses(RoleFixtures.leader(voters(3)), N3, at(4, 5), N1, VoteRefusal.LEADER_ALIVE);
        assertRefuses(RoleFixtures.leader(voters(3)), N3, at(2, 2), N1, VoteRefusal.LEADER_ALIVE);
    }

    @Test
    void leaderAlsoRefusesANonVoter() {
        assertRefuses(RoleFixtures.leader(voters(3)), N4, at(4, 5), N1, VoteRefusal.LEADER_ALIVE);
        assertRefuses(RoleFixtures.leader(voters(3)), CoreFixture.otherDisk(N3), at(4, 5), N1, VoteRefusal.LEADER_ALIVE);
        Message.VoteRequest older = preVote(4, at(4, 4));
        assertAnswers(RoleFixtures.leader(voters(3)), N4, older, error(older, 5, N1, VoteError.FENCED_EPOCH));
    }

    @Test
    void resignedGrantsIfTheLogIsUpToDateAndNamesNobody() {
        assertGrants(RoleFixtures.resigned(voters(3)), N3, at(4, 5), NONE);
        assertRefuses(RoleFixtures.resigned(voters(3)), N3, SAME, NONE, VoteRefusal.LOG_BEHIND);
    }

    @Test
    void requestersMembershipIsNotChecked() {
        assertGrants(RoleFixtures.unattached(voters(3)), N4, SAME, NONE);
        assertGrants(RoleFixtures.followerThatDidNotHear(voters(3)), CoreFixture.otherDisk(N3), SAME, N2);
    }

    @Test
    void observerFollowsTheSameRules() {
        CoreFixture unattached = RoleFixtures.unattached(voters(3).voters(N2, N3).observers(N1));
        assertGrants(unattached, N3, SAME, NONE);
        assertGrants(unattached, N2, SAME, NONE);
        assertGrants(unattached, N4, SAME, NONE);
        CoreFixture following = RoleFixtures.followerThatHeard(voters(3).voters(N2, N3).observers(N1));
        assertRefuses(following, N3, SAME, N2, VoteRefusal.LEADER_ALIVE);
        assertGrants(following, N2, SAME, N2);
    }

    /** The observer knows the new leader only from a hint in the previous leader's response. */
    @Test
    void anObserverThatDidNotHearItsLeaderGrants() {
        CoreFixture replica = voters(3).voters(N2, N3).observers(N1).epoch(4).start().at(T);
        replica.response(N3, new Message.ReadIndexResponse(5, N2, 1, false, 0));
        replica.persisted();
        assertThat(replica.role()).isEqualTo(new Role.Follower(N2, false, new ElectionTimer.Never()));

        assertGrants(replica, N3, SAME, N2);
        assertRefuses(replica, N3, at(2, 2), N2, VoteRefusal.LOG_BEHIND);

        replica.request(N2, heartbeat(5));
        assertRefuses(replica, N3, SAME, N2, VoteRefusal.LEADER_ALIVE);
    }

    /**
     * The observer may have been promoted by an entry that it has not received. It has no election timer that would
     * make it give up on a silent leader.
     */
    @Test
    void observerGrantsOneTimeoutAfterItsLastLeaderContact() {
        CoreFixture following = RoleFixtures.followerThatHeard(voters(3).voters(N2, N3).observers(N1));
        following.at(following.now() + T - 1);
        assertRefuses(following, N3, SAME, N2, VoteRefusal.LEADER_ALIVE);
        following.at(following.now() + 1);
        assertGrants(following, N3, SAME, N2);
    }

    /** Checks the same epoch and a higher one. Both must get the same answer and change no state. */
    private static void assertGrants(CoreFixture replica, ReplicaKey from, LogPosition log, ReplicaKey leader) {
        for (long epoch : new long[] {5, 6, 50}) {
            Message.VoteRequest request = preVote(epoch, log);
            assertAnswers(replica, from, request, yes(request, 5, leader));
        }
    }

    private static void assertRefuses(
            CoreFixture replica, ReplicaKey from, LogPosition log, ReplicaKey leader, VoteRefusal why) {
        for (long epoch : new long[] {5, 6, 50}) {
            Message.VoteRequest request = preVote(epoch, log);
            assertAnswers(replica, from, request, no(request, 5, leader, why));
        }
    }

    private static void assertAnswers(
            CoreFixture replica, ReplicaKey from, Message.VoteRequest request, Message.VoteResponse answer) {
        Role role = replica.role();
        HardState hardState = replica.hardState();
        CoreStatus status = replica.core.status();
        long deadline = replica.deadline();
        int draws = replica.random.draws();

        assertThat(replica.request(from, request))
                .containsExactly(reply(from, answer, replica.lastToken().sequence()));

        assertThat(replica.role()).isEqualTo(role);
        assertThat(replica.hardState()).isEqualTo(hardState);
        assertThat(replica.core.status()).isEqualTo(status);
        assertThat(replica.deadline()).isEqualTo(deadline);
        assertThat(replica.random.draws()).isEqualTo(draws);
    }
}
