package io.canvass.raft.core;

import java.util.List;

import org.junit.jupiter.api.Test;

import static io.canvass.raft.core.CoreFixture.CLUSTER;
import static io.canvass.raft.core.CoreFixture.Configs;
import static io.canvass.raft.core.CoreFixture.N1;
import static io.canvass.raft.core.CoreFixture.N2;
import static io.canvass.raft.core.CoreFixture.N3;
import static io.canvass.raft.core.CoreFixture.N4;
import static io.canvass.raft.core.CoreFixture.NONE;
import static io.canvass.raft.core.CoreFixture.T;
import static io.canvass.raft.core.CoreFixture.member;
import static io.canvass.raft.core.CoreFixture.voters;
import static io.canvass.raft.core.Effects.complete;
import static io.canvass.raft.core.Effects.notLeader;
import static io.canvass.raft.core.Effects.sentTo;
import static io.canvass.raft.core.Messages.follows;
import static io.canvass.raft.core.Messages.promises;
import static org.assertj.core.api.Assertions.assertThat;

/** When a leader announces its synced index, and what its reads then wait for. n1 leads epoch 5 from entry 4. */
class AnnouncementsTest {
    private static final long ELECTED = RoleFixtures.FIRST_TIMEOUT;
    private static final Configs SETTINGS = Configs.of().commitDelay(10);

    private static CoreFixture.Builder cluster() {
        return voters(3).configured(SETTINGS);
    }

    /** n2 and n3 have entry 4, and callers wait on n2. */
    private static CoreFixture established(CoreFixture.Builder cluster) {
        CoreFixture leader = RoleFixtures.leader(cluster);
        leader.response(N2, promises(1, ELECTED, 4));
        leader.response(N3, promises(2, ELECTED, 4));
        asks(leader, N2);
        return leader;
    }

    /** It has announced entry 5 to n2, which may have acknowledged the write. */
    private static CoreFixture announced(CoreFixture.Builder cluster) {
        CoreFixture leader = established(cluster);
        assertThat(announcedTo(N2, written(leader))).containsExactly(5L);
        return leader;
    }

    private static List<Effect> asks(CoreFixture leader, ReplicaKey from) {
        return leader.request(from, new Message.ReadIndexRequest(CLUSTER, N1, 5, 1));
    }

    private static List<Effect> written(CoreFixture leader) {
        leader.propose(1, "a");
        return leader.persisted();
    }

    private static List<Long> announcedTo(ReplicaKey peer, List<Effect> effects) {
        return sentTo(peer, Message.AppendRequest.class, effects).stream()
                .map(Message.AppendRequest::syncedIndex)
                .filter(index -> index > 0)
                .toList();
    }

    private static List<Message.ReadIndexResponse> answers(ReplicaKey peer, List<Effect> effects) {
        return sentTo(peer, Message.ReadIndexResponse.class, effects);
    }

    private static Message.AppendResponse confirmsRound(long session) {
        return follows(session, 1, ELECTED, new Message.AppendResult.Matched(4));
    }

    @Test
    void anEntryIsAnnouncedAfterItsSyncAndOnlyWhereCallersWait() {
        CoreFixture leader = established(cluster());

        assertThat(announcedTo(N2, leader.propose(1, "a"))).isEmpty();
        List<Effect> synced = leader.persisted();

        assertThat(announcedTo(N2, synced)).containsExactly(5L);
        assertThat(synced).hasSize(1);
    }

    @Test
    void anAnnouncementReplacesTheCommitNotice() {
        CoreFixture leader = announced(cluster());

        assertThat(leader.response(N2, follows(1, ELECTED, 5))).containsExactly(new Effect.Apply(5, 5));
        assertThat(sentTo(N2, Message.AppendRequest.class, leader.timeReached(ELECTED + 10))).isEmpty();
    }

    @Test
    void anAppendThatLeavesAnywayCarriesTheAnnouncement() {
        CoreFixture leader = established(cluster());
        leader.propose(1, "a");
        Token first = leader.lastToken();
        leader.propose(2, "b");

        assertThat(leader.persisted(first.sequence(), first.generation())).isEmpty();
        assertThat(announcedTo(N2, leader.propose(3, "c"))).containsExactly(5L);
        assertThat(sentTo(N2, Message.AppendRequest.class, leader.timeReached(ELECTED))).isEmpty();
    }

    @Test
    void announcementsEndAnElectionTimeoutAfterTheLastRequest() {
        CoreFixture leader = established(cluster());
        leader.at(ELECTED + T - 1).response(N3, follows(2, ELECTED + T - 1, 4));

        assertThat(announcedTo(N2, written(leader.at(ELECTED + T)))).isEmpty();
    }

    @Test
    void nothingIsAnnouncedToAnObserver() {
        CoreFixture leader = established(cluster().observers(N4));
        leader.response(N4, follows(3, ELECTED, 4));
        asks(leader, N4);

        List<Effect> synced = written(leader);

        assertThat(announcedTo(N2, synced)).containsExactly(5L);
        assertThat(announcedTo(N4, synced)).isEmpty();
        assertThat(answers(N4, asks(leader, N4))).isEmpty();
    }

