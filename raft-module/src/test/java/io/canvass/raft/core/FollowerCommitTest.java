package io.canvass.raft.core;

import java.util.List;

import org.junit.jupiter.api.Test;

import static io.canvass.raft.core.CoreFixture.CLUSTER;
import static io.canvass.raft.core.CoreFixture.Configs;
import static io.canvass.raft.core.CoreFixture.N1;
import static io.canvass.raft.core.CoreFixture.N2;
import static io.canvass.raft.core.CoreFixture.N3;
import static io.canvass.raft.core.CoreFixture.T;
import static io.canvass.raft.core.CoreFixture.at;
import static io.canvass.raft.core.CoreFixture.command;
import static io.canvass.raft.core.CoreFixture.configurationOf;
import static io.canvass.raft.core.CoreFixture.voters;
import static io.canvass.raft.core.Effects.complete;
import static io.canvass.raft.core.Effects.notLeader;
import static io.canvass.raft.core.Effects.reply;
import static io.canvass.raft.core.Effects.sentTo;
import static io.canvass.raft.core.Messages.THEIR_CLOCK;
import static io.canvass.raft.core.Messages.THEIR_SESSION;
import static io.canvass.raft.core.Messages.append;
import static io.canvass.raft.core.Messages.heartbeat;
import static io.canvass.raft.core.Messages.lastPart;
import static io.canvass.raft.core.Messages.matched;
import static io.canvass.raft.core.Messages.snapshot;
import static org.assertj.core.api.Assertions.assertThat;

/** What a follower does with announcements. It follows n2 in epoch 5, and its log is 1@0 2@1 3@2. */
class FollowerCommitTest {
    private static CoreFixture follower() {
        return RoleFixtures.followerThatHeard(voters(3).configured(Configs.of().reads(2)));
    }

    /** It has received the entries 4 and 5, and not synced them. */
    private static CoreFixture receiving() {
        CoreFixture replica = follower();
        replica.request(N2, append(5, at(3, 2), 0, command(4, 5), command(5, 5)));
        return replica;
    }

    private static Message.AppendRequest announcement(long epoch, long synced) {
        return new Message.AppendRequest(
                CLUSTER, N1, epoch, THEIR_SESSION, LogPosition.ZERO, List.of(), 0, 0, THEIR_CLOCK, 0, synced);
    }

    /** Its read 11 is confirmed, with the committed index 4 and the announced index 5. */
    private static CoreFixture reading() {
        CoreFixture replica = receiving();
        assertThat(sentTo(N2, Message.ReadIndexRequest.class, replica.read(11L)))
                .containsExactly(new Message.ReadIndexRequest(CLUSTER, N2, 5, 1));
        assertThat(replica.response(N2, 1, new Message.ReadIndexResponse(5, N2, 1, true, 4, 5)))
                .containsExactly(new Effect.Apply(1, 3));
        return replica;
    }

    @Test
    void aFollowerCommitsNoFurtherThanTheLeaderHasSynced() {
        CoreFixture replica = receiving();
        assertThat(replica.persisted()).isEmpty();

        assertThat(replica.request(N2, announcement(5, 4))).contains(new Effect.Apply(1, 4));
        assertThat(replica.commitIndex()).isEqualTo(4);
    }

    @Test
    void aFollowerCommitsNoFurtherThanItHasSynced() {
        CoreFixture replica = receiving();
        replica.request(N2, announcement(5, 5));
        assertThat(replica.commitIndex()).isZero();

        assertThat(replica.persisted()).containsExactly(new Effect.Apply(1, 5));
    }

    @Test
    void anAnnouncementMayOvertakeItsEntriesAndAnEarlierAnnouncement() {
        CoreFixture replica = follower();
        replica.request(N2, announcement(5, 5));
        replica.request(N2, announcement(5, 4));
        replica.request(N2, append(5, at(3, 2), 0, command(4, 5), command(5, 5)));

        assertThat(replica.persisted()).containsExactly(new Effect.Apply(1, 5));
    }

    @Test
    void anEntryOfAnotherEpochIsNotCommitted() {
        CoreFixture replica = follower();

        replica.request(N2, announcement(5, 4));

        assertThat(replica.commitIndex()).isZero();
    }

    /** Figure 8 of the Raft paper: the leader of epoch 6 may have another entry 4, and can still be elected. */
    @Test
    void anAnnouncementEndsWithItsEpoch() {
        CoreFixture replica = follower();
        replica.request(N2, announcement(5, 4));

        replica.request(N2, append(7, at(3, 2), 0, command(4, 5)));
        replica.persisted();

        assertThat(replica.commitIndex()).isZero();
    }

    @Test
    void anAnnouncementOfAFormerLeaderCountsForNoLaterEpoch() {
        CoreFixture replica = follower();
        replica.request(N2, announcement(5, 9));
        replica.request(N3, append(6, at(3, 2), 0, command(4, 6), command(5, 6)));
        replica.persisted();

        replica.request(N2, announcement(5, 9));
        assertThat(replica.commitIndex()).isZero();
        replica.request(N3, announcement(6, 4));
        assertThat(replica.commitIndex()).isEqualTo(4);
    }

    @Test
    void aReadWaitsForTheOwnSyncOfAnAnnouncedIndexAndForNoFurtherMessage() {
        CoreFixture replica = reading();
        assertThat(replica.commitIndex()).isEqualTo(4);

        assertThat(replica.persisted())
                .containsExactly(complete(11, new Effect.Result.ReadAt(5)), new Effect.Apply(4, 5));
    }

    @Test
    void aReadOfAnAnnouncedIndexFailsWhenTheLeaderChanges() {
        assertThat(reading().request(N3, heartbeat(6))).contains(notLeader(11, N3, 6));
    }

    @Test
    void aReadOfAnAnnouncedIndexOutlastsASlowSyncAndCountsTowardsTheLimit() {
        CoreFixture replica = reading();
        replica.at(T + 900).request(N2, heartbeat(5));

        assertThat(replica.timeReached(T + T)).isEmpty();
        assertThat(replica.read(12L, 13L)).contains(complete(13, new Effect.Result.Overloaded()));
        assertThat(replica.persisted()).contains(complete(11, new Effect.Result.ReadAt(5)));
        assertThat(sentTo(N2, Message.ReadIndexRequest.class, replica.read(14L))).hasSize(1);
    }

    @Test
    void aLogThatBeginsAfterTheLeadersCommitIndexIsNoConflict() {
        CoreFixture replica = receiving();
        replica.request(N2, announcement(5, 5));
        replica.persisted();
        replica.compact(5, 5);
        replica.persisted();
        assertThat(replica.core.logBase()).isEqualTo(5);

        assertThat(replica.request(N2, append(5, at(3, 2), 3, command(4, 5), command(5, 5))))
                .containsExactly(reply(N2, matched(5, N2, 5), 0));
        assertThat(sentTo(N2, Message.SnapshotResponse.class, replica.request(N2, lastPart(5, baseAt4()))))
                .containsExactly(snapshot(5, N2, Message.SnapshotResult.INSTALLED));
        assertThat(replica.commitIndex()).isEqualTo(5);
    }

    private static LogBase baseAt4() {
        return new LogBase(at(4, 5), configurationOf(List.of(N1, N2, N3)));
    }
}
