package io.canvass.raft.core;

import java.util.List;

import org.junit.jupiter.api.Test;

import static io.canvass.raft.core.CoreFixture.DRAW;
import static io.canvass.raft.core.CoreFixture.N1;
import static io.canvass.raft.core.CoreFixture.N2;
import static io.canvass.raft.core.CoreFixture.N3;
import static io.canvass.raft.core.CoreFixture.NONE;
import static io.canvass.raft.core.CoreFixture.hard;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/** {@link ReplicaState} validates every change of role, epoch and vote before making it. */
class GuardedTransitionsTest {
    private static final StoredState STORED = new StoredState(
            1,
            hard(5, NONE, NONE),
            List.of(new StoredState.EpochStart(0, 1)),
            1,
            List.of(CoreFixture.configuration(1, 0, N1, N2, N3)),
            0);

    private static final RaftConfig CONFIG = CoreFixture.Configs.of().build();

    private final ReplicaState state = new ReplicaState(CONFIG, STORED, new ScriptedRandom(DRAW), 0);

    @Test
    void onlyACandidateCanBecomeLeader() {
        Role before = state.role();
        assertThatIllegalStateException()
                .isThrownBy(() ->
                        state.become(new Role.Leader(new Replication(state)), RoundSummary.Ending.WON))
                .withMessage("Illegal role transition from UNATTACHED in epoch 5 to LEADER in epoch 5");
        assertThat(state.role()).isEqualTo(before);
    }

    @Test
    void promotionWithoutAValidCauseThrows() {
        Elections elections = new Elections(state);
        assertThatIllegalStateException()
                .isThrownBy(() -> elections.campaign(RoleTransitions.Promotion.ROUND_WON, RoundSummary.Ending.WON))
                .withMessage("ROUND_WON is not a valid reason for a replica in role UNATTACHED to become Candidate");
        assertThatIllegalStateException()
                .isThrownBy(() -> elections.campaign(RoleTransitions.Promotion.SOLE_VOTER, RoundSummary.Ending.WON));
        assertThat(state.hardState()).isEqualTo(hard(5, NONE, NONE));
    }

    @Test
    void aVoteIsGivenOnceAndAnEpochNeverDecreases() {
        state.grantVoteTo(N2);
        assertThatIllegalStateException()
                .isThrownBy(() -> state.grantVoteTo(N3))
                .withMessage("Cannot change the vote in epoch 5: this replica already voted for " + N2);
        assertThatIllegalStateException()
                .isThrownBy(() -> state.adopt(4))
                .withMessage("The epoch cannot decrease from 5 to 4");
        assertThat(state.hardState()).isEqualTo(hard(5, N2, NONE));
    }

    @Test
    void updatingRoleDataCannotChangeTheRole() {
        Role before = state.role();
        assertThatIllegalStateException()
                .isThrownBy(() -> state.update(new Role.Follower(N2, true, new ElectionTimer.Never())))
                .withMessage("Updating a role's data must not change the role from UNATTACHED to FOLLOWER");
        assertThat(state.role()).isEqualTo(before);
    }
}
