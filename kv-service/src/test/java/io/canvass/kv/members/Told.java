package io.canvass.kv.members;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

import io.canvass.kv.config.ClusterPlan;
import io.canvass.kv.replica.FakeRaft;
import io.canvass.kv.replica.NodeGate;
import io.canvass.kv.replica.Statuses;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.Configuration.Member;
import io.canvass.raft.core.Configuration.Promotion;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.runtime.RaftStatus;
import io.canvass.raft.transport.PeerSecurity;

/** Scripted node descriptions, by address. */
final class Told {
    private final Map<String, CompletableFuture<NodeStanding>> answers = new ConcurrentHashMap<>();

    CompletableFuture<NodeStanding> ask(String address) {
        return answers.getOrDefault(
                address, CompletableFuture.failedFuture(new IllegalStateException("Connection refused: " + address)));
    }

    Told says(NodeStanding standing) {
        answers.put(address(standing.nodeId()), CompletableFuture.completedFuture(standing));
        return this;
    }

    Told says(String address, NodeStanding standing) {
        answers.put(address, CompletableFuture.completedFuture(standing));
        return this;
    }

    Told isSilent(String nodeId) {
        answers.remove(address(nodeId));
        return this;
    }

    static String address(String nodeId) {
        return nodeId + ":9080";
    }

    static About about(String nodeId) {
        return About.of("http://" + nodeId + ":8080", 0, 2);
    }

    static NodeStanding founder(ReplicaKey replica) {
        return formed(replica, Statuses.CONFIGURATION, 1, true, false);
    }

    static NodeStanding joined(ReplicaKey replica) {
        return standing(replica, new NodeStanding.Joining());
    }

    static NodeStanding formed(
            ReplicaKey replica, Configuration configuration, long index, boolean founded, boolean leads) {
        return standing(replica, new NodeStanding.Formed(configuration, index, true, leads, founded));
    }

    private static NodeStanding standing(ReplicaKey replica, NodeStanding.State state) {
        return new NodeStanding(replica, Optional.of(Statuses.CLUSTER), false, state, about(replica.nodeId()));
    }

    /** A member with all details recorded. */
    static Member described(ReplicaKey replica) {
        return about(replica.nodeId()).of(replica, address(replica.nodeId()), Promotion.AUTO);
    }

    /** A member with only a node ID and an address. */
    static Member unnamed(ReplicaKey replica) {
        return new Member(ReplicaKey.ofNode(replica.nodeId()), address(replica.nodeId()));
    }

    static RaftStatus.Peer connected(Member member, ReplicaKey seen, long matchIndex) {
        return new RaftStatus.Peer(
                member.key(), member.address(), true, matchIndex, 10, true, 60_000, "", seen, 0, 2);
    }

    /** A disconnected member. A different replica may have responded at its address. */
    static RaftStatus.Peer gone(Member member, long millis, ReplicaKey seen) {
        return new RaftStatus.Peer(
                member.key(), member.address(), true, -1, millis, false, millis, "Connection refused", seen, 0, 2);
    }

    static MembershipNotes notes(Path file) {
        return new MembershipNotes(file, file.resolveSibling("OUTSIDE"));
    }

    /** A running node without reachable peers. The test runs its ticks. */
    static MembersNode node(FakeRaft raft, ClusterPlan plan, NodeGate gate, MembershipBoard board, Path removedFile) {
        Told nobody = new Told();
        MembershipNotes notes = notes(removedFile.resolveSibling("MEMBERSHIP"));
        About self = about("kv-1");
        Applicants applicants = new Applicants(nobody::ask, true, Duration.ofMinutes(15), System::nanoTime);
        Acquaintances acquaintances = new Acquaintances(nobody::ask, System::nanoTime);
        return new MembersNode(
                new MembersNode.Parts(
                        plan,
                        self,
                        raft,
                        gate,
                        board,
                        new RemovedMarker(removedFile),
                        notes,
                        new MemberCalls(PeerSecurity.plain()),
                        new MemberKeeper(raft, applicants, acquaintances, address("kv-1"), self, 1000, System::nanoTime),
                        applicants,
                        new Joiner(raft, (_, _) -> new CompletableFuture<>(), "kv-1:9080", self, notes, true, false),
                        new RemovalInquiry(raft, nobody::ask, System::nanoTime, true),
                        new ForeignClusters((address, _) -> nobody.ask(address), System::nanoTime)),
                Statuses.CONFIGURATION);
    }
}
