package io.canvass.raft.core;

import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.Test;

import static io.canvass.raft.core.CoreFixture.FULL;
import static io.canvass.raft.core.CoreFixture.JITTER;
import static io.canvass.raft.core.CoreFixture.N1;
import static io.canvass.raft.core.CoreFixture.N2;
import static io.canvass.raft.core.CoreFixture.N3;
import static io.canvass.raft.core.CoreFixture.N4;
import static io.canvass.raft.core.CoreFixture.N5;
import static io.canvass.raft.core.CoreFixture.NONE;
import static io.canvass.raft.core.CoreFixture.SLOT;
import static io.canvass.raft.core.CoreFixture.T;
import static io.canvass.raft.core.CoreFixture.at;
import static io.canvass.raft.core.CoreFixture.otherDisk;
import static io.canvass.raft.core.CoreFixture.turn;
import static io.canvass.raft.core.CoreFixture.voters;
import static io.canvass.raft.core.Effects.became;
import static io.canvass.raft.core.Effects.sentTo;
import static io.canvass.raft.core.Messages.heartbeat;
import static io.canvass.raft.core.Messages.preVote;
import static io.canvass.raft.core.Messages.preVoteGranted;
import static io.canvass.raft.core.Messages.preVoteRefused;
import static io.canvass.raft.core.Messages.unsupported;
import static io.canvass.raft.core.Messages.voteGranted;
import static io.canvass.raft.core.Messages.voteRefused;
import static io.canvass.raft.core.RoleFixtures.followerThatHeard;
import static org.assertj.core.api.Assertions.assertThat;

/** The failover rules. Unless a test says otherwise, n1 last heard its leader n2 at time T, and is second of two followers. */
class FailoverTest {
    private static final long GONE = T + 50;

    // ---- protection

    @Test
    void followerProtectsItsLeaderForOneTimeoutAndNoLonger() {
        CoreFixture replica = followerThatHeard(voters(3));
        assertThat(answerToPreVote(replica.at(2 * T - 1))).isEqualTo(VoteRefusal.LEADER_ALIVE);
        assertThat(answerToPreVote(replica.at(2 * T))).isEqualTo(VoteRefusal.NONE);
        assertThat(replica.deadline()).isGreaterThan(2 * T);
    }

    // ---- turns

    @Test
    void turnsBeginWithTheVoterAfterTheLeader() {
        List<Long> deadlines = new ArrayList<>();
        for (ReplicaKey leader : List.of(N5, N4, N3, N2)) {
            CoreFixture replica = voters(5).start();
            replica.request(leader, heartbeat(5));
            deadlines.add(replica.deadline());
        }
        assertThat(deadlines).containsExactly(T + turn(0), T + turn(1), T + turn(2), T + turn(3));
    }

    @Test
    void theLastTurnOfTheLargestClusterEndsWithinTwoTimeouts() {
        assertThat(followerThatHeard(voters(Configuration.MAX_MEMBERS)).deadline()).isBetween(2 * T + T / 2, 3 * T);
    }

    @Test
    void cappedFollowerKeepsARandomTimer() {
        assertThat(followerThatHeard(voters(3).capped()).deadline()).isEqualTo(T + FULL);
    }

    // ---- evidence

    @Test
    void evidenceEndsTheProtectionAndArmsTheTimerToTheTurn() {
        CoreFixture replica = followerThatHeard(voters(3));
        assertThat(gone(replica)).containsExactly(became(RoleName.FOLLOWER, 5, NONE));
        assertThat(replica.deadline()).isEqualTo(GONE + turn(1));
        assertThat(answerToPreVote(replica)).isEqualTo(VoteRefusal.NONE);
    }

    @Test
    void repeatedEvidenceDoesNotDelayTheTurn() {
        CoreFixture replica = followerThatHeard(voters(3));
        gone(replica);
        assertThat(replica.step(new Input.PeerGone(GONE + 20, N2, GONE + 10))).isEmpty();
        assertThat(replica.deadline()).isEqualTo(GONE + turn(1));
    }

