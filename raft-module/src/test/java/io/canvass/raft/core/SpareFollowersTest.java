package io.canvass.raft.core;

import java.util.ArrayList;
import java.util.List;

import io.canvass.raft.core.Message.AppendRequest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static io.canvass.raft.core.CoreFixture.CLUSTER;
import static io.canvass.raft.core.CoreFixture.Configs;
import static io.canvass.raft.core.CoreFixture.HEARTBEAT;
import static io.canvass.raft.core.CoreFixture.N1;
import static io.canvass.raft.core.CoreFixture.N2;
import static io.canvass.raft.core.CoreFixture.N3;
import static io.canvass.raft.core.CoreFixture.N4;
import static io.canvass.raft.core.CoreFixture.N5;
import static io.canvass.raft.core.CoreFixture.T;
import static io.canvass.raft.core.CoreFixture.configurationOf;
import static io.canvass.raft.core.CoreFixture.voters;
import static io.canvass.raft.core.Effects.sentTo;
import static io.canvass.raft.core.Messages.follows;
import static io.canvass.raft.core.Messages.leads;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

/** n1 leads under steady load. It needs the voter after it, and the other one is spare. */
class SpareFollowersTest {
    private static final long DELAY = 2;
    private static final long INTERVAL = 5 * DELAY;
    private static final long TURN = (RoleFixtures.FIRST_TIMEOUT / INTERVAL + 1) * INTERVAL;
    private static final int BYTES = 1 << 20;
    private static final Configs CONFIG = Configs.of().commitDelay(DELAY).append(BYTES).tail(BYTES).inflight(64, BYTES).uncommitted(BYTES);
    private static final ReplicaKey NEEDED = N3;
    private static final ReplicaKey SPARE = N2;

    private CoreFixture replica = leader(CONFIG);

    @BeforeEach
    void useUpTheBurst() {
        answer(NEEDED, end(), 0);
        answer(SPARE, end(), 0);
        for (int i = 0; i < Pace.BURST; i++) {
            assertThat(write("x")).hasSize(1);
            answer(SPARE, end(), 0);
        }
    }

    @Test
    void waitingEntriesLeaveAsOneAppendWithTheNewestCommitIndex() {
        assertThat(write("a")).isEmpty();
        assertThat(write("b")).isEmpty();
        assertThat(toSpare(replica.timeReached(TURN - 1))).isEmpty();
        assertThat(replica.deadline()).isEqualTo(TURN);

        assertThat(toSpare(replica.timeReached(TURN))).singleElement().satisfies(append -> {
            assertThat(append.entries()).extracting(Entry::index).containsExactly(end() - 1, end());
            assertThat(append.commitIndex()).isEqualTo(end());
        });
        assertThat(replica.deadline()).isEqualTo(RoleFixtures.FIRST_TIMEOUT + HEARTBEAT);
        assertThat(write("c")).isEmpty();
    }

    @Test
    void followersWhoseLoadBeganAtDifferentTimesShareATimer() {
        Pace one = new Pace(CONFIG.build());
        Pace other = new Pace(CONFIG.build());
        for (int i = 0; i < Pace.BURST; i++) {
            assertThat(one.takeTurn(T + 1)).isTrue();
            assertThat(other.takeTurn(T + 4)).isTrue();
        }

        assertThat(one.turnNanos()).isEqualTo(other.turnNanos()).isEqualTo(T + INTERVAL);
    }

    @Test
    void aTurnHasOnlyTheNewestRoundAndAlsoTheEntries() {
        assertThat(write("a")).isEmpty();
        assertThat(toSpare(replica.read(1L))).isEmpty();
        answer(NEEDED, end(), 1);

        assertThat(toSpare(replica.at(TURN).read(2L)))
                .extracting(AppendRequest::readSequence, append -> append.entries().size())
                .containsExactly(tuple(2L, 0), tuple(2L, 1));
    }

    @Test
    void aStalledVoterDelaysWritesByOneTurnOnly() {
        assertThat(toSpare(replica.propose(1, "a"))).isEmpty();
        assertThat(toSpare(replica.timeReached(TURN))).hasSize(1);
        assertThat(toSpare(replica.propose(2, "b"))).isEmpty();

        assertThat(toSpare(answer(SPARE, end() - 1, 0))).hasSize(1);
        replica.response(NEEDED, new Message.AppendResponse(4, N1, 2, 0, TURN, new Message.AppendResult.Matched(end())));
        assertThat(toSpare(replica.propose(3, "c"))).as("after a response of an earlier epoch").hasSize(1);

        answer(NEEDED, end(), 0);
        assertThat(write("d")).isEmpty();
    }

