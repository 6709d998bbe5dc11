package io.canvass.raft.bootstrap;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

import io.canvass.raft.bootstrap.BootstrapDecision.Form;
import io.canvass.raft.bootstrap.BootstrapDecision.Join;
import io.canvass.raft.bootstrap.BootstrapDecision.Refuse;
import io.canvass.raft.bootstrap.BootstrapDecision.Wait;
import io.canvass.raft.bootstrap.BootstrapSettings.Reach;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.Configuration.Member;
import io.canvass.raft.core.ReplicaKey;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

/** What kv-1 decides on an empty data directory, given its settings and the reports of the other nodes. */
class BootstrapTest {
    private static final UUID CLUSTER = new UUID(1, 1);
    private static final UUID OTHER = new UUID(2, 2);
    private static final Configuration LIST = configuration("kv-1", "kv-2", "kv-3");
    private static final long LISTENS = 2000;

    private static final NodeReport SILENT = new NodeReport.Silent("Connection refused");
    private static final NodeReport JOINING = new NodeReport.Joining();
    private static final NodeReport OTHER_LIST = empty(configuration("kv-1", "kv-2", "kv-4"), Optional.empty(), directory("kv-2"));
    private static final NodeReport OTHER_ADDRESS = empty(
            Configuration.ofVoters(List.of(member("kv-1"), new Member(ReplicaKey.ofNode("kv-2"), "h2:1"), member("kv-3"))),
            Optional.empty(), directory("kv-2"));
    private static final NodeReport OTHER_ID = empty(LIST, Optional.of(OTHER), directory("kv-2"));
    private static final NodeReport FORMED = new NodeReport.Formed(CLUSTER, LIST, 5);
    private static final NodeReport FORMED_ELSEWHERE = new NodeReport.Formed(OTHER, configuration("kv-2", "kv-3", "kv-7"), 9);

    static Stream<Arguments> theReportsOfTheOtherTwoDecide() {
        return Stream.of(
                arguments("both are empty, with the same list", empty("kv-2"), empty("kv-3"), Form.class),
                arguments("one is silent", empty("kv-2"), SILENT, Wait.class),
                arguments("both are silent", SILENT, SILENT, Wait.class),
                arguments("one waits to join a cluster", empty("kv-2"), JOINING, Wait.class),
                arguments("one is a member, the other is empty", empty("kv-2"), FORMED, Join.class),
                arguments("one is a member, the other is silent", FORMED, SILENT, Join.class),
                arguments("one is a member, the other has another list", OTHER_LIST, FORMED, Join.class),
                arguments("both are members", FORMED, FORMED, Join.class),
                arguments("both are members, of two clusters", FORMED, FORMED_ELSEWHERE, BootstrapRefusal.TwoClusters.class),
                arguments("one has another list", OTHER_LIST, empty("kv-3"), BootstrapRefusal.DifferentList.class),
                arguments("one has another list, the other is silent", SILENT, OTHER_LIST, BootstrapRefusal.DifferentList.class),
                arguments("one has another address on its list", OTHER_ADDRESS, SILENT, BootstrapRefusal.DifferentList.class),
                arguments("one is configured with a cluster id", OTHER_ID, SILENT, BootstrapRefusal.DifferentClusterId.class));
    }

    @ParameterizedTest(name = "{0}: {3}")
    @MethodSource
    void theReportsOfTheOtherTwoDecide(String what, NodeReport second, NodeReport third, Class<?> expected) {
        Bootstrap bootstrap = of("kv-1");
        bootstrap.heard("kv-2", second);
        bootstrap.heard("kv-3", third);
        assertThat(kindOf(bootstrap.decide(LISTENS))).as(what).isEqualTo(expected);
    }

