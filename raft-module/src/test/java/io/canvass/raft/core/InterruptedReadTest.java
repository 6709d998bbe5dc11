package io.canvass.raft.core;

import java.util.List;

import org.junit.jupiter.api.Test;

import static io.canvass.raft.core.CoreFixture.HEARTBEAT;
import static io.canvass.raft.core.CoreFixture.N2;
import static io.canvass.raft.core.CoreFixture.N3;
import static io.canvass.raft.core.CoreFixture.at;
import static io.canvass.raft.core.CoreFixture.command;
import static io.canvass.raft.core.CoreFixture.voters;
import static io.canvass.raft.core.Messages.append;
import static io.canvass.raft.core.Messages.follows;
import static org.assertj.core.api.Assertions.assertThat;

/** Log reads for a peer that fail or are interrupted. */
class InterruptedReadTest {
    private static final long ELECTED = RoleFixtures.FIRST_TIMEOUT;
    private static final int ALL = 1 << 20;

    /** The leader of epoch 5, reading entries 2 and 3 from disk for n2, in session 3. */
    private static CoreFixture reading() {
        CoreFixture replica = RoleFixtures.leader(voters(3));
        replica.response(N2, follows(1, 0, ELECTED, new Message.AppendResult.Mismatched(at(1, 0))));
        assertThat(replica.response(N2, follows(3, ELECTED, 1)))
                .containsExactly(new Effect.ReadLog(N2, 3, 2, 3, ALL));
        return replica;
    }

    @Test
    void readingResumesAfterTheStreamBreaksDuringARead() {
        CoreFixture replica = reading();
        replica.step(new Input.PeerLost(ELECTED, N2, Lane.DATA));
        replica.step(new Input.LogRead(ELECTED, N2, 3, List.of()));
        replica.timeReached(ELECTED + HEARTBEAT);

        assertThat(replica.response(N2, follows(4, ELECTED + HEARTBEAT, 1)))
                .containsExactly(new Effect.ReadLog(N2, 4, 2, 3, ALL));
    }

    @Test
    void emptyReadIsRetriedAtTheNextHeartbeat() {
        CoreFixture replica = reading();
        assertThat(replica.step(new Input.LogRead(ELECTED, N2, 3, List.of()))).isEmpty();

        assertThat(replica.timeReached(ELECTED + HEARTBEAT)).contains(new Effect.ReadLog(N2, 3, 2, 3, ALL));
    }

    @Test
    void aReadThatFailsAfterLeadershipEndedIsNotAStorageFailure() {
        CoreFixture replica = reading();
        replica.request(N3, append(6, at(1, 0), 1, command(2, 6)));
        assertThat(replica.end()).isEqualTo(at(2, 6));

        assertThat(replica.step(failed(3))).isEmpty();

        assertThat(replica.role().name()).isEqualTo(RoleName.FOLLOWER);
        assertThat(replica.request(N3, append(6, at(2, 6), 1))).as("the replica keeps running").isNotEmpty();
    }

    @Test
    void aReadThatFailsInAnEarlierSessionIsNotAStorageFailure() {
        CoreFixture replica = reading();
        replica.step(new Input.PeerLost(ELECTED, N2, Lane.DATA));

        assertThat(replica.step(failed(3))).isEmpty();
        assertThat(replica.role().name()).isEqualTo(RoleName.LEADER);
    }

    /** A leader never truncates its log, so a missing entry means data loss. */
    @Test
    void aReadThatFailsWhileItsLeaderWaitsForItStopsTheReplica() {
        assertThat(reading().step(failed(3))).last().isEqualTo(new Effect.Halt("no entry 2"));
    }

    private static Input failed(long session) {
        return new Input.LogReadFailed(ELECTED, N2, session, "no entry 2");
    }
}