    @Test
    void aStalledVoterDelaysReadsByOneTurnOnly() {
        assertThat(toSpare(replica.read(1L))).isEmpty();
        assertThat(toSpare(replica.timeReached(TURN))).extracting(AppendRequest::readSequence).containsExactly(1L);
        answer(SPARE, end(), 1);
        // The other lane may answer an older request later.
        answer(SPARE, 0, 0);

        assertThat(toSpare(replica.read(2L))).hasSize(1);

        answer(NEEDED, end(), 2);
        assertThat(toSpare(replica.read(3L))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"1000, 100000", "100000, 1000"})
    void halfOfAnAppendOrOfTheCachedBytesIsSentAtOnce(int appendBytes, int tailBytes) {
        replica = leader(CONFIG.append(appendBytes).tail(tailBytes));
        useUpTheBurst();

        assertThat(write("a".repeat(300))).isEmpty();
        assertThat(write("b".repeat(300))).singleElement().satisfies(append -> assertThat(append.entries()).hasSize(2));
    }

    @Test
    void smallEntriesAreSentBeforeTheyLeaveMemory() {
        for (int i = 0; i < LogTail.MAX_APPLIED_ENTRIES / 2; i++) {
            assertThat(write("a")).isEmpty();
        }
        assertThat(write("b")).hasSize(1);
    }

    @Test
    void aFollowerWithReadersDoesNotWait() {
        assertThat(write("a")).isEmpty();

        assertThat(toSpare(replica.request(SPARE, new Message.ReadIndexRequest(CLUSTER, N1, 5, 1)))).flatMap(AppendRequest::entries).hasSize(1);
        assertThat(write("b")).hasSize(1);

        replica.at(replica.now() + T / 2);
        answer(NEEDED, end(), 1);
        replica.at(replica.now() + T / 2);
        useUpTheBurst();
        assertThat(write("c")).isEmpty();
    }

    @Test
    void waitingEntriesAreSentBeforeTheyAreCompacted() {
        assertThat(write("a")).isEmpty();

        assertThat(toSpare(replica.compact(end(), end()))).flatMap(AppendRequest::entries).hasSize(1);
        assertThat(replica.timeReached(TURN)).noneMatch(Effect.SendSnapshot.class::isInstance);
    }

    @Test
    void aTransferDoesNotWaitForATurn() {
        assertThat(write("a")).isEmpty();

        assertThat(toSpare(replica.handOver(1, SPARE, T))).hasSize(1);
    }

    @Test
    void aChangeOfMembersChoosesAgain() {
        assertThat(write("a")).isEmpty();

        assertThat(toSpare(replica.change(1, new MemberChange.Remove(NEEDED)))).flatMap(AppendRequest::entries).hasSize(2);
        for (int i = 0; i <= Pace.BURST; i++) {
            assertThat(toSpare(replica.propose(2, "b"))).hasSize(1);
        }
    }

    @Test
    void theVotersAfterTheLeaderAreNeeded() {
        replica = RoleFixtures.leader(voters(3).voters(SPARE, N1, NEEDED).observers(N4, N5).configured(CONFIG));
        LeaderState leader = ((Role.Leader) replica.role()).replication().leaderState();
        assertThat(leader.peers()).filteredOn(peer -> peer.pace() == null).extracting(Progress::key).containsExactly(N3);

        leader.configure(configurationOf(List.of(N2, N3, N4, N1, N5)), end());

        assertThat(leader.peers()).filteredOn(peer -> peer.pace() == null).extracting(Progress::key).containsExactly(N2, N5);
    }

    @Test
    void aFormerLeaderSendsNothingThatWaited() {
        assertThat(write("a")).isEmpty();

        assertThat(toSpare(replica.resign())).isEmpty();
        assertThat(toSpare(replica.timeReached(TURN))).isEmpty();
    }

    @Test
    void withoutACommitDelayNothingWaits() {
        replica = leader(CONFIG.commitDelay(0));
        useUpTheBurst();

        assertThat(write("a")).hasSize(1);
    }

    private static CoreFixture leader(Configs config) {
        return RoleFixtures.leader(voters(3).voters(SPARE, N1, NEEDED).configured(config));
    }

    /** Commits a command with the needed voter, and returns what the spare follower was sent. */
    private List<AppendRequest> write(String command) {
        List<Effect> effects = new ArrayList<>(replica.propose(1, command));
        assertThat(sentTo(NEEDED, AppendRequest.class, effects)).hasSize(1);
        effects.addAll(replica.persisted());
        effects.addAll(answer(NEEDED, end(), 0));
        return toSpare(effects);
    }

    private List<Effect> answer(ReplicaKey from, long match, long round) {
        return replica.response(from, follows(from.equals(SPARE) ? 1 : 2, round, replica.now(), new Message.AppendResult.Matched(match)));
    }

    private long end() {
        return replica.end().index();
    }

    private static List<AppendRequest> toSpare(List<Effect> effects) {
        return sentTo(SPARE, AppendRequest.class, effects);
    }
}
