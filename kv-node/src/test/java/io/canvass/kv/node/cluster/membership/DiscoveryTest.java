package io.canvass.kv.node.cluster.membership;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.canvass.kv.node.config.ClusterPlan;
import io.canvass.kv.node.replication.FakeRaft;
import io.canvass.kv.node.replication.NodeGate;
import io.canvass.kv.node.replication.Statuses;
import io.canvass.kv.node.replication.Uuids;
import io.canvass.proto.kv.v1.JoinReply;
import io.canvass.proto.kv.v1.JoinRequest;
import io.canvass.raft.bootstrap.BootstrapDecision;
import io.canvass.raft.bootstrap.BootstrapRefusal;
import io.canvass.raft.bootstrap.BootstrapSettings;
import io.canvass.raft.bootstrap.Greeting;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.Configuration.Member;
import io.canvass.raft.core.Lane;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.runtime.Host;
import io.canvass.raft.runtime.RaftStatus;
import io.canvass.raft.transport.GrpcTransport;
import io.canvass.raft.transport.PatientTransports;
import io.canvass.raft.transport.PeerSecurity;
import io.canvass.raft.transport.Ports;
import io.canvass.raft.transport.ServicePort;
import io.canvass.raft.transport.SilentProxy;
import io.canvass.raft.transport.Transport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Nodes discover each other over loopback sockets. */
@Timeout(60)
@Tag("full")
class DiscoveryTest {
    private static final Duration LIMIT = Duration.ofSeconds(20);
    private static final UUID CLUSTER = new UUID(1, 1);

    private final List<AutoCloseable> open = new ArrayList<>();
    private final Map<String, Integer> ports = new HashMap<>();
    private final MemberCalls calls = new MemberCalls(Host.SYSTEM, PeerSecurity.plain());

