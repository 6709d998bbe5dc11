package io.canvass.kv.node.cluster.membership;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;

import io.canvass.kv.node.replication.Statuses;
import io.canvass.kv.node.replication.Uuids;
import io.canvass.kv.store.AlarmTexts;
import io.canvass.proto.kv.v1.JoinReply;
import io.canvass.proto.kv.v1.JoinReply.Answer;
import io.canvass.proto.kv.v1.JoinRequest;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.Configuration.Member;
import io.canvass.raft.core.MemberChange;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.runtime.RaftStatus;
import org.junit.jupiter.api.Test;

import static io.canvass.kv.node.cluster.membership.FakeMembers.connected;
import static io.canvass.kv.node.cluster.membership.FakeMembers.described;
import static io.canvass.kv.node.cluster.membership.FakeMembers.gone;
import static io.canvass.kv.node.cluster.membership.FakeMembers.joined;
import static io.canvass.kv.node.replication.Statuses.replica;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Tests join requests to a cluster of kv-0, kv-1 and kv-2, whose leader is kv-1. */
class PendingJoinsTest {
    private static final ReplicaKey NEW = replica(3);
    private static final ReplicaKey NEW_DISK = new ReplicaKey("kv-2", new UUID(9, 9));
    private static final Member LOST = described(replica(2));
    private static final Duration REPLACE_AFTER = Duration.ofMinutes(15);

    private final FakeMembers told = new FakeMembers();
    private final AtomicLong now = new AtomicLong(1);
    private final PendingJoins joins = new PendingJoins(told::ask, true, REPLACE_AFTER, now::get);
    private final RaftStatus leader = leader(connected(LOST, replica(2), 5120));

    @Test
    void aNewNodeIsAddedOnceItHasAnsweredAtItsAddress() {
        assertThat(joins.join(request(NEW), leader).getAnswer()).isEqualTo(Answer.ACCEPTED);
        joins.verify();
        assertThat(joins.wanted(leader)).isEmpty();
        assertThat(joins.join(request(NEW), leader).getDetail()).contains("does not answer at kv-3:9080", "Connection refused");
        told.says(joined(NEW));
        joins.verify();
        assertThat(joins.wanted(leader)).containsExactly(new MemberChange.Add(described(NEW)));
        joins.done(new MemberChange.Add(described(NEW)));
        assertThat(joins.wanted(leader)).isEmpty();
    }

    @Test
    void aStaleJoinRequestDoesNotUndoARemoval() {
        told.says("kv-2:9080", joined(replica(2)));
        joins.join(request(replica(2)), leader);
        joins.verify();
        assertThat(joins.wanted(leader)).as("it is a member").isEmpty();
        assertThat(joins.wanted(removed())).as("it was removed").isEmpty();
    }

    @Test
    void anExpiredJoinRequestIsNotAdmitted() {
        told.says(joined(NEW));
        joins.join(request(NEW), leader);
        joins.verify();
        now.addAndGet(PendingJoins.PATIENCE.toNanos() - 1);
        assertThat(joins.wanted(leader)).hasSize(1);
        now.addAndGet(1);
        assertThat(joins.wanted(leader)).isEmpty();
    }

    @Test
    void anAddressWhereAnotherReplicaAnswersIsRejected() {
        told.says(joined(new ReplicaKey("kv-3", new UUID(5, 5))));
        joins.join(request(NEW), leader);
        joins.verify();
        assertThat(joins.wanted(leader)).isEmpty();
        assertThat(joins.join(request(NEW), leader).getDetail()).contains("a different node, kv-3/");
    }

    @Test
    void aConnectedMembersIdCannotBeTaken() {
        told.says(joined(NEW_DISK));
        JoinReply reply = joins.join(request(NEW_DISK), leader);
        joins.verify();
        assertThat(reply.getAnswer()).isEqualTo(Answer.WAITS);
        assertThat(reply.getBesideMember()).isTrue();
        assertThat(reply.getDetail()).contains("two nodes have the same id");
        assertThat(AlarmTexts.of(joins.alarms())).singleElement().asString().startsWith("SAME_NODE_ID: Node kv-2/").contains(LOST.key().toString());
        assertThat(joins.wanted(leader)).isEmpty();
        ReplicaKey asLeader = new ReplicaKey("kv-1", new UUID(9, 9));
        assertThat(joins.join(request(asLeader), leader).getDetail()).contains("is the leader: two nodes have the same id");
        now.addAndGet(JoinAlarms.RENEWED_WITHIN.toNanos());
        assertThat(joins.alarms()).as("it does not ask any more").isEmpty();
    }

    @Test
    void aNodeThatAskedWhileTheMemberWasConnectedNeedsAnOperator() {
        told.says(joined(NEW_DISK));
        RaftStatus restarts = leader(gone(LOST, Duration.ofDays(300).toMillis(), NEW_DISK));
        JoinRequest again = request(NEW_DISK).toBuilder().setRefusedBesideMember(true).build();
        JoinReply reply = joins.join(again, restarts);
        joins.verify();
        assertThat(reply.getAnswer()).isEqualTo(Answer.REFUSED);
        assertThat(reply.getDetail()).contains("two nodes have the same id", "kvctl member remove kv-2");
        assertThat(joins.wanted(restarts)).isEmpty();
        assertThat(AlarmTexts.of(joins.alarms())).singleElement().asString().startsWith("SAME_NODE_ID: ");
        assertThat(joins.join(again, removed()).getAnswer()).as("an operator removed the member").isEqualTo(Answer.ACCEPTED);
    }