    @Test
    void nodeWaitsForVotersThatHaveNotReported() {
        Bootstrap bootstrap = of("kv-1");
        assertThat(bootstrap.decide(LISTENS)).isEqualTo(
                new Wait(Map.of("kv-2", new NodeReport.Unknown(), "kv-3", new NodeReport.Unknown()), 0));
        bootstrap.heard("kv-3", empty("kv-3"));
        bootstrap.heard("kv-2", SILENT);
        assertThat(bootstrap.decide(LISTENS)).isEqualTo(new Wait(Map.of("kv-2", SILENT), 0));
        bootstrap.heard("kv-2", FORMED);
        assertThat(bootstrap.decide(LISTENS)).isInstanceOf(Join.class);
    }

    @Test
    void aNodeThatWasNotAskedYetMayBelongToAnotherCluster() {
        Bootstrap bootstrap = of("kv-1");
        bootstrap.heard("kv-2", FORMED);
        assertThat(bootstrap.decide(LISTENS)).isInstanceOf(Wait.class);
    }

    @Test
    void emptyReportStillCountsAfterItsNodeGoesSilent() {
        Bootstrap bootstrap = of("kv-1");
        bootstrap.heard("kv-2", empty("kv-2"));
        bootstrap.heard("kv-3", empty("kv-3"));
        bootstrap.heard("kv-2", SILENT);
        assertThat(bootstrap.decide(LISTENS)).isInstanceOf(Form.class);
    }

    @Test
    void allInitialVotersDeriveTheSameClusterIdAndConfiguration() {
        Set<BootstrapDecision> decisions = new HashSet<>();
        for (String id : List.of("kv-1", "kv-2", "kv-3")) {
            decisions.add(formed(id, Map.of()));
        }
        assertThat(decisions).singleElement().isInstanceOfSatisfying(Form.class, form -> {
            assertThat(form.first().voters()).extracting(Member::key).containsExactly(key("kv-1"), key("kv-2"), key("kv-3"));
            assertThat(form.clusterId()).isNotEqualTo(Bootstrap.idOfList(LIST));
        });
    }

    @Test
    void theSameListWithOtherDisksIsAnotherCluster() {
        Form before = (Form) formed("kv-1", Map.of());
        Form after = (Form) formed("kv-1", Map.of("kv-3", new UUID(7, 7)));
        assertThat(after.clusterId()).isNotEqualTo(before.clusterId());
        Form alone = (Form) new Bootstrap(alone(Reach.THIS_MACHINE, false), new UUID(8, 8), 0).decide(LISTENS);
        Form again = (Form) new Bootstrap(alone(Reach.THIS_MACHINE, false), new UUID(9, 9), 0).decide(LISTENS);
        assertThat(alone.clusterId()).isNotEqualTo(again.clusterId());
    }

    @Test
    void noClusterIsFormedWithoutEachVotersDirectoryId() {
        Bootstrap bootstrap = of("kv-1");
        bootstrap.heard("kv-2", empty("kv-2"));
        bootstrap.heard("kv-3", empty(LIST, Optional.empty(), ReplicaKey.UNASSIGNED));
        assertThat(bootstrap.decide(LISTENS)).isInstanceOf(Wait.class);
        bootstrap.heard("kv-3", new NodeReport.Formatted(OTHER, LIST));
        assertThat(bootstrap.decide(LISTENS)).as("an old directory that has had no leader").isInstanceOf(Wait.class);
        bootstrap.heard("kv-3", new NodeReport.Formed(OTHER, LIST, 2));
        assertThat(bootstrap.decide(LISTENS)).isInstanceOf(Join.class);
    }

    @Test
    void configuredClusterIdIsUsed() {
        Bootstrap bootstrap = new Bootstrap(settings("kv-1", LIST, Optional.of(CLUSTER), Reach.OTHER_MACHINES, false), directory("kv-1"), 0);
        bootstrap.heard("kv-2", empty(LIST, Optional.of(CLUSTER), directory("kv-2")));
        bootstrap.heard("kv-3", empty(LIST, Optional.of(CLUSTER), directory("kv-3")));
        assertThat(bootstrap.decide(LISTENS)).isInstanceOfSatisfying(Form.class, form -> assertThat(form.clusterId()).isEqualTo(CLUSTER));
        bootstrap.heard("kv-3", FORMED_ELSEWHERE);
        assertThat(bootstrap.decide(LISTENS)).isEqualTo(new Refuse(new BootstrapRefusal.OtherCluster("kv-3", OTHER)));
    }

