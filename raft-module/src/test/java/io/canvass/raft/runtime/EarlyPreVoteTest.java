package io.canvass.raft.runtime;

import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

import io.canvass.raft.core.ElectionTimer;
import io.canvass.raft.core.Lane;
import io.canvass.raft.core.LogPosition;
import io.canvass.raft.core.Message;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.core.Role;
import io.canvass.raft.core.RoundId;
import io.canvass.raft.transport.Transport;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class EarlyPreVoteTest {
    private static final long TIMEOUT = 1000;
    private static final long WAIT = 50;
    private static final ReplicaKey LEADER = new ReplicaKey("n1", new UUID(1, 1));
    private static final ReplicaKey ASKER = new ReplicaKey("n2", new UUID(1, 2));
    private static final Role PROTECTING = new Role.Follower(LEADER, true, new ElectionTimer.Never());
    private static final Role WITH_EVIDENCE = new Role.Follower(LEADER, false, new ElectionTimer.Never());

    private final List<Transport.Inbound> passed = new ArrayList<>();
    private final List<Transport.Inbound> released = new ArrayList<>();
    private final EarlyPreVote early = new EarlyPreVote(TIMEOUT, passed::add);
    private final Request preVote = new Request(ASKER, true);

    private void holdRequest() {
        early.streamLost(LEADER, PROTECTING, 0);
        early.received(preVote, PROTECTING, 1);
        early.review(PROTECTING, 2);
        assertThat(passed).isEmpty();
    }

    @Test
    void aRequestWaitsForTheEvidence() {
        holdRequest();
        early.review(WITH_EVIDENCE, 3);
        assertThat(passed).containsExactly(preVote);
        assertThat(early.deadlineNanos()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void theWaitIsBoundedEvenIfTheStreamKeepsBreaking() {
        holdRequest();
        early.streamLost(LEADER, PROTECTING, WAIT - 1);
        assertThat(early.deadlineNanos()).isEqualTo(WAIT);
        early.review(PROTECTING, WAIT);
        assertThat(passed).containsExactly(preVote);
    }

    @Test
    void nothingOfTheSamePeerOvertakesTheRequest() {
        holdRequest();
        Request fromLeader = new Request(LEADER, false);
        Request later = new Request(ASKER, false);
        early.received(fromLeader, PROTECTING, 3);
        early.received(later, PROTECTING, 4);
        assertThat(passed).containsExactly(fromLeader, preVote, later);
    }

    @Test
    void theLossOfThePeersStreamDoesNotOvertakeItsRequest() {
        holdRequest();
        early.streamLost(ASKER, PROTECTING, 3);
        assertThat(passed).containsExactly(preVote);
    }

    @Test
    void aRequestDoesNotWaitUnlessAStreamToTheLeaderHasJustBroken() {
        early.received(preVote, PROTECTING, 0);
        early.streamLost(ASKER, PROTECTING, 1);
        early.received(preVote, PROTECTING, 2);
        early.streamLost(LEADER, PROTECTING, 3);
        early.received(preVote, PROTECTING, 3 + WAIT);
        assertThat(passed).hasSize(3);
    }

    @Test
    void aStoppedReplicaReleasesTheRequest() {
        holdRequest();
        early.discard();
        early.review(WITH_EVIDENCE, 3);
        assertThat(released).containsExactly(preVote);
        assertThat(passed).isEmpty();
    }

    private final class Request implements Transport.Inbound {
        private final ReplicaKey from;
        private final boolean isPreVote;

        Request(ReplicaKey from, boolean isPreVote) {
            this.from = from;
            this.isPreVote = isPreVote;
        }

        @Override
        public ReplicaKey from() {
            return from;
        }

        @Override
        public Lane lane() {
            return Lane.CONTROL;
        }

        @Override
        public long correlation() {
            return 1;
        }

        @Override
        public Message message() {
            return new Message.VoteRequest(new UUID(7, 7), ReplicaKey.ofNode("n3"), 1, LogPosition.ZERO, isPreVote, new RoundId(1, 1), false);
        }

        @Override
        public void release() {
            released.add(this);
        }
    }
}