    @TempDir
    private Path folder;

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable one : open.reversed()) {
            one.close();
        }
        calls.close();
    }

    @Test
    void aConnectionThatNeverGetsAFirstFrameIsReplaced() throws Exception {
        try (ServicePort port = new ServicePort("127.0.0.1", 0, PeerSecurity.plain(), List.of());
                SilentProxy proxy = new SilentProxy(port.port())) {
            proxy.swallowNext();
            String address = "127.0.0.1:" + proxy.port();
            // The port has no services, so this error shows that a call has reached it.
            await().atMost(LIMIT).untilAsserted(() -> assertThatThrownBy(calls.discover(address)::join)
                    .hasMessageContaining("Method not found"));
        }
    }

    @Test
    void aNodeThatIsTooSlowForTheFirstCallGetsMoreTime() throws Exception {
        serve("kv-2", running(5));
        try (SilentProxy proxy = new SilentProxy(port("kv-2"))) {
            proxy.delay(MemberCalls.TIMEOUT.plusMillis(200));
            await().atMost(Duration.ofMinutes(1)).ignoreExceptions()
                    .until(() -> calls.discover("127.0.0.1:" + proxy.port()).join().replica().equals(Statuses.replica(1)));
        }
    }

    @Test
    void aClusterOfThreeFormsOnlyWhenAllHaveStarted() throws Exception {
        Discovery one = begin("kv-1", "kv-1", "kv-2", "kv-3");
        Discovery two = begin("kv-2", "kv-1", "kv-2", "kv-3");
        await().atMost(LIMIT).until(() -> one.waitsFor().keySet().equals(Set.of("kv-3"))
                && two.waitsFor().keySet().equals(Set.of("kv-3")));
        assertThat(one.waitsFor().get("kv-3")).contains("Connection refused");
        assertThat(one.decision()).isNotDone();
        Discovery three = begin("kv-3", "kv-1", "kv-2", "kv-3");
        for (Discovery node : List.of(one, two, three)) {
            assertThat(decision(node)).isInstanceOf(BootstrapDecision.Form.class);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {15, 16, 17})
    void eachVoterLearnsTheVersionThatAllSupport(int third) throws Exception {
        String[] all = {"kv-1", "kv-2", "kv-3"};
        for (Discovery node : List.of(begin("kv-1", all), begin("kv-2", all), begin(third, "kv-3", all))) {
            assertThat(decision(node)).isInstanceOf(BootstrapDecision.Form.class);
            assertThat(node.initialVersion()).isEqualTo(Math.min(16, third));
        }
    }

    @Test
    void aVoterThatNeverMetAnotherIsToldTheVersion() throws Exception {
        Discovery two = begin("kv-2", "kv-1", "kv-2", "kv-3");
        Configuration first = Configuration.ofVoters(Stream.of("kv-1", "kv-2", "kv-3")
                .map(id -> new Member(new ReplicaKey(id, new UUID(7, port(id))), address(id)))
                .toList());
        two.heard(new NodeInfo(first.voters().getFirst().key(), Optional.of(CLUSTER), false,
                new NodeInfo.Unformed(first, ReplicaKey.UNASSIGNED), FakeMembers.metadata("kv-1"), 1,
                Optional.empty(), 15));
        assertThat(decision(two)).isInstanceOf(BootstrapDecision.Form.class);
        assertThat(two.initialVersion()).isEqualTo(15);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 7, 14})
    void noClusterIsFormedWithAVoterBelowTheFloor(int version) {
        Discovery one = begin("kv-1", "kv-1", "kv-2");
        begin(version, "kv-2", "kv-1", "kv-2");
        await().atMost(LIMIT).until(() -> one.waitsFor().getOrDefault("kv-2", "").contains("Stop all nodes"));
        assertThat(one.decision()).isNotDone();
    }

    @Test
    void bothNodesDetectDifferentListsEvenIfOneExitsFirst() throws Exception {
        Discovery one = begin("kv-1", "kv-1", "kv-2", "kv-3");
        Discovery two = begin("kv-2", "kv-1", "kv-2", "kv-4");
        for (Discovery node : List.of(one, two)) {
            assertThat(decision(node)).isInstanceOfSatisfying(BootstrapDecision.Refuse.class, refused ->
                    assertThat(refused.reason()).isInstanceOf(BootstrapRefusal.DifferentList.class));
        }
    }

    @Test
    void aConflictingListFromAnUnlistedNodeIsRefused() throws Exception {
        Discovery one = begin("kv-1", "kv-1", "kv-2");
        Discovery four = begin("kv-4", "kv-1", "kv-4");
        assertThat(decision(four)).isInstanceOf(BootstrapDecision.Refuse.class);
        assertThat(decision(one)).isInstanceOf(BootstrapDecision.Refuse.class);
    }

    @Test
    void oneRunningMemberIsEnoughToJoinItsCluster() throws Exception {
        serve("kv-1", running(5));
        Discovery two = begin("kv-2", "kv-1", "kv-2", "kv-3");
        assertThat(decision(two)).isInstanceOfSatisfying(BootstrapDecision.Join.class, join -> {
            assertThat(join.clusterId()).isEqualTo(Statuses.CLUSTER);
            assertThat(join.known()).isEqualTo(without("kv-2", Statuses.CONFIGURATION));
        });
    }

    @Test
    void aSingleNodeContactedByItsOldClusterFormsNoNewOne() throws Exception {
        Discovery one = new Discovery(
                new BootstrapSettings(
                        "kv-1", plan("kv-1", "kv-1").bootstrap(), Optional.empty(), BootstrapSettings.Reach.THIS_MACHINE, true,
                        LIMIT.toNanos()),
                new NodeInfo(
                        ReplicaKey.ofNode("kv-1"), Optional.of(CLUSTER), false,
                        new NodeInfo.Unformed(plan("kv-1", "kv-1").bootstrap(), new UUID(4, 4)), FakeMembers.metadata("kv-1")),
                calls);
        open.add(one);
        open.add(new ServicePort(
                "127.0.0.1", port("kv-1"), PeerSecurity.plain(), List.of(new EarlyHandshakes(one::greeted))));
        one.start();
        ReplicaKey old = new ReplicaKey("kv-1", new UUID(5, 5));
        ReplicaKey member = new ReplicaKey("kv-2", new UUID(6, 6));
        GrpcTransport transport = GrpcTransport.open(
                PatientTransports.config(CLUSTER, member, "127.0.0.1", port("kv-2")), List.of(), PeerSecurity.plain());
        open.add(transport);
        transport.start(new Transport.Listener() {
            @Override
            public void received(Transport.Inbound inbound) {
                inbound.release();
            }

            @Override
            public void peerLost(ReplicaKey peer, Lane lane) {
                // The next attempt reconnects.
            }
        }, 1);
        transport.connect(Configuration.ofVoters(List.of(new Member(old, address("kv-1")), new Member(member, address("kv-2")))));
        assertThat(decision(one)).isEqualTo(
                new BootstrapDecision.Refuse(new BootstrapRefusal.MemberOfOldCluster(new Greeting(CLUSTER, member, old))));
    }

    @Test
    void aDifferentNodeAtAVotersAddressDoesNotCount() throws Exception {
        serve("kv-2", running(5));
        Discovery three = begin("kv-3", "kv-2", "kv-3");
        await().atMost(LIMIT)
                .until(() -> three.waitsFor().getOrDefault("kv-2", "").equals("a different node, kv-1, answers at " + address("kv-2")));
        assertThat(three.decision()).isNotDone();
    }

    @Test
    void aRunningNodeDescribesItselfAndAcceptsJoinRequests() throws Exception {
        serve("kv-2", running(5));
        NodeInfo info = calls.discover(address("kv-2")).get(20, TimeUnit.SECONDS);
        assertThat(info.replica()).isEqualTo(Statuses.replica(1));
        assertThat(info.state()).isEqualTo(new NodeInfo.Formed(Statuses.CONFIGURATION, 1, true, false, true));
        JoinReply reply = calls.join(address("kv-2"), JoinRequest.newBuilder()
                        .setClusterId(Uuids.bytes(Statuses.CLUSTER))
                        .setNodeId("kv-3")
                        .setDirectoryId(Uuids.bytes(new UUID(3, 3)))
                        .setAddress("127.0.0.1:1")
                        .build())
                .get(20, TimeUnit.SECONDS);
        assertThat(reply.getAnswer()).isEqualTo(JoinReply.Answer.NOT_LEADER);
        assertThat(reply.getLeaderAddress()).isEqualTo("kv-0:9080");
        assertThatThrownBy(() -> calls.join(address("kv-2"), JoinRequest.getDefaultInstance()).get(20, TimeUnit.SECONDS))
                .hasMessageContaining("node id");
    }

    @Test
    void anInitialVoterWithOnlyTheBootstrapEntryIsUnformed() throws Exception {
        serve("kv-2", running(1));
        NodeInfo info = calls.discover(address("kv-2")).get(20, TimeUnit.SECONDS);
        assertThat(info.state()).isEqualTo(new NodeInfo.Unformed(Statuses.CONFIGURATION, ReplicaKey.UNASSIGNED));
    }

    /** kv-1 follows kv-0, in a cluster of three. */
    private MembersService running(long lastIndex) {
        FakeRaft raft = new FakeRaft(Statuses.follower()
                .log(new RaftStatus.Log(1, lastIndex, lastIndex, lastIndex, lastIndex, 0))
                .get());
        MembersNode node = FakeMembers.node(
                raft, plan("kv-1", "kv-0", "kv-1", "kv-2"), new NodeGate(), new MembershipStatus(), folder.resolve("REMOVED"));
        open.add(node);
        MembersService service = new MembersService();
        service.attach(node);
        return service;
    }

    private void serve(String nodeId, MembersService service) {
        open.add(new ServicePort("127.0.0.1", port(nodeId), PeerSecurity.plain(), List.of(service)));
    }

    private Discovery begin(String nodeId, String... voters) {
        return begin(16, nodeId, voters);
    }

    private Discovery begin(int version, String nodeId, String... voters) {
        ClusterPlan plan = plan(nodeId, voters);
        MemberCalls own = new MemberCalls(Host.SYSTEM, PeerSecurity.plain());
        Discovery discovery = new Discovery(
                new BootstrapSettings(
                        nodeId, plan.bootstrap(), Optional.empty(), BootstrapSettings.Reach.THIS_MACHINE, false, 0),
                new NodeInfo(
                        ReplicaKey.ofNode(nodeId), Optional.of(CLUSTER), false,
                        new NodeInfo.Unformed(plan.bootstrap(), new UUID(7, port(nodeId))),
                        MemberMetadata.of("", 0, version)),
                own);
        MembersService service = new MembersService();
        service.attach(discovery);
        serve(nodeId, service);
        open.add(own);
        open.add(discovery);
        discovery.start();
        return discovery;
    }

    private static BootstrapDecision decision(Discovery discovery) throws Exception {
        return discovery.decision().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    }

    private ClusterPlan plan(String nodeId, String... voters) {
        List<Member> members =
                Stream.of(voters).map(id -> new Member(ReplicaKey.ofNode(id), address(id))).toList();
        return new ClusterPlan(
                nodeId, CLUSTER, false, Configuration.ofVoters(members), Map.of(), "127.0.0.1", port(nodeId), address(nodeId));
    }

    private static Configuration without(String nodeId, Configuration all) {
        return Configuration.ofVoters(
                all.voters().stream().filter(member -> !member.key().nodeId().equals(nodeId)).toList());
    }

    private String address(String nodeId) {
        return "127.0.0.1:" + port(nodeId);
    }

    private int port(String nodeId) {
        return ports.computeIfAbsent(nodeId, _ -> Ports.next());
    }
}