    @Test
    void nothingIsAnnouncedAmongFourVoters() {
        CoreFixture leader = established(cluster().observers(N4));
        leader.forceChange(7, new MemberChange.Promote(N4, 100));
        leader.persisted();
        leader.response(N2, follows(1, ELECTED, 5));
        leader.response(N3, follows(2, ELECTED, 5));
        assertThat(leader.commitIndex()).isEqualTo(5);

        assertThat(announcedTo(N2, written(leader))).isEmpty();
    }

    @Test
    void nothingIsAnnouncedWhileAChangeOfMembersIsUncommitted() {
        CoreFixture leader = established(cluster());
        leader.change(7, new MemberChange.Add(member(N4)));

        assertThat(announcedTo(N2, written(leader))).isEmpty();
        assertThat(announcedTo(N2, leader.response(N3, follows(2, ELECTED, 5)))).containsExactly(6L);
    }

    @Test
    void nothingIsAnnouncedBeforeTheFirstCommitOfTheEpoch() {
        CoreFixture leader = RoleFixtures.leader(cluster().applied(3));
        LeaderState state = ((Role.Leader) leader.role()).replication().leaderState();
        assertThat(state.mayAnnounceTo(N2)).isFalse();

        leader.response(N2, follows(1, ELECTED, 4));
        assertThat(state.mayAnnounceTo(N2)).isTrue();
    }

    @Test
    void theOtherFollowersReadIsAnsweredAtOnceWithTheAnnouncedIndex() {
        assertThat(answers(N3, asks(announced(cluster()), N3)))
                .containsExactly(new Message.ReadIndexResponse(5, N1, 1, true, 4, 5));
    }

    @Test
    void anOfferHasTheAnnouncedIndexForAVoterWithTheLeadersEpochAndItsOwnDirectory() {
        ReadOffer offer = announced(cluster()).core.readOffer().orElseThrow();

        assertThat(offer.to(N3, 5)).contains(new ReadIndex(5, 4, 5));
        assertThat(offer.to(N3, 4)).isEmpty();
        assertThat(offer.to(N3, 6)).isEmpty();
        assertThat(List.of(N1, N4, ReplicaKey.ofNode(N3.nodeId()), new ReplicaKey(N3.nodeId(), N4.directoryId())))
                .allMatch(other -> offer.to(other, 5).isEmpty());
    }

    @Test
    void amongFiveVotersAnOfferServesNoFollower() {
        Configuration five = voters(5).start().core.configuration();

        assertThat(new ReadOffer(N1, five, new ReadIndex(5, 4, 4)).to(N2, 5)).isEmpty();
    }

    @Test
    void thereIsNoOfferBeforeTheFirstCommitDuringAChangeOfMembersOrAfterAResignation() {
        assertThat(RoleFixtures.leader(cluster().applied(3)).core.readOffer()).isEmpty();

        CoreFixture changing = established(cluster());
        changing.change(7, new MemberChange.Add(member(N4)));
        assertThat(changing.core.readOffer()).isEmpty();

        CoreFixture resigned = established(cluster());
        resigned.resign();
        assertThat(resigned.core.readOffer()).isEmpty();
    }

    @Test
    void aReadWaitsForTheAnnouncedEntryWhichTheOtherFollowerCanCommit() {
        CoreFixture leader = announced(cluster());
        leader.read(11L);

        assertThat(leader.response(N3, confirmsRound(2))).isEmpty();
        assertThat(leader.response(N3, follows(2, ELECTED, 5))).contains(complete(11, new Effect.Result.ReadAt(5)));
    }

    @Test
    void aReadDoesNotWaitForAnEntryThatWasNotAnnounced() {
        CoreFixture leader = established(cluster());
        leader.propose(1, "a");
        leader.read(11L);

        assertThat(leader.response(N3, confirmsRound(2))).containsExactly(complete(11, new Effect.Result.ReadAt(4)));
    }

    @Test
    void aLeaseReadWaitsForTheAnnouncedEntryButForNoRound() {
        CoreFixture leader = announced(cluster().lease(T / 2));

        assertThat(leader.step(new Input.Read(ELECTED, List.of(11L), true))).isEmpty();
        assertThat(leader.response(N2, follows(1, ELECTED, 5)))
                .contains(complete(11, new Effect.Result.ReadAt(5, true)));
    }

    @Test
    void aReadThatWaitsForAnAnnouncedEntryFailsWhenLeadershipEnds() {
        CoreFixture leader = announced(cluster());
        leader.read(11L);
        leader.response(N3, confirmsRound(2));

        assertThat(leader.resign()).contains(notLeader(11, NONE, 5));
    }

    @Test
    void aTransferWaitsUntilItsTargetHasTheAnnouncedEntry() {
        CoreFixture leader = announced(cluster());

        assertThat(sentTo(N3, Message.TransferRequest.class, leader.handOver(7, N3, T))).isEmpty();
        assertThat(sentTo(N3, Message.TransferRequest.class, leader.response(N3, follows(2, ELECTED, 5)))).hasSize(1);
        assertThat(leader.commitIndex()).isEqualTo(5);
    }
}