    @Test
    void contactUndoesEvidence() {
        CoreFixture replica = followerThatHeard(voters(3));
        gone(replica);
        assertThat(replica.at(GONE + 1).request(N2, heartbeat(5))).contains(became(RoleName.FOLLOWER, 5, N2));
        assertThat(replica.deadline()).isEqualTo(GONE + 1 + T + turn(1));
        assertThat(answerToPreVote(replica)).isEqualTo(VoteRefusal.LEADER_ALIVE);
    }

    @Test
    void evidenceThatIsNotNewerThanTheLastContactIsIgnored() {
        assertIgnored(followerThatHeard(voters(3)), new Input.PeerGone(GONE, N2, T));
    }

    @Test
    void evidenceAboutAnotherReplicaIsIgnored() {
        assertIgnored(followerThatHeard(voters(3)), new Input.PeerGone(GONE, N3, GONE));
        assertIgnored(followerThatHeard(voters(3)), new Input.PeerGone(GONE, otherDisk(N2), GONE));
    }

    @Test
    void leasePromiseOutweighsEvidence() {
        CoreFixture replica = followerThatHeard(voters(3).leaseReads());
        assertIgnored(replica, new Input.PeerGone(GONE, N2, GONE));
        assertThat(answerToPreVote(replica.at(GONE))).isEqualTo(VoteRefusal.LEADER_ALIVE);
    }

    @Test
    void cappedFollowerIgnoresEvidence() {
        assertIgnored(followerThatHeard(voters(3).capped()), new Input.PeerGone(GONE, N2, GONE));
    }

    @Test
    void evidenceAndAnOldPeersAnswerDoNotRaiseTheEpoch() {
        CoreFixture replica = asking(voters(3));
        assertThat(replica.response(N3, replica.asked(N3), unsupported(5))).isEmpty();

        replica.timeReached(replica.deadline());
        replica.response(N3, replica.asked(N3), unsupported(5));
        assertThat(replica.role().name()).as("after a timeout of silence").isEqualTo(RoleName.CANDIDATE);
    }

    @Test
    void grantThatArrivesAfterContactDoesNotPromoteARoundBegunOnEvidence() {
        CoreFixture replica = asking(voters(3));
        long correlation = replica.asked(N3);
        RoundId round = replica.round().id();
        replica.request(N2, heartbeat(5));
        assertThat(replica.response(N3, correlation, preVoteGranted(5, N2, round))).isEmpty();
        assertThat(replica.role().name()).isEqualTo(RoleName.FOLLOWER);
    }

    // ---- repeats

    @Test
    void refusedRoundIsRepeatedThreeTimesAndThenWaitsForAFullTimer() {
        CoreFixture replica = followerThatHeard(voters(3));
        replica.timeReached(replica.deadline());
        assertThat(startsAfterFourRefusals(replica)).containsExactly(SLOT / 4, 2 * SLOT, 4 * SLOT, 4 * SLOT + FULL);
    }

    @Test
    void repeatsOnEvidenceDoNotUseUpThoseAfterTheTimeout() {
        CoreFixture replica = asking(voters(3));
        assertThat(startsAfterFourRefusals(replica)).containsExactly(SLOT / 4, 2 * SLOT, 4 * SLOT, 2 * T - GONE);
        assertThat(startsAfterFourRefusals(replica)).containsExactly(SLOT / 4, 2 * SLOT, 4 * SLOT, 4 * SLOT + FULL);
    }

    @Test
    void evidenceDoesNotCostTheTurnAfterTheTimeout() {
        assertThat(asking(voters(3)).deadline()).isEqualTo(2 * T + turn(1));
    }

    @Test
    void roundWithoutARefusalKeepsItsFullTimer() {
        CoreFixture replica = followerThatHeard(voters(5));
        replica.timeReached(replica.deadline());
        replica.response(N3, replica.asked(N3), preVoteGranted(5, N2, replica.round().id()));
        assertThat(replica.deadline()).isEqualTo(replica.now() + FULL);
    }

