package io.canvass.kv.node.cluster.membership;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;

import io.canvass.kv.node.replication.Statuses;
import io.canvass.kv.store.AlarmTexts;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.Configuration.Member;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.runtime.RaftStatus;
import org.junit.jupiter.api.Test;

import static io.canvass.kv.node.cluster.membership.FakeMembers.connected;
import static io.canvass.kv.node.cluster.membership.FakeMembers.described;
import static io.canvass.kv.node.cluster.membership.FakeMembers.gone;
import static io.canvass.kv.node.replication.Statuses.replica;
import static org.assertj.core.api.Assertions.assertThat;

/** The cluster of kv-0, kv-1 and kv-2 shares a node with another cluster. */
class ForeignClustersTest {
    private static final UUID OTHER = new UUID(9, 9);
    private static final ReplicaKey NEW_DISK = new ReplicaKey("kv-2", new UUID(8, 8));
    private static final long FORMED_AT = 1000;

    private final FakeMembers told = new FakeMembers();
    private final AtomicLong now = new AtomicLong(1);
    private final List<NodeInfo> heard = new ArrayList<>();
    private final ForeignClusters foreign = new ForeignClusters(
            (address, self) -> {
                heard.add(self);
                return told.ask(address);
            },
            now::get);
    private final RaftStatus lostKv2 = Statuses.leader()
            .configuration(Configuration.ofVoters(List.of(described(replica(0)), described(replica(1)), described(replica(2)))), 5, true)
            .peers(connected(described(replica(0)), replica(0), 5120), gone(described(replica(2)), 5000, NEW_DISK))
            .get();

    @Test
    void aMemberThatReportsAnotherClusterRaisesAnAlarm() {
        told.says(info(NEW_DISK, OTHER, Configuration.ofVoters(List.of(described(NEW_DISK))), true, 0));
        NodeInfo self = info(replica(1), Statuses.CLUSTER, lostKv2.configuration(), true, 0);
        foreign.tick(lostKv2, self);
        assertThat(heard).as("only disconnected members are sent this node's description").containsExactly(self);
        assertThat(AlarmTexts.of(foreign.alarms())).singleElement().asString().startsWith("FOREIGN_CLUSTER: Node " + NEW_DISK).contains(OTHER.toString());
        foreign.tick(lostKv2, self);
        assertThat(heard).as("not more often").hasSize(1);
        now.addAndGet(ForeignClusters.REMEMBERED.toNanos());
        assertThat(foreign.alarms()).isEmpty();
    }

    @Test
    void aJoiningNodeWithANewDiskIsNotForeign() {
        told.says(FakeMembers.joined(NEW_DISK));
        foreign.tick(lostKv2, info(replica(1), Statuses.CLUSTER, lostKv2.configuration(), true, 0));
        assertThat(foreign.alarms()).isEmpty();
    }

    @Test
    void aNodeThatFormedAClusterWhileItsOldOneHasALeaderIsOutside() {
        assertThat(foreign.heard(claim(true, FORMED_AT - 1), lostKv2, Optional.of(FORMED_AT)))
                .hasValueSatisfying(why -> assertThat(why).contains(OTHER.toString(), "kv.cluster.voters to kv-0@kv-0:9080"));
    }

    @Test
    void aNodeYieldsOnlyToAnOlderClusterWithALeaderAndAnotherDirectory() {
        assertThat(foreign.heard(claim(false, 0), lostKv2, Optional.of(FORMED_AT))).isEmpty();
        assertThat(AlarmTexts.of(foreign.alarms())).singleElement().asString().startsWith("FOREIGN_CLUSTER: ");
        assertThat(foreign.heard(claim(true, FORMED_AT), lostKv2, Optional.of(FORMED_AT))).as("younger").isEmpty();
        assertThat(foreign.heard(claim(true, 0), lostKv2, Optional.empty())).as("restored, or joined").isEmpty();
        NodeInfo member = info(replica(0), Statuses.CLUSTER, lostKv2.configuration(), true, 0);
        assertThat(foreign.heard(member, lostKv2, Optional.of(FORMED_AT))).as("a member of this cluster").isEmpty();
    }

    /** The node info of kv-0, whose configuration lists kv-1 with a different directory ID. */
    private static NodeInfo claim(boolean leads, long formattedAtMillis) {
        Member old = described(new ReplicaKey("kv-1", new UUID(7, 7)));
        return info(
                replica(0), OTHER, Configuration.ofVoters(List.of(described(replica(0)), old, described(replica(2)))), leads,
                formattedAtMillis);
    }

    private static NodeInfo info(
            ReplicaKey replica, UUID cluster, Configuration configuration, boolean leads, long formattedAtMillis) {
        return new NodeInfo(
                replica, Optional.of(cluster), false, new NodeInfo.Formed(configuration, 5, true, leads, true),
                FakeMembers.metadata(replica.nodeId()), formattedAtMillis, Optional.empty(), 0);
    }
}
