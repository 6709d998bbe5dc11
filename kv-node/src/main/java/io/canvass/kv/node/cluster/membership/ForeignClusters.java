package io.canvass.kv.node.cluster.membership;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;

import io.canvass.kv.node.replication.Alarms;
import io.canvass.proto.kv.v1.Alarm;
import io.canvass.raft.bootstrap.Outsider;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.Configuration.Member;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.runtime.RaftStatus;

/**
 * Detects another cluster that has a node in common with this one. It exchanges descriptions with disconnected members,
 * so that both sides find out. Thread-safe.
 */
final class ForeignClusters {
    static final Duration ASK_EVERY = Duration.ofSeconds(3);
    /** An alarm expires if its cause is not seen again within this time. */
    static final Duration REMEMBERED = Duration.ofSeconds(30);

    private final BiFunction<String, NodeInfo, CompletableFuture<NodeInfo>> ask;
    private final LongSupplier nanoTime;
    // Guarded by this. Limited to the maximum number of members.
    private final Map<String, Sighting> sightings = new LinkedHashMap<>();
    private Optional<Long> askedAt = Optional.empty();

    private record Sighting(Alarm alarm, long atNanos) {}

    /** @param ask sends this node's description to an address and returns the other node's */
    ForeignClusters(BiFunction<String, NodeInfo, CompletableFuture<NodeInfo>> ask, LongSupplier nanoTime) {
        this.ask = ask;
        this.nanoTime = nanoTime;
    }

    /** Call this about once a second. Does not block. */
    void tick(RaftStatus status, NodeInfo self) {
        if (!(self.state() instanceof NodeInfo.Formed) || !isDue()) {
            return;
        }
        for (Member member : status.configuration().members()) {
            MembershipController.peer(status, member)
                    .filter(peer -> !peer.connected())
                    .ifPresent(peer -> ask(member, peer.address(), status, self));
        }
    }

    private synchronized boolean isDue() {
        long now = nanoTime.getAsLong();
        if (askedAt.filter(at -> now - at < ASK_EVERY.toNanos()).isPresent()) {
            return false;
        }
        askedAt = Optional.of(now);
        return true;
    }

    private void ask(Member member, String address, RaftStatus status, NodeInfo self) {
        CompletableFuture<?> _ = ask.apply(address, self).thenAccept(answer -> {
            if (answer.nodeId().equals(member.key().nodeId()) && isForeign(answer, status)) {
                see(answer.nodeId(), "Node " + answer.replica() + " at " + address + " belongs to another cluster, "
                        + id(answer) + ", but has the node ID of a member of this one. Stop that node and empty its data"
                        + " directory, or remove it from this cluster");
            }
        });
    }

    /**
     * A node is foreign if its cluster ID differs. It is also foreign if it is an initial voter whose directory ID has
     * never appeared in this node's log.
     */
    private static boolean isForeign(NodeInfo answer, RaftStatus status) {
        if (!(answer.state() instanceof NodeInfo.Formed formed)) {
            return false;
        }
        boolean sameId = answer.clusterId().filter(status.clusterId()::equals).isPresent();
        return !sameId || (formed.founded() && !status.hasNamed(answer.replica()) && !isNamedWithoutDirectory(answer, status));
    }

    private static boolean isNamedWithoutDirectory(NodeInfo answer, RaftStatus status) {
        return status.configuration().members().stream().anyMatch(member -> member.key().matches(answer.replica()));
    }

    /**
     * Handles the description sent by a calling node.
     *
     * @param formedAtMillis when this node formed its cluster on an empty data directory, if it did
     * @return an explanation (a sentence without a full stop) if the description proves that this node formed its cluster by
     *     mistake; otherwise empty
     */
    Optional<String> heard(NodeInfo other, RaftStatus status, Optional<Long> formedAtMillis) {
        if (!(other.state() instanceof NodeInfo.Formed formed)) {
            return Optional.empty();
        }
        Optional<ReplicaKey> meant = Outsider.otherDirectory(status.self(), formed.configuration());
        boolean joinsIt = formedAtMillis.isEmpty() && other.clusterId().filter(status.clusterId()::equals).isPresent();
        if (meant.isEmpty() || joinsIt || status.hasNamed(meant.get())) {
            return Optional.empty();
        }
        boolean leads = formed.leads() && formed.committed();
        if (Outsider.isProven(
                status.self(), formedAtMillis,
                new Outsider.Claim(formed.configuration(), leads, other.formattedAtMillis()))) {
            String leader = MembershipController.memberOf(formed.configuration(), other.nodeId())
                    .map(member -> other.nodeId() + "@" + member.address())
                    .orElse(other.nodeId());
            return Optional.of("This node formed cluster " + status.clusterId() + " on an empty data directory, but its old cluster "
                    + id(other) + " is still running. This node rejects all requests. To rejoin the old cluster, move"
                    + " this node's data directory away, set kv.cluster.voters to " + leader + ", and restart the node");
        }
        see(other.nodeId(), "Node " + other.replica() + " of cluster " + id(other) + " lists this node as its member "
                + meant.get() + ". Stop the members of the unwanted cluster, and empty their data directories");
        return Optional.empty();
    }

    private static String id(NodeInfo info) {
        return info.clusterId().map(Object::toString).orElse("(unknown)");
    }

    private synchronized void see(String nodeId, String what) {
        if (sightings.containsKey(nodeId) || sightings.size() < Configuration.MAX_MEMBERS) {
            sightings.put(nodeId, new Sighting(Alarms.of("FOREIGN_CLUSTER", what), nanoTime.getAsLong()));
        }
    }

    synchronized List<Alarm> alarms() {
        long now = nanoTime.getAsLong();
        sightings.values().removeIf(sighting -> now - sighting.atNanos() >= REMEMBERED.toNanos());
        return sightings.values().stream().map(Sighting::alarm).toList();
    }
}
