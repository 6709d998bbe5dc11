package io.canvass.raft.core;

import org.junit.jupiter.api.Test;

import static io.canvass.raft.core.CoreFixture.N3;
import static io.canvass.raft.core.CoreFixture.NONE;
import static io.canvass.raft.core.CoreFixture.voters;
import static io.canvass.raft.core.Messages.preVoteGranted;
import static io.canvass.raft.core.Messages.voteGranted;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * A pre-vote grant from a lower epoch counts. A standard vote from a lower epoch does not count, because a voter adopts
 * the epoch before it votes.
 */
class LowerEpochGrantTest {
    @Test
    void aVoteThatCarriesALowerEpochIsNotCounted() {
        CoreFixture candidate = RoleFixtures.candidate(voters(3));
        Round round = candidate.round();

        candidate.response(N3, candidate.asked(N3), voteGranted(round.epoch() - 1, round.id()));

        assertThat(candidate.role().name()).isEqualTo(RoleName.CANDIDATE);
        assertThat(candidate.round().granted()).isEqualTo(round.granted()).doesNotContain("n3");
    }

    @Test
    void aPreVoteGrantThatCarriesALowerEpochCounts() {
        CoreFixture prospective = RoleFixtures.prospective(voters(5));
        Round round = prospective.round();

        prospective.response(N3, prospective.asked(N3), preVoteGranted(round.epoch() - 1, NONE, round.id()));

        assertThat(prospective.round().granted()).containsExactly("n1", "n3");
    }
}
