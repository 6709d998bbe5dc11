package io.canvass.raft.core;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static io.canvass.raft.core.CoreFixture.FULL;
import static io.canvass.raft.core.CoreFixture.N1;
import static io.canvass.raft.core.CoreFixture.N2;
import static io.canvass.raft.core.CoreFixture.N3;
import static io.canvass.raft.core.CoreFixture.N4;
import static io.canvass.raft.core.CoreFixture.NONE;
import static io.canvass.raft.core.CoreFixture.T;
import static io.canvass.raft.core.CoreFixture.at;
import static io.canvass.raft.core.CoreFixture.configuration;
import static io.canvass.raft.core.CoreFixture.voters;
import static io.canvass.raft.core.Messages.append;
import static io.canvass.raft.core.Messages.preVoteGranted;
import static io.canvass.raft.core.Messages.resigning;
import static io.canvass.raft.core.Messages.unsupported;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * A configuration from a leader that has resigned arrives during a pre-vote round. The replica may become a candidate
 * only if the round asked the voters in the latest configuration.
 */
class LateConfigurationTest {
    private CoreFixture replica;

    @BeforeEach
    void aRoundOfThreeVotersIsOpenWhenAFourthIsAdded() {
        replica = RoleFixtures.followerThatHeard(voters(3));
        replica.request(N2, resigning(5, N3, N1));
        replica.timeReached(replica.deadline());
        replica.request(N2, append(5, at(3, 2), 0, configuration(4, 5, N1, N2, N3, N4)));
        assertThat(replica.round().open()).isTrue();
    }

    @Test
    void grantsFromThePreviousVoterSetDoNotPromote() {
        replica.response(N3, replica.asked(N3), preVoteGranted(5, NONE, replica.round().id()));

        assertThat(replica.role().name()).isEqualTo(RoleName.PROSPECTIVE);
        assertThat(replica.round().open()).isFalse();
    }

    @Test
    void unsupportedVersionResponseFromThePreviousVoterSetDoesNotPromote() {
        replica.response(N3, replica.asked(N3), unsupported(5));

        assertThat(replica.role().name()).isEqualTo(RoleName.PROSPECTIVE);
    }

    @Test
    void nextRoundUsesAllFourVoters() {
        replica.timeReached(T + FULL + FULL);

        assertThat(replica.round().voters()).containsExactly(N1, N2, N3, N4);
    }
}
