package io.canvass.raft.runtime;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.Entry;
import io.canvass.raft.core.EntryKind;
import io.canvass.raft.core.HardState;
import io.canvass.raft.core.RaftConfig;
import io.canvass.raft.core.RaftCore;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.core.StoredState;
import io.canvass.raft.transport.Transport;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class StatusBoardTest {
    private static final long SECOND = 1_000_000_000;
    private static final ReplicaKey SELF = new ReplicaKey("n1", new UUID(1, 1));
    private static final ReplicaKey PEER = new ReplicaKey("n2", new UUID(2, 2));

    @Test
    void aPauseCountsAgainstThisReplicaButNotAgainstAnAbsentPeer() {
        StatusBoard board = published();
        board.heard(PEER, 5 * SECOND);
        RaftStatus _ = board.status(5 * SECOND, 5 * SECOND, 0, 0, Map.of());
        var lostAMinuteAgo = Map.of(
                "n2", new Transport.PeerConnection(PEER, "b:1", false, System.nanoTime() - 60 * SECOND, "", Optional.empty()));

        for (long seconds = 1; seconds <= 2; seconds++) {
            RaftStatus status = board.status(70 * SECOND, (5 + seconds) * SECOND, 0, 0, lostAMinuteAgo);

            assertThat(status.peers().getFirst().stableMillis()).isEqualTo(seconds * 1000);
            assertThat(status.peers().getFirst().contactAgeMillis()).isEqualTo(seconds * 1000);
            assertThat(status.loopAgeMillis()).as("what fails the liveness probe").isEqualTo(70_000);
        }
    }

    private static StatusBoard published() {
        RaftConfig config = RaftConfig.of(new UUID(7, 7), SELF, SECOND);
        Configuration members =
                Configuration.ofVoters(List.of(new Configuration.Member(SELF, "a:1"), new Configuration.Member(PEER, "b:1")));
        List<Entry> log = List.of(new Entry(1, 0, EntryKind.CONFIGURATION, 0, members.encode()));
        StoredState stored = new StoredState(1, HardState.INITIAL, List.of(new StoredState.EpochStart(0, 1)), 1, log, 0);
        StatusBoard board = new StatusBoard(config, Host.SYSTEM);
        board.publish(new RaftCore(config, stored, Host.SYSTEM.random(), 0), 0);
        return board;
    }
}
