package io.canvass.raft.core;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static io.canvass.raft.core.CoreFixture.N1;
import static io.canvass.raft.core.CoreFixture.N2;
import static io.canvass.raft.core.CoreFixture.N3;
import static io.canvass.raft.core.CoreFixture.N4;
import static io.canvass.raft.core.CoreFixture.voters;
import static io.canvass.raft.core.Messages.follows;
import static io.canvass.raft.core.Messages.heartbeat;
import static org.assertj.core.api.Assertions.assertThat;

/** n1 leads epoch 5. n2 has entry 4, n3 has not answered, and one read waits. */
class PeerAheadTest {
    private static final long ELECTED = RoleFixtures.FIRST_TIMEOUT;

    private final CoreFixture replica = RoleFixtures.leader(voters(3));

    @BeforeEach
    void commitAndRead() {
        answer(N2, 4, 0);
        replica.read(11L);
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "4, 1"})
    void aPeerIsAheadUntilTheOtherConfirmsTheSameEntriesAndReads(long matchOfN3, long readSequence) {
        answer(N3, matchOfN3, 0);
        answer(N2, 4, readSequence);
        // The other lane may answer an older request later.
        answer(N2, 0, 0);
        assertThat(replica.core.isAhead(N2, N3)).isTrue();
        assertThat(replica.core.isAhead(N3, N2)).isFalse();

        answer(N3, 4, readSequence);
        assertThat(replica.core.isAhead(N2, N3)).isFalse();
    }

    @Test
    void aResponseOfAnEarlierEpochDoesNotHideASlowVoter() {
        replica.response(N3, new Message.AppendResponse(4, N1, 2, 1, ELECTED, new Message.AppendResult.Matched(4)));

        assertThat(replica.core.isAhead(N2, N3)).isTrue();
    }

    @Test
    void onlyALeadersPeersAreCompared() {
        assertThat(replica.core.isAhead(N2, N4)).isFalse();
        assertThat(replica.core.isAhead(N4, N3)).isFalse();

        replica.request(N3, heartbeat(6));
        assertThat(replica.core.isAhead(N2, N3)).isFalse();
    }

    private void answer(ReplicaKey from, long match, long readSequence) {
        long session = from.equals(N2) ? 1 : 2;
        replica.response(from, follows(session, readSequence, ELECTED, new Message.AppendResult.Matched(match)));
    }
}