    @Test
    void grantOfTheRoundBeforeARepeatDoesNotCount() {
        CoreFixture replica = asking(voters(3));
        long correlation = replica.asked(N2);
        RoundId first = replica.round().id();
        replica.response(N3, replica.asked(N3), preVoteRefused(5, N2, first));
        replica.timeReached(replica.deadline());
        assertThat(replica.response(N2, correlation, preVoteGranted(5, NONE, first))).isEmpty();
        assertThat(replica.role().name()).isEqualTo(RoleName.PROSPECTIVE);
    }

    // ---- split votes

    @Test
    void candidateAsksAgainInItsTurnAfterTheFirstSplitOnly() {
        CoreFixture replica = asking(voters(3));
        splitTheVote(replica, 5, N2);
        assertThat(replica.deadline()).isEqualTo(replica.now() + SLOT / 2 + turn(1));

        replica.timeReached(replica.deadline());
        splitTheVote(replica, 6, NONE);
        assertThat(replica.deadline()).isEqualTo(replica.now() + FULL);
    }

    @Test
    void candidateWaitsForEveryVoterExceptTheLostLeader() {
        CoreFixture replica = asking(voters(5));
        RoundId preVotes = replica.round().id();
        replica.response(N3, replica.asked(N3), preVoteGranted(5, N2, preVotes));
        replica.response(N4, replica.asked(N4), preVoteGranted(5, N2, preVotes));
        replica.persisted();
        replica.response(N3, replica.asked(N3), voteGranted(6, replica.round().id()));
        replica.response(N4, replica.asked(N4), voteRefused(6, NONE, replica.round().id()));
        assertThat(replica.deadline()).isEqualTo(replica.now() + FULL);

        replica.response(N5, replica.asked(N5), voteRefused(6, NONE, replica.round().id()));
        assertThat(replica.deadline()).isEqualTo(replica.now() + SLOT / 2 + turn(3));
    }

    @Test
    void observerForgetsAGoneLeaderButNeverAsks() {
        CoreFixture replica = followerThatHeard(voters(3).voters(N2, N3).observers(N1));
        assertThat(gone(replica)).containsExactly(became(RoleName.FOLLOWER, 5, NONE));
        assertThat(replica.deadline()).isEqualTo(Outcome.NEVER);
    }

    @Test
    void jitterStaysFarInsideASlot() {
        CoreFixture replica = voters(3).draws(0, 0, JITTER).start();
        replica.request(N3, heartbeat(5));
        long earliest = replica.deadline();
        replica.request(N3, heartbeat(5));
        assertThat(earliest).isGreaterThan(T).isLessThan(replica.deadline());
        assertThat(replica.deadline()).isLessThan(T + SLOT / 10);
    }

    private static List<Effect> gone(CoreFixture replica) {
        return replica.at(GONE).step(new Input.PeerGone(GONE, N2, T + 1));
    }

    /** A replica in the round that it began on evidence. */
    private static CoreFixture asking(CoreFixture.Builder builder) {
        CoreFixture replica = followerThatHeard(builder);
        gone(replica);
        replica.timeReached(replica.deadline());
        return replica;
    }

    /** When the next four rounds start, counted from now. */
    private static List<Long> startsAfterFourRefusals(CoreFixture replica) {
        long first = replica.now();
        List<Long> starts = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            replica.response(N3, replica.asked(N3), preVoteRefused(5, N2, replica.round().id()));
            starts.add(replica.deadline() - first);
            replica.timeReached(replica.deadline());
        }
        return starts;
    }

    private static void splitTheVote(CoreFixture replica, long epoch, ReplicaKey leader) {
        replica.response(N3, replica.asked(N3), preVoteGranted(epoch, leader, replica.round().id()));
        replica.persisted();
        replica.response(N3, replica.asked(N3), voteRefused(epoch + 1, NONE, replica.round().id()));
    }

    private static VoteRefusal answerToPreVote(CoreFixture replica) {
        return sentTo(N3, Message.VoteResponse.class, replica.request(N3, preVote(5, at(3, 2)))).getFirst().refusal();
    }

    private static void assertIgnored(CoreFixture replica, Input.PeerGone evidence) {
        Role before = replica.role();
        assertThat(replica.step(evidence)).isEmpty();
        assertThat(replica.role()).isEqualTo(before);
    }
}