    @Test
    void aVoterIsReplacedOnlyAfterTheGracePeriod() {
        told.says(joined(NEW_DISK));
        RaftStatus restarts = leader(gone(LOST, REPLACE_AFTER.toMillis() - 1, NEW_DISK));
        JoinReply reply = joins.join(request(NEW_DISK), restarts);
        assertThat(reply.getAnswer()).isEqualTo(Answer.WAITS);
        assertThat(reply.getDetail())
                .contains("is not connected", "900 s", "kv.cluster.replace-after")
                .contains("kvctl member replace kv-2 --directory-id " + NEW_DISK.directoryId());
        assertThat(AlarmTexts.of(joins.alarms())).singleElement().asString().startsWith("DISK_REPLACED: ");
        RaftStatus lost = leader(gone(LOST, REPLACE_AFTER.toMillis(), replica(2)));
        assertThat(joins.join(request(NEW_DISK), lost).getAnswer()).isEqualTo(Answer.ACCEPTED);
        joins.verify();
        MemberChange replace = new MemberChange.Replace(LOST.key(), described(NEW_DISK));
        assertThat(joins.wanted(lost)).containsExactly(replace);
        assertThat(joins.wanted(restarts)).isEmpty();
        joins.refused(replace, "no majority");
        assertThat(joins.join(request(NEW_DISK), lost).getDetail()).isEqualTo("postponed: no majority");
        joins.done(replace);
        assertThat(AlarmTexts.of(joins.alarms())).singleElement().asString().startsWith("MEMBER_REPLACED: ");
    }

    @Test
    void theFirstDiskOfAMemberThatWasAddedByHandReplacesNone() {
        Member added = new Member(ReplicaKey.ofNode(NEW_DISK.nodeId()), LOST.address());
        RaftStatus status = Statuses.leader()
                .configuration(new Configuration(List.of(described(replica(1))), List.of(added)), 5, true)
                .peers(gone(added, 0, NEW_DISK))
                .get();
        told.says(joined(NEW_DISK));
        assertThat(joins.join(request(NEW_DISK), status).getAnswer()).isEqualTo(Answer.ACCEPTED);
        joins.verify();
        MemberChange replace = new MemberChange.Replace(added.key(), described(NEW_DISK));
        assertThat(joins.wanted(status)).containsExactly(replace);
        joins.done(replace);

        assertThat(joins.alarms()).isEmpty();
    }

    @Test
    void aDirectoryRunningAtTwoAddressesIsReportedAsCopied() {
        JoinRequest copy = request(replica(2)).toBuilder().setAddress("kv-9:9080").build();
        told.says("kv-2:9080", process(1)).says("kv-9:9080", process(2));
        joins.join(copy, leader);
        joins.verify();
        assertThat(joins.wanted(leader)).isEmpty();
        assertThat(joins.join(copy, leader).getDetail()).contains("runs at kv-2:9080 and at kv-9:9080", "was copied");
        assertThat(AlarmTexts.of(joins.alarms())).singleElement().asString().startsWith("DUPLICATE_NODE: ");
        told.says("kv-9:9080", process(1));
        joins.verify();
        assertThat(joins.wanted(leader)).as("one process with two addresses").hasSize(1);
    }

    private static NodeInfo process(long id) {
        NodeInfo info = joined(replica(2));
        return new NodeInfo(
                info.replica(), info.clusterId(), false, info.state(), info.metadata(), 0,
                Optional.of(new UUID(id, id)), 0);
    }

    @Test
    void aMovedMembersNewAddressIsRecorded() {
        JoinRequest moved = request(replica(2)).toBuilder().setAddress("kv-9:9080").build();
        told.says("kv-9:9080", joined(NEW));
        joins.join(moved, leader);
        joins.verify();
        assertThat(joins.wanted(leader)).as("another node has the old address").isEmpty();
        told.says("kv-9:9080", joined(replica(2)));
        joins.verify();
        assertThat(joins.wanted(leader)).containsExactly(new MemberChange.Update(LOST.at("kv-9:9080")));
    }

    @Test
    void aRemovedMemberIsNotAddedAgain() {
        told.says(joined(NEW));
        joins.join(request(NEW), leader);
        joins.verify();
        assertThat(joins.wanted(leader)).hasSize(1);
        Configuration with = Configuration.ofVoters(List.of(described(replica(0)), described(replica(1)), described(NEW)));
        RaftStatus gone = Statuses.leader().configurations(with, removed().configuration()).get();
        assertThat(joins.wanted(gone)).as("asked a moment before it was removed").isEmpty();
        JoinReply reply = joins.join(request(NEW), gone);
        assertThat(reply.getAnswer()).isEqualTo(Answer.REFUSED);
        assertThat(reply.getDetail()).contains("was removed", "an operator must add it");
        assertThat(joins.join(request(NEW_DISK), gone).getAnswer()).as("another replica").isEqualTo(Answer.ACCEPTED);
    }

