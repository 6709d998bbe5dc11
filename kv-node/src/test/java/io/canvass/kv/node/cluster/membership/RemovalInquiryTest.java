package io.canvass.kv.node.cluster.membership;

import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

import io.canvass.kv.node.replication.FakeRaft;
import io.canvass.kv.node.replication.Statuses;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.Configuration.Member;
import io.canvass.raft.runtime.RaftStatus;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import static io.canvass.kv.node.cluster.membership.FakeMembers.connected;
import static io.canvass.kv.node.cluster.membership.FakeMembers.described;
import static io.canvass.kv.node.replication.Statuses.replica;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

/** kv-1 is a member in the configuration at index 7, and has no leader. */
class RemovalInquiryTest {
    private static final Member ZERO = described(replica(0));
    private static final Configuration WITHOUT = Configuration.ofVoters(List.of(ZERO, described(replica(2))));
    private static final Configuration WITH = Configuration.ofVoters(List.of(ZERO, described(replica(1))));

    private final FakeMembers told = new FakeMembers();
    private final AtomicLong now = new AtomicLong(1);
    private final FakeRaft raft = new FakeRaft(leaderless().get());
    private final RemovalInquiry inquiry = new RemovalInquiry(raft, told::ask, now::get, InstantSource.system(), true);

    static Stream<Arguments> onlyALeadersNewerConfigurationCounts() {
        return Stream.of(
                arguments("a leader, without this node, newer", FakeMembers.formed(replica(0), WITHOUT, 8, true, true), true),
                arguments("not newer", FakeMembers.formed(replica(0), WITHOUT, 7, true, true), false),
                arguments("no leader", FakeMembers.formed(replica(0), WITHOUT, 8, true, false), false),
                arguments("with this node", FakeMembers.formed(replica(0), WITH, 8, true, true), false),
                arguments("not formed", FakeMembers.joined(replica(0)), false));
    }

    @ParameterizedTest(name = "{0}: {2}")
    @MethodSource
    void onlyALeadersNewerConfigurationCounts(String what, NodeInfo answer, boolean removed) {
        told.says(answer);
        inquiry.tick();
        now.addAndGet(RemovalInquiry.AFTER.toNanos());
        inquiry.tick();
        assertThat(inquiry.tick().isPresent()).as(what).isEqualTo(removed);
    }

    /** The entry that added the node may have been lost, so a configuration without the node does not prove a removal. */
    @ParameterizedTest(name = "named by its log: {0}")
    @ValueSource(booleans = {true, false})
    void aJoiningNodeCountsAsRemovedOnlyIfItsOwnLogListedIt(boolean named) {
        told.says(FakeMembers.formed(replica(0), WITHOUT, 8, true, true));
        raft.status(leaderless().configurations(named ? WITH : WITHOUT, WITHOUT));
        RemovalInquiry ofOneThatJoined = new RemovalInquiry(raft, told::ask, now::get, InstantSource.system(), false);
        ofOneThatJoined.tick();
        now.addAndGet(RemovalInquiry.AFTER.toNanos());
        ofOneThatJoined.tick();
        assertThat(ofOneThatJoined.tick().isPresent()).isEqualTo(named);
    }

    static Stream<Arguments> aPendingChangeHidesNoRemoval() {
        Configuration other = Configuration.ofVoters(List.of(described(replica(1))));
        return Stream.of(
                arguments("the removal itself", List.of(WITH, WITHOUT), 7, true),
                arguments("the removal of the newest member", List.of(WITHOUT, WITH, WITHOUT), 7, true),
                arguments("a change after the removal", List.of(WITH, WITHOUT, WITHOUT), 7, true),
                arguments("a lost change at the removal's index", List.of(WITH, other), 7, true),
                arguments("a lost change at a higher index", List.of(WITH, other), 5, true),
                arguments("a deposed leader from before the node was added", List.of(WITHOUT, WITH, other), 4, false),
                arguments("the same after a compaction", List.of(WITH, other), 3, false),
                arguments("a deposed leader from before the node returned", List.of(WITH, WITHOUT, WITH), 5, false),
                arguments("a lost entry that added the node", List.of(WITHOUT, WITH), 7, false));
    }

    /** The node's last configuration is at index 7, and its commit index is 3. */
    @ParameterizedTest(name = "{0}: {3}")
    @MethodSource
    void aPendingChangeHidesNoRemoval(String what, List<Configuration> log, long leadersIndex, boolean removed) {
        raft.status(leaderless()
                .log(new RaftStatus.Log(4, 7, 7, 3, 3, 3))
                .configuration(log.getLast(), 7, false)
                .configurations(log.toArray(Configuration[]::new)));
        told.says(FakeMembers.formed(replica(0), WITHOUT, leadersIndex, true, true));

        for (boolean founder : List.of(true, false)) {
            RemovalInquiry asking = new RemovalInquiry(raft, told::ask, now::get, InstantSource.system(), founder);
            asking.tick();
            now.addAndGet(RemovalInquiry.AFTER.toNanos());
            asking.tick();

            assertThat(asking.tick().isPresent()).as("%s, founder: %s", what, founder).isEqualTo(removed);
        }
    }

    @Test
    void aLeaderThatJoinedAfterTheRemovalIsAskedToo() {
        Configuration later = Configuration.ofVoters(List.of(ZERO, described(replica(3))));
        told.says(FakeMembers.formed(replica(0), later, 9, true, false));
        told.says(FakeMembers.formed(replica(3), later, 9, false, true));
        inquiry.tick();
        now.addAndGet(RemovalInquiry.AFTER.toNanos());
        inquiry.tick();
        assertThat(inquiry.tick()).isPresent();
    }

    @Test
    void aNodeWithALeaderSendsNoInquiry() {
        told.says(FakeMembers.formed(replica(0), WITHOUT, 8, true, true));
        inquiry.tick();
        raft.status(leaderless().leader(replica(0), 10));
        now.addAndGet(RemovalInquiry.AFTER.toNanos());
        inquiry.tick();
        raft.status(leaderless());
        inquiry.tick();
        now.addAndGet(RemovalInquiry.AFTER.toNanos() - 1);
        inquiry.tick();
        assertThat(inquiry.tick()).isEmpty();
    }

    private static Statuses leaderless() {
        return Statuses.follower().noLeader(20_000).configuration(WITH, 7, true).peers(connected(ZERO, replica(0), -1));
    }
}
