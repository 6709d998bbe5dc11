package io.canvass.raft.core;

import java.util.List;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static io.canvass.raft.core.CoreFixture.HEARTBEAT;
import static io.canvass.raft.core.CoreFixture.N2;
import static io.canvass.raft.core.CoreFixture.T;
import static io.canvass.raft.core.CoreFixture.voters;
import static io.canvass.raft.core.Effects.sentTo;
import static io.canvass.raft.core.Messages.follows;
import static org.assertj.core.api.Assertions.assertThat;

/** A leader of three voters holds its entries back. Only n2 answers. */
class ThrottleTest {
    private final CoreFixture replica = RoleFixtures.leader(voters(3));

    @BeforeEach
    void commitTheFirstEntry() {
        replica.response(N2, follows(1, replica.now(), 4));
    }

    @Test
    void heartbeatsGoOnAndTheEntriesFollowWhenTheLimitEnds() {
        throttle(0);
        assertThat(entriesIn(replica.propose(1, "x"))).isZero();
        List<Effect> beat = replica.timeReached(replica.now() + HEARTBEAT);

        assertThat(sentTo(N2, Message.AppendRequest.class, beat)).isNotEmpty();
        assertThat(entriesIn(beat)).isZero();
        assertThat(entriesIn(throttle(InFlight.NO_LIMIT))).isOne();
    }

    @Test
    void writesCountAsHeldOnlyWhenNothingInFlightCanCommit() {
        replica.propose(1, "x");
        replica.persisted();
        throttle(0);
        replica.propose(2, "x");
        assertThat(replica.core.inFlight().bytes().get("n2")).isPositive();
        assertThat(replica.core.inFlight().holdsWrites()).isFalse();

        replica.response(N2, follows(1, replica.now(), 5));

        assertThat(replica.core.inFlight().bytes().get("n2")).isZero();
        assertThat(replica.core.inFlight().holdsWrites()).isTrue();
    }

    @Test
    void aTransferGetsItsEntriesRegardless() {
        throttle(0);
        replica.propose(1, "x");

        assertThat(entriesIn(replica.handOver(2, N2, T))).isOne();
        throttle(0);
        assertThat(replica.core.inFlight().limitBytes()).isEqualTo(InFlight.NO_LIMIT);
    }

    @Test
    void theHeldEntriesLeaveInSmallAppends() {
        throttle(0);
        for (int request = 1; request <= 4; request++) {
            replica.propose(request, "x".repeat(CoreFixture.Configs.of().appendBytes() / 6));
        }

        assertThat(sentTo(N2, Message.AppendRequest.class, throttle(InFlight.NO_LIMIT)))
                .isNotEmpty()
                .allMatch(append -> append.entries().size() == 1);
    }

    private List<Effect> throttle(long limitBytes) {
        return replica.step(new Input.Throttle(replica.now(), limitBytes));
    }

    private static int entriesIn(List<Effect> effects) {
        return sentTo(N2, Message.AppendRequest.class, effects).stream().mapToInt(one -> one.entries().size()).sum();
    }
}
