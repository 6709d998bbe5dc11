package io.canvass.raft.core;

import java.util.List;

import org.junit.jupiter.api.Test;

import static io.canvass.raft.core.CoreFixture.CLUSTER;
import static io.canvass.raft.core.CoreFixture.HEARTBEAT;
import static io.canvass.raft.core.CoreFixture.N1;
import static io.canvass.raft.core.CoreFixture.N2;
import static io.canvass.raft.core.CoreFixture.N3;
import static io.canvass.raft.core.CoreFixture.N4;
import static io.canvass.raft.core.CoreFixture.N5;
import static io.canvass.raft.core.CoreFixture.NONE;
import static io.canvass.raft.core.CoreFixture.T;
import static io.canvass.raft.core.CoreFixture.at;
import static io.canvass.raft.core.CoreFixture.voters;
import static io.canvass.raft.core.Effects.notLeader;
import static io.canvass.raft.core.Effects.resigned;
import static io.canvass.raft.core.Effects.send;
import static io.canvass.raft.core.Messages.follows;
import static org.assertj.core.api.Assertions.assertThat;

/** A leader resigns when it loses contact with a majority. See {@code docs/design/elections.md}. */
class CheckQuorumTest {
    /** When the leader of {@link RoleFixtures} was elected. This is every voter's initial contact time. */
    private static final long ELECTED = RoleFixtures.FIRST_TIMEOUT;

    @Test
    void quorumContactIsTheNewestSendTimeThatAMajorityHasAnswered() {
        CoreFixture replica = RoleFixtures.leaderOfFive();
        assertThat(contact(replica)).isEqualTo(ELECTED);

        replica.at(1900);
        replica.response(N2, follows(1, 1500, 4));
        assertThat(contact(replica)).isEqualTo(ELECTED);
        replica.response(N3, follows(2, 1400, 4));
        assertThat(contact(replica)).isEqualTo(1400);
        replica.response(N4, follows(3, 1450, 4));
        assertThat(contact(replica)).isEqualTo(1450);
        replica.response(N5, follows(4, 1300, 4));
        assertThat(contact(replica)).isEqualTo(1450);
    }

    @Test
    void contactTimeIsTheSendTimeAndIsMonotonicAndNeverInTheFuture() {
        CoreFixture replica = RoleFixtures.leader(voters(3));

        replica.at(1800).response(N2, follows(1, 1300, 4));
        assertThat(contact(replica)).isEqualTo(1300);
        replica.at(1810).response(N2, follows(1, 1250, 4));
        assertThat(contact(replica)).isEqualTo(1300);
        replica.at(1820).response(N2, follows(1, 99_999, 4));
        assertThat(contact(replica)).isEqualTo(1820);
    }

    @Test
    void responseCountsAsContactRegardlessOfMatchAndSession() {
        CoreFixture replica = RoleFixtures.leader(voters(3));

        replica.at(1800)
                .response(N2, follows(1, 0, 1300, new Message.AppendResult.Mismatched(at(1, 0))));
        assertThat(contact(replica)).isEqualTo(1300);
        replica.response(N2, follows(1, 1400, 3));
        assertThat(contact(replica)).isEqualTo(1400);
    }

    @Test
    void responseFromAnotherEpochDoesNotCount() {
        CoreFixture replica = RoleFixtures.leader(voters(3)).at(1800);

        replica.response(N2, new Message.AppendResponse(
                4, N1, 1, 0, 1500, new Message.AppendResult.Matched(3)));
        replica.response(N2, follows(1, 0, 1500, new Message.AppendResult.Fenced()));
        replica.response(N2, follows(1, 0, 1500, new Message.AppendResult.Refused()));
        replica.response(N2, 9, Messages.voteGranted(5, new RoundId(1, 2)));

        assertThat(contact(replica)).isEqualTo(ELECTED);
    }

    @Test
    void onlyAnswersOfVotersInThisEpochKeepTheLeader() {
        CoreFixture replica = RoleFixtures.leader(voters(3).observers(N4)).at(ELECTED + T - 1);
        replica.response(N2, follows(1, 0, 1500, new Message.AppendResult.Fenced()));
        replica.response(N2, follows(1, 0, 1500, new Message.AppendResult.Refused()));
        replica.request(N3, Messages.preVote(5, at(4, 5)));
        replica.response(N4, follows(3, 1500, 4));

        replica.checkQuorum(ELECTED + T);

        assertThat(replica.role().name()).isEqualTo(RoleName.RESIGNED);
    }

    @Test
    void anObserverDoesNotCount() {
        CoreFixture replica = RoleFixtures.leader(voters(3).observers(N4)).at(1800);

        replica.response(N4, follows(3, 1500, 4));

        assertThat(contact(replica)).isEqualTo(ELECTED);
    }