    @Test
    void nodeMissingFromItsVoterListNeverFormsACluster() {
        Bootstrap bootstrap = of("kv-9");
        for (String id : List.of("kv-1", "kv-2", "kv-3")) {
            bootstrap.heard(id, empty(id));
        }
        assertThat(bootstrap.decide(LISTENS)).isInstanceOf(Wait.class);
        bootstrap.heard("kv-1", OTHER_LIST);
        assertThat(bootstrap.decide(LISTENS)).isInstanceOf(Wait.class);
        bootstrap.heard("kv-1", FORMED);
        assertThat(bootstrap.decide(LISTENS)).isInstanceOf(Join.class);
    }

    @Test
    void joiningNodeStartsFromTheLatestConfigurationMinusItself() {
        Bootstrap bootstrap = of("kv-1");
        bootstrap.heard("kv-2", FORMED);
        bootstrap.heard("kv-3", new NodeReport.Formed(CLUSTER, configuration("kv-1", "kv-3", "kv-4"), 8));
        assertThat(bootstrap.decide(LISTENS)).isEqualTo(new Join(CLUSTER, configuration("kv-3", "kv-4")));
    }

    @Test
    void soleVoterThatLostItsDiskCannotJoin() {
        Bootstrap bootstrap = of("kv-1");
        bootstrap.heard("kv-2", new NodeReport.Formed(CLUSTER, configuration("kv-1"), 8));
        bootstrap.heard("kv-3", SILENT);
        assertThat(bootstrap.decide(LISTENS)).isEqualTo(new Refuse(new BootstrapRefusal.OnlyVoterLost(CLUSTER)));
    }

    // ---- an earlier cluster

    @Test
    void singleNodeDoesNotBootstrapWhileAMemberOfItsOldClusterCalls() {
        for (boolean confirmed : new boolean[] {false, true}) {
            Bootstrap bootstrap = new Bootstrap(alone(Reach.THIS_MACHINE, confirmed), directory("kv-1"), 0);
            assertThat(bootstrap.decide(LISTENS - 1)).as("it listens first").isEqualTo(new Wait(Map.of(), 1));
            Greeting greeting = new Greeting(CLUSTER, key("kv-2"), new ReplicaKey("kv-1", OTHER));
            bootstrap.called(greeting);
            assertThat(bootstrap.decide(LISTENS - 1)).isEqualTo(new Refuse(new BootstrapRefusal.MemberOfOldCluster(greeting)));
        }
    }

    @Test
    void initialVotersDoNotBootstrapWhileALaterMemberOfTheOldClusterCalls() {
        Bootstrap bootstrap = of("kv-1");
        bootstrap.called(new Greeting(CLUSTER, key("kv-4"), new ReplicaKey("kv-1", OTHER)));
        bootstrap.heard("kv-2", empty("kv-2"));
        assertThat(bootstrap.decide(LISTENS)).as("kv-3 may still be a member to join").isInstanceOf(Wait.class);
        bootstrap.heard("kv-3", empty("kv-3"));
        assertThat(kindOf(bootstrap.decide(LISTENS))).isEqualTo(BootstrapRefusal.MemberOfOldCluster.class);
        bootstrap.heard("kv-3", FORMED);
        assertThat(bootstrap.decide(LISTENS)).isInstanceOf(Join.class);
    }

    @Test
    void callAddressedToThisDirectoryOrAnotherNodeDoesNotProveAnOldCluster() {
        Bootstrap bootstrap = new Bootstrap(alone(Reach.THIS_MACHINE, false), directory("kv-1"), 0);
        bootstrap.called(new Greeting(CLUSTER, key("kv-2"), key("kv-1")));
        bootstrap.called(new Greeting(CLUSTER, key("kv-2"), ReplicaKey.ofNode("kv-1")));
        bootstrap.called(new Greeting(CLUSTER, key("kv-2"), new ReplicaKey("kv-5", OTHER)));
        assertThat(bootstrap.decide(LISTENS)).isInstanceOf(Form.class);
    }

