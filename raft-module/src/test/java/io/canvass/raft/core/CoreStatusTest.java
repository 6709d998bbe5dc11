package io.canvass.raft.core;

import java.util.List;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.canvass.raft.core.CoreFixture.N1;
import static io.canvass.raft.core.CoreFixture.N2;
import static io.canvass.raft.core.CoreFixture.N3;
import static io.canvass.raft.core.CoreFixture.NONE;
import static io.canvass.raft.core.CoreFixture.at;
import static io.canvass.raft.core.CoreFixture.command;
import static io.canvass.raft.core.CoreFixture.configurationOf;
import static io.canvass.raft.core.CoreFixture.leaderChange;
import static io.canvass.raft.core.CoreFixture.voters;
import static io.canvass.raft.core.Messages.append;
import static io.canvass.raft.core.Messages.heartbeat;
import static io.canvass.raft.core.Messages.knows;
import static io.canvass.raft.core.Messages.preVoteGranted;
import static io.canvass.raft.core.Messages.voteGranted;
import static org.assertj.core.api.Assertions.assertThat;

/** The status that health checks and metrics are based on. */
class CoreStatusTest {
    private static final LogPosition END = at(3, 2);

    private static long target(CoreFixture replica) {
        return replica.core.status().catchUpTarget();
    }

    @Test
    void everyPreVoteRoundIsCountedWonOrNot() {
        CoreFixture replica = voters(3).start();
        assertThat(replica.core.status().preVoteRounds()).isZero();
        replica.timeReached(replica.deadline());
        assertThat(replica.core.status().preVoteRounds()).isEqualTo(1);
        replica.timeReached(replica.deadline());
        assertThat(replica.core.status().preVoteRounds()).isEqualTo(2);
        replica.response(N2, replica.asked(N2), preVoteGranted(5, NONE, replica.round().id()));
        assertThat(replica.core.status().preVoteRounds()).as("a standard vote round is not counted").isEqualTo(2);
    }

    @Test
    void statusShowsTheCurrentConfiguration() {
        CoreFixture replica = RoleFixtures.followerThatHeard(voters(3));
        assertThat(replica.core.configuration()).isEqualTo(configurationOf(List.of(N1, N2, N3)));

        replica.request(N2, append(5, END, 0, CoreFixture.configuration(4, 5, N1, N2)));

        assertThat(replica.core.configuration()).isEqualTo(configurationOf(List.of(N1, N2)));
        assertThat(replica.core.status().configuration()).isEqualTo(replica.core.configuration());
        assertThat(replica.core.configurations()).containsExactly(
                configurationOf(List.of(N1, N2, N3)), configurationOf(List.of(N1, N2)));
    }

    // ---- the catch-up index

    @Test
    void catchUpIndexIsUnknownBeforeLeaderContact() {
        assertThat(target(RoleFixtures.unattachedWithHint(voters(3)))).isEqualTo(-1);
        assertThat(target(RoleFixtures.followerThatDidNotHear(voters(3)))).isEqualTo(-1);
    }

    @Test
    void catchUpIndexIsTheLeadersCommitIndexAtFirstContact() {
        CoreFixture replica = RoleFixtures.unattached(voters(3));
        replica.request(N2, append(5, END, 9));
        replica.request(N2, append(5, END, 12));
        replica.request(N3, append(6, END, 15));
        assertThat(target(replica)).isEqualTo(9);
    }

    /**
     * An append limits its commit index to the entries it covers. It carries the leader's full commit index separately.
     */
    @Test
    void catchUpIndexIncludesCommitsBeyondTheMessage() {
        CoreFixture replica = RoleFixtures.unattached(voters(3));
        replica.request(N2, knows(60_000, append(5, END, 3)));
        assertThat(target(replica)).isEqualTo(60_000);
        assertThat(replica.core.status().commitIndex()).isEqualTo(3);
    }

    /** After a crash of all nodes, the new leader's commit index is as old as its state. */
    @ParameterizedTest
    @ValueSource(longs = {0, 1, 3})
    void catchUpIndexReachesTheFirstEntryOfANewLeader(long oldCommit) {
        CoreFixture replica = RoleFixtures.unattached(voters(3));
        replica.request(N2, append(5, END, oldCommit));
        assertThat(target(replica)).isEqualTo(4);

        replica.request(N2, append(5, END, oldCommit, command(4, 4), command(5, 4)));
        assertThat(target(replica)).as("entries of an earlier leader").isEqualTo(6);

        replica.request(N2, append(5, at(5, 4), 7, leaderChange(6, 5), command(7, 5)));
        replica.request(N3, append(6, at(7, 5), 8, leaderChange(8, 6)));
        assertThat(target(replica)).as("later entries and leaders add nothing").isEqualTo(6);
    }

    @Test
    void catchUpIndexIsKeptWhenTheReplicaBecomesLeader() {
        CoreFixture replica = RoleFixtures.unattached(voters(3));
        replica.request(N2, heartbeat(5));
        replica.request(N2, append(5, END, 3, leaderChange(4, 5)));
        replica.persisted();
        assertThat(target(replica)).isEqualTo(4);

        replica.timeReached(replica.deadline());
        replica.response(N2, replica.asked(N2), preVoteGranted(5, NONE, replica.round().id()));
        replica.persisted();
        replica.response(N2, replica.asked(N2), voteGranted(6, replica.round().id()));

        assertThat(replica.role().name()).isEqualTo(RoleName.LEADER);
        assertThat(target(replica)).isEqualTo(4);
    }

    @Test
    void catchUpIndexOfALeaderWithoutEarlierContactIsItsFirstEntry() {
        CoreFixture replica = RoleFixtures.leader(voters(3));
        assertThat(target(replica)).isEqualTo(4);
        replica.propose(1, "x");
        assertThat(target(replica)).isEqualTo(4);
    }

    // ---- peers

    @Test
    void peerLagIsUnknownUntilItAnswersAProbe() {
        CoreFixture replica = RoleFixtures.leader(voters(3));
        replica.at(1300).response(N3, Messages.follows(2, 1200, 4));
        assertThat(replica.core.status().peers())
                .containsExactly(new CoreStatus.Peer(N2, -1, -1), new CoreStatus.Peer(N3, 4, 1300));

        // The response to a heartbeat at index 0.
        replica.response(N2, Messages.follows(1, 1200, 0));
        assertThat(replica.core.status().peers()).contains(new CoreStatus.Peer(N2, -1, 1300));
    }
}