    @Test
    void aLeaderWithoutAnswersResignsAtItsSecondLookAndSendsNothingElse() {
        CoreFixture replica = RoleFixtures.leader(voters(3));
        replica.at(ELECTED + 100).response(N2, follows(1, ELECTED + 50, 4));
        assertThat(replica.timeReached(ELECTED + 100 + T - 1)).isNotEmpty();
        assertThat(replica.role().name()).isEqualTo(RoleName.LEADER);
        assertThat(replica.deadline()).isEqualTo(ELECTED + 100 + T);
        assertThat(replica.timeReached(ELECTED + 100 + T)).isEmpty();
        List<ReplicaKey> successors = List.of(N2, N3);
        long correlation = replica.lastCorrelation();

        assertThat(replica.timeReached(ELECTED + 100 + T + T / 10))
                .containsExactly(
                        send(N2, correlation + 1, new Message.ResigningRequest(CLUSTER, N2, 5, successors), 0),
                        send(N3, correlation + 2, new Message.ResigningRequest(CLUSTER, N3, 5, successors), 0),
                        resigned(5, ResignReason.QUORUM_LOST));
    }

    @Test
    void anAnswerThatWaitedInTheInboxKeepsTheLeader() {
        CoreFixture replica = RoleFixtures.leader(voters(3));

        replica.at(ELECTED + 2 * T).response(N2, follows(1, ELECTED, 4));
        replica.checkQuorum(replica.now());

        assertThat(replica.role().name()).isEqualTo(RoleName.LEADER);
        assertThat(contact(replica)).as("the proof for max-staleness").isEqualTo(ELECTED);
    }

    @Test
    void anAnswerThatWaitedInTheSocketKeepsTheLeaderEachTime() {
        CoreFixture replica = RoleFixtures.leader(voters(3));
        for (int time = 0; time < 2; time++) {
            replica.timeReached(replica.now() + T);
            replica.paused(T).timeReached(replica.now());
            replica.response(N2, follows(1, ELECTED, 4));
            replica.timeReached(replica.now() + T / 10);

            assertThat(replica.role().name()).isEqualTo(RoleName.LEADER);
        }
    }

    @Test
    void theLeadersOwnPauseIsNoSilence() {
        CoreFixture replica = RoleFixtures.leader(voters(3)).at(ELECTED + T / 2).paused(10 * T);

        replica.checkQuorum(replica.now());
        assertThat(replica.role().name()).isEqualTo(RoleName.LEADER);
        assertThat(contact(replica)).isEqualTo(ELECTED);

        replica.checkQuorum(ELECTED + 11 * T);
        assertThat(replica.role().name()).isEqualTo(RoleName.RESIGNED);
    }

    @Test
    void pausedLeaderConfirmsNoReadWithAnAnswerFromBeforeThePause() {
        CoreFixture replica = RoleFixtures.leader(voters(3));
        replica.response(N2, follows(1, ELECTED, 4));

        assertThat(replica.paused(10 * T).read(31L)).noneMatch(Effect.Complete.class::isInstance);
        assertThat(replica.response(N3, follows(2, ELECTED, 4))).noneMatch(Effect.Complete.class::isInstance);

        replica.timeReached(replica.now() + T);
        assertThat(replica.timeReached(replica.now() + T / 10)).contains(notLeader(31, NONE, 5));
    }

    @Test
    void soleVoterNeverResigns() {
        CoreFixture replica = voters(1).start();
        replica.persisted();
        replica.persisted();
        assertThat(replica.deadline()).isEqualTo(Outcome.NEVER);
        assertThat(replica.timeReached(100 * T)).isEmpty();
        assertThat(replica.role().name()).isEqualTo(RoleName.LEADER);
    }

    @Test
    void soleVoterWithObserversNeverResigns() {
        CoreFixture replica = voters(1).observers(N2).start();
        replica.persisted();
        assertThat(replica.deadline()).isEqualTo(HEARTBEAT);
        replica.checkQuorum(100 * T);
        assertThat(replica.role().name()).isEqualTo(RoleName.LEADER);
    }

    @Test
    void aLeaderOutsideTheVoterSetDoesNotCountItself() {
        Configuration others = CoreFixture.configurationOf(List.of(N2, N3));
        StoredState stored = new StoredState(
                1,
                new HardState(5, N1, N1),
                List.of(new StoredState.EpochStart(0, 1)),
                1,
                List.of(new Entry(1, 0, EntryKind.CONFIGURATION, 0, others.encode())),
                0);
        ReplicaState state =
                new ReplicaState(CoreFixture.Configs.of().build(), stored, new ScriptedRandom(CoreFixture.DRAW), 0);
        Replication replication = new Replication(state);
        state.begin(10);
        replication.begin(List.of());
        state.begin(500);

        replication.onAppendResponse(N2, follows(1, 400, 2));

        assertThat(replication.leaderState().quorumContactNanos()).isEqualTo(10);
        assertThat(replication.leaderState().reachedByMajority(Progress::match, 99)).isZero();
        replication.onAppendResponse(N3, follows(2, 300, 2));
        assertThat(replication.leaderState().quorumContactNanos()).isEqualTo(300);
        assertThat(replication.leaderState().reachedByMajority(Progress::match, 0)).isEqualTo(2);
    }

    private static long contact(CoreFixture replica) {
        return replica.core.status().leaderContactNanos();
    }
}