    @Test
    void reachableSingleNodeNeedsConfirmationToBootstrap() {
        assertThat(new Bootstrap(alone(Reach.OTHER_MACHINES, false), directory("kv-1"), 0).decide(LISTENS))
                .isEqualTo(new Refuse(new BootstrapRefusal.Unconfirmed()));
        assertThat(new Bootstrap(alone(Reach.OTHER_MACHINES, true), directory("kv-1"), 0).decide(LISTENS)).isInstanceOf(Form.class);
    }

    @Test
    void initialVoterAdoptsAFormedClusterOnlyIfItListsItsDirectory() {
        Form decided = (Form) formed("kv-3", Map.of());
        Bootstrap same = of("kv-1");
        same.heard("kv-3", new NodeReport.Formatted(decided.clusterId(), decided.first()));
        assertThat(same.decide(0)).as("without waiting for anybody").isEqualTo(decided);
        Bootstrap newDisk = new Bootstrap(settings("kv-1", LIST, Optional.empty(), Reach.OTHER_MACHINES, false), new UUID(7, 7), 0);
        newDisk.heard("kv-2", empty("kv-2"));
        newDisk.heard("kv-3", new NodeReport.Formatted(decided.clusterId(), decided.first()));
        assertThat(newDisk.decide(LISTENS)).isInstanceOfSatisfying(Wait.class, wait -> assertThat(wait.nodes()).containsOnlyKeys("kv-3"));
        newDisk.heard("kv-3", FORMED);
        assertThat(newDisk.decide(LISTENS)).isInstanceOf(Join.class);
    }

    /** @param lost the new directory ID of each node that lost its disk */
    private static BootstrapDecision formed(String nodeId, Map<String, UUID> lost) {
        Bootstrap bootstrap = of(nodeId);
        for (String id : List.of("kv-1", "kv-2", "kv-3")) {
            if (!id.equals(nodeId)) {
                bootstrap.heard(id, empty(LIST, Optional.empty(), lost.getOrDefault(id, directory(id))));
            }
        }
        return bootstrap.decide(LISTENS);
    }

    private static Class<?> kindOf(BootstrapDecision decision) {
        return decision instanceof Refuse(BootstrapRefusal reason) ? reason.getClass() : decision.getClass();
    }

    private static Bootstrap of(String nodeId) {
        return new Bootstrap(settings(nodeId, LIST, Optional.empty(), Reach.OTHER_MACHINES, false), directory(nodeId), 0);
    }

    private static BootstrapSettings alone(Reach reach, boolean newCluster) {
        return settings("kv-1", configuration("kv-1"), Optional.empty(), reach, newCluster);
    }

    private static BootstrapSettings settings(
            String nodeId, Configuration list, Optional<UUID> clusterId, Reach reach, boolean newCluster) {
        return new BootstrapSettings(nodeId, list, clusterId, reach, newCluster, LISTENS);
    }

    private static NodeReport empty(String nodeId) {
        return empty(LIST, Optional.empty(), directory(nodeId));
    }

    private static NodeReport empty(Configuration list, Optional<UUID> clusterId, UUID directoryId) {
        return new NodeReport.Empty(list, clusterId, directoryId);
    }

    private static ReplicaKey key(String nodeId) {
        return new ReplicaKey(nodeId, directory(nodeId));
    }

    private static UUID directory(String nodeId) {
        return new UUID(100, Integer.parseInt(nodeId.substring(3)));
    }

    private static Member member(String nodeId) {
        return new Member(ReplicaKey.ofNode(nodeId), "h" + nodeId.substring(3) + ":9080");
    }

    private static Configuration configuration(String... ids) {
        return Configuration.ofVoters(Stream.of(ids).map(BootstrapTest::member).toList());
    }
}
