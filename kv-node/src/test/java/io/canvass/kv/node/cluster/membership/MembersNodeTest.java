package io.canvass.kv.node.cluster.membership;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import io.canvass.kv.node.config.ClusterPlan;
import io.canvass.kv.node.replication.FakeRaft;
import io.canvass.kv.node.replication.NodeGate;
import io.canvass.kv.node.replication.Statuses;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.Configuration.Member;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.runtime.RaftStatus;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static io.canvass.kv.node.replication.Statuses.replica;
import static org.assertj.core.api.Assertions.assertThat;

/** kv-1 is an initial voter. */
class MembersNodeTest {
    private static final Configuration WITHOUT = Configuration.ofVoters(List.of(FakeMembers.described(replica(0))));

    @TempDir
    private Path folder;

    private final NodeGate gate = new NodeGate();
    private final MembershipStatus membership = new MembershipStatus();
    private final List<MembersNode> open = new ArrayList<>();

    @AfterEach
    void close() {
        open.forEach(MembersNode::close);
    }

    @Test
    void aNodeIsFormingUntilItStarts() {
        MembershipStatus early = new MembershipStatus();
        assertThat(early.state()).isEqualTo(new MemberState.Forming(Map.of()));
    }

    @Test
    void aMemberIsOne() {
        node(Statuses.follower().get(), folder).tick();
        assertThat(membership.state()).isEqualTo(new MemberState.Member());
        assertThat(membership.removed()).isEmpty();
        assertThat(gate.isRemoved()).isFalse();
    }

    @Test
    void aNonMemberIsJoiningAndReportsTheLastResponse() {
        node(Statuses.follower().configuration(WITHOUT, 4, true).get(), folder).tick();
        assertThat(membership.state()).isInstanceOfSatisfying(
                MemberState.Joining.class, joining -> assertThat(joining.answer()).isEqualTo("this node is receiving the log"));
        assertThat(membership.removed()).isEmpty();
    }

    @Test
    void removalIsPermanentAndStoredOnDisk() {
        node(removed(Statuses.follower().configuration(WITHOUT, 42, true).get()), folder).tick();
        assertThat(membership.removed()).hasValueSatisfying(removal -> assertThat(removal.index()).isEqualTo(42));
        assertThat(membership.state()).isInstanceOf(MemberState.Removed.class);
        assertThat(gate.isRemoved()).isTrue();
        assertThat(folder.resolve("REMOVED")).content().contains("epoch=7", "index=42");
    }

    @Test
    void aMarkerThatCannotBeWrittenIsTriedAgain() throws Exception {
        Path missing = folder.resolve("volume");
        MembersNode node = node(removed(Statuses.follower().configuration(WITHOUT, 42, true).get()), missing);
        node.tick();
        assertThat(gate.isRemoved()).isTrue();
        Files.createDirectory(missing);
        node.tick();
        assertThat(missing.resolve("REMOVED")).exists();
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void aNodeOutsideItsClusterLogsTheReasonAtEachStart(CapturedOutput output) throws Exception {
        String why = "This node formed a second cluster";
        FakeMembers.notes(folder.resolve("MEMBERSHIP")).outside(why);
        node(Statuses.follower().get(), folder);
        assertThat(membership.state()).isEqualTo(new MemberState.Outside(why));
        assertThat(gate.isRemoved()).isTrue();
        assertThat(output).contains(why);
    }

    private MembersNode node(RaftStatus status, Path data) {
        MembersNode node = FakeMembers.node(new FakeRaft(status), plan(), gate, membership, data.resolve("REMOVED"));
        open.add(node);
        return node;
    }

    private static RaftStatus removed(RaftStatus status) {
        return new RaftStatus(
                status.clusterId(), status.self(), false, status.role(), status.epoch(), status.hasVoted(), status.leader(),
                status.leaderContactAgeMillis(), status.preVote(), status.log(), status.quorum(), status.peers(), status.caughtUp(),
                status.loopAgeMillis(), status.stalledWriteMillis(), status.halted(), status.refusedMessages(),
                status.configuration(), status.configurationIndex(), status.configurationCommitted(), status.configurations(), true, false);
    }

    private static ClusterPlan plan() {
        return new ClusterPlan(
                "kv-1", new UUID(1, 1), false, Configuration.ofVoters(List.of(new Member(ReplicaKey.ofNode("kv-1"), "kv-1:9080"))),
                Map.of(), "127.0.0.1", 9080, "kv-1:9080");
    }
}