    /** The leader's log begins at index 1001. */
    @Test
    void aNodeWithEntriesJoinsOnlyIfTheLogRulesOutARemoval() {
        assertThat(joins.join(request(NEW, 1500, 1000), leader).getAnswer()).isEqualTo(Answer.ACCEPTED);
        told.says(joined(NEW));
        joins.verify();
        assertThat(joins.wanted(leader)).containsExactly(new MemberChange.Add(described(NEW)));
        JoinReply old = joins.join(request(NEW, 1500, 999), leader);
        assertThat(old.getAnswer()).isEqualTo(Answer.REFUSED);
        assertThat(old.getDetail()).contains("committed up to 999", "begins at index 1001", "An operator must add it");
        assertThatThrownBy(() -> joins.join(request(NEW, 5, 6), leader)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> joins.join(request(NEW, -1, -1), leader)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void joinRequestsExpireAndAreLimited() {
        for (int i = 0; i < Configuration.MAX_MEMBERS; i++) {
            assertThat(joins.join(request(replica(100 + i)), leader).getAnswer()).isEqualTo(Answer.ACCEPTED);
        }
        assertThat(joins.join(request(NEW), leader).getAnswer()).isEqualTo(Answer.WAITS);
        now.addAndGet(PendingJoins.PATIENCE.plus(Duration.ofMillis(1)).toNanos());
        assertThat(joins.join(request(NEW), leader).getAnswer()).isEqualTo(Answer.ACCEPTED);
    }

    @Test
    void aFollowerRedirectsToTheLeader() {
        JoinReply reply = joins.join(request(NEW), Statuses.follower().get());
        assertThat(reply.getAnswer()).isEqualTo(Answer.NOT_LEADER);
        assertThat(reply.getLeaderAddress()).isEqualTo("kv-0:9080");
        assertThat(reply.getDetail()).contains("leads");
        assertThat(joins.join(request(NEW), Statuses.follower().noLeader(5).get()).getLeaderAddress()).isEmpty();
    }

    @Test
    void joiningIsRefusedForAnotherClusterOrWithAutoJoinOff() {
        JoinRequest foreign = request(NEW).toBuilder().setClusterId(Uuids.bytes(new UUID(6, 6))).build();
        assertThat(joins.join(foreign, leader).getAnswer()).isEqualTo(Answer.REFUSED);
        PendingJoins off = new PendingJoins(told::ask, false, REPLACE_AFTER, now::get);
        assertThat(off.join(request(NEW), leader).getDetail()).contains("kv.cluster.auto-join is off");
        assertThat(off.wanted(leader)).isEmpty();
    }

    @Test
    void aNodeBelowTheAgreedVersionIsRefused() {
        JoinRequest older = request(NEW).toBuilder().setMaxVersion(14).build();
        assertThat(joins.join(older, leader).getAnswer()).isEqualTo(Answer.REFUSED);
        assertThat(joins.join(older, leader).getDetail()).contains("up to 14, but the cluster has agreed on version 15");
    }

    @Test
    void aMalformedRequestIsRefused() {
        assertThatThrownBy(() -> joins.join(JoinRequest.getDefaultInstance(), leader))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> joins.join(request(NEW).toBuilder().setAddress("h".repeat(513)).build(), leader))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> joins.join(request(NEW).toBuilder().setMinVersion(17).build(), leader))
                .isInstanceOf(IllegalArgumentException.class);
    }

    private static RaftStatus leader(RaftStatus.Peer lost) {
        Member zero = described(replica(0));
        return Statuses.leader()
                .configuration(Configuration.ofVoters(List.of(zero, described(replica(1)), LOST)), 5, true)
                .peers(connected(zero, replica(0), 5120), lost)
                .get();
    }

    /** The leader's status after kv-2 was removed. */
    private static RaftStatus removed() {
        Member zero = described(replica(0));
        return Statuses.leader()
                .configuration(Configuration.ofVoters(List.of(zero, described(replica(1)))), 6, true)
                .peers(connected(zero, replica(0), 5120))
                .get();
    }

    private static JoinRequest request(ReplicaKey key, long lastIndex, long committedIndex) {
        return request(key).toBuilder().setLastIndex(lastIndex).setCommittedIndex(committedIndex).build();
    }

    private static JoinRequest request(ReplicaKey key) {
        MemberMetadata metadata = FakeMembers.metadata(key.nodeId());
        return JoinRequest.newBuilder()
                .setClusterId(Uuids.bytes(Statuses.CLUSTER))
                .setNodeId(key.nodeId())
                .setDirectoryId(Uuids.bytes(key.directoryId()))
                .setAddress(FakeMembers.address(key.nodeId()))
                .setUrl(metadata.url())
                .setMinVersion(metadata.minVersion())
                .setMaxVersion(metadata.maxVersion())
                .build();
    }
}
