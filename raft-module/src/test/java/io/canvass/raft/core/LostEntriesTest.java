package io.canvass.raft.core;

import java.util.List;

import org.junit.jupiter.api.Test;

import static io.canvass.raft.core.CoreFixture.HEARTBEAT;
import static io.canvass.raft.core.CoreFixture.N2;
import static io.canvass.raft.core.CoreFixture.N3;
import static io.canvass.raft.core.CoreFixture.at;
import static io.canvass.raft.core.CoreFixture.voters;
import static io.canvass.raft.core.Effects.sentTo;
import static io.canvass.raft.core.Messages.follows;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * A peer no longer has entries that it acknowledged. Either its disk lost them, or the response comes from a process
 * that runs on a copy of its data directory.
 */
class LostEntriesTest {
    private static final long ELECTED = RoleFixtures.FIRST_TIMEOUT;
    private static final long LATER = ELECTED + HEARTBEAT;

    /** The leader of epoch 5 with entries up to 6. n2 has acknowledged all of them, and n3 has acknowledged none. */
    private static CoreFixture leader() {
        CoreFixture replica = RoleFixtures.leader(voters(3));
        replica.propose(1, "x");
        replica.propose(2, "y");
        replica.response(N2, follows(1, ELECTED, 6));
        assertThat(matchOf(replica, 0)).isEqualTo(6);
        return replica;
    }

    private static long matchOf(CoreFixture replica, int peer) {
        return replica.core.status().peers().get(peer).matchIndex();
    }

    private static Message.AppendResponse mismatched(long session, long sentAt, LogPosition hint) {
        return follows(session, 0, sentAt, new Message.AppendResult.Mismatched(hint));
    }

    @Test
    void lostEntriesStopCountingAndAreReported() {
        CoreFixture replica = leader();

        List<Effect> effects = replica.at(LATER).response(N2, mismatched(1, LATER, at(4, 5)));

        assertThat(effects)
                .contains(new Effect.Refused(N2, "acknowledged the log up to entry 6 but now has no matching"
                        + " entry after 4: its disk lost entries, or two processes use copies of one data directory"));
        assertThat(matchOf(replica, 0)).isEqualTo(-1);
        replica.persisted();
        assertThat(replica.commitIndex()).as("only the leader has entries 5 and 6").isEqualTo(4);
    }

    @Test
    void lostEntriesAreResentAndThenCountAgain() {
        CoreFixture replica = leader();
        replica.persisted();
        assertThat(replica.commitIndex()).isEqualTo(6);
        replica.propose(3, "z");
        replica.persisted();

        List<Effect> effects = replica.at(LATER).response(N2, mismatched(1, LATER, at(4, 5)));

        Message.AppendRequest again = sentTo(N2, Message.AppendRequest.class, effects).getFirst();
        assertThat(again.prev()).isEqualTo(at(4, 5));
        assertThat(again.entries()).extracting(Entry::index).containsExactly(5L, 6L, 7L);
        replica.response(N2, follows(again.session(), LATER, 7));
        assertThat(replica.commitIndex()).isEqualTo(7);
    }

    @Test
    void responseFromAnEarlierSessionDoesNotRestoreTheMatchIndex() {
        CoreFixture replica = leader();
        replica.at(LATER).response(N2, mismatched(1, LATER, at(4, 5)));

        replica.response(N2, follows(1, ELECTED, 6));

        assertThat(matchOf(replica, 0)).isEqualTo(-1);
    }

    /** The peer sent the mismatch before it had the entries, and a later response overtook it. */
    @Test
    void aLateMismatchIsNotALoss() {
        CoreFixture replica = leader();

        List<Effect> effects = replica.at(LATER).response(N2, mismatched(1, ELECTED, at(4, 5)));

        assertThat(effects).noneMatch(effect -> effect instanceof Effect.Refused);
        assertThat(matchOf(replica, 0)).isEqualTo(6);
    }

    @Test
    void peerThatLacksUnacknowledgedEntriesIsOnlyBehind() {
        CoreFixture replica = leader();

        List<Effect> effects = replica.at(LATER).response(N3, mismatched(2, LATER, at(2, 1)));

        assertThat(effects).noneMatch(effect -> effect instanceof Effect.Refused);
    }
}
