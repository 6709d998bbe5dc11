package io.canvass.raft.core;

import org.junit.jupiter.api.Test;

import static io.canvass.raft.core.CoreFixture.N2;
import static io.canvass.raft.core.CoreFixture.N3;
import static io.canvass.raft.core.CoreFixture.NONE;
import static io.canvass.raft.core.CoreFixture.T;
import static io.canvass.raft.core.CoreFixture.at;
import static io.canvass.raft.core.CoreFixture.command;
import static io.canvass.raft.core.CoreFixture.hard;
import static io.canvass.raft.core.CoreFixture.voters;
import static io.canvass.raft.core.Effects.became;
import static io.canvass.raft.core.Effects.persist;
import static io.canvass.raft.core.Effects.reply;
import static io.canvass.raft.core.Messages.append;
import static io.canvass.raft.core.Messages.heartbeat;
import static io.canvass.raft.core.Messages.matched;
import static org.assertj.core.api.Assertions.assertThat;

/** While its disk is busy, a follower still sends the responses that do not depend on pending writes. */
class SlowDisksTest {
    private static final LogPosition END = at(3, 2);

    /** A follower of n2 in epoch 5 that is syncing entry 4 with token 2. */
    private static CoreFixture syncing() {
        CoreFixture replica = RoleFixtures.followerThatHeard(voters(3));
        replica.request(N2, append(5, END, 0, command(4, 5)));
        return replica;
    }

    @Test
    void aHeartbeatIsAnsweredWhileEntriesAreSynced() {
        assertThat(syncing().request(N2, append(5, END, 0))).containsExactly(reply(N2, matched(5, N2, 3), 0));
    }

    @Test
    void anAnswerThatClaimsAnEntryWaitsUntilItIsDurable() {
        CoreFixture replica = syncing();

        assertThat(replica.request(N2, append(5, at(4, 5), 0))).containsExactly(reply(N2, matched(5, N2, 4), 2));
        replica.persisted();
        assertThat(replica.request(N2, append(5, at(4, 5), 0))).containsExactly(reply(N2, matched(5, N2, 4), 0));
    }

    @Test
    void anEntryThatIsReplacedIsNotDurableUntilItsReplacementIs() {
        CoreFixture replica = RoleFixtures.followerThatHeard(voters(3));
        replica.at(2 * T).request(N3, append(6, at(2, 1), 0, command(3, 6)));

        assertThat(replica.request(N3, append(6, at(2, 1), 0))).containsExactly(reply(N3, matched(6, N3, 2), 2));
        assertThat(replica.request(N3, append(6, at(3, 6), 0))).containsExactly(reply(N3, matched(6, N3, 3), 2));
    }

    /** A replica that forgot the epoch in a crash could vote in an older epoch. */
    @Test
    void noResponseIsSentBeforeItsEpochIsDurable() {
        CoreFixture replica = syncing();

        assertThat(replica.request(N3, heartbeat(6)))
                .containsExactly(
                        persist(3, hard(6, NONE, N3)), became(RoleName.FOLLOWER, 6, N3), reply(N3, matched(6, N3, 0), 3));
        assertThat(replica.request(N3, heartbeat(6))).containsExactly(reply(N3, matched(6, N3, 0), 3));
    }

    /** If responses waited, a new leader could lose its quorum while its followers write the leader's ID to disk. */
    @Test
    void responsesDoNotWaitForTheLeadersIdentityToBeDurable() {
        CoreFixture voter = RoleFixtures.votedForN2(voters(3));

        assertThat(voter.request(N2, heartbeat(5)))
                .containsExactly(
                        persist(2, hard(5, N2, N2)), became(RoleName.FOLLOWER, 5, N2), reply(N2, matched(5, N2, 0), 1));
    }
}
