package io.canvass.kv.node.cluster.control;

import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;

import io.canvass.proto.kv.v1.Alarm;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.runtime.RaftStatus;

/** The cluster as this node sees it, with or without a leader. Thread-safe and does no I/O. */
public final class LocalView {
    private final Supplier<RaftStatus> raft;
    private final Supplier<List<Alarm>> alarms;

    /** @param directoryId all zeros for a member that has never been in contact */
    public record Identity(String nodeId, UUID directoryId) {}

    /** @param address the {@code host:port} that peers connect to */
    public record Member(Identity identity, String address, boolean voter) {}

    /** @param members the members of the latest configuration, voters first */
    public record State(
            UUID clusterId,
            Identity self,
            boolean voter,
            Optional<Identity> leader,
            long epoch,
            long commitIndex,
            long appliedIndex,
            List<Member> members) {}

    public LocalView(Supplier<RaftStatus> raft, Supplier<List<Alarm>> alarms) {
        this.raft = raft;
        this.alarms = alarms;
    }

    /** This node's own alarms. */
    public List<Alarm> alarms() {
        return alarms.get();
    }

    public State state() {
        RaftStatus status = raft.get();
        Configuration configuration = status.configuration();
        List<Member> members = configuration.members().stream()
                .map(member -> new Member(identity(status, member.key()), member.address(), configuration.isVoter(member.key())))
                .toList();
        return new State(
                status.clusterId(),
                identity(status, status.self()),
                status.voter(),
                Optional.of(status.leader()).filter(ReplicaKey::isKnown).map(leader -> identity(status, leader)),
                status.epoch(),
                status.log().commitIndex(),
                status.log().appliedIndex(),
                members);
    }

    /** A new cluster's configuration may lack directory IDs for a moment. The peers' handshakes already have them. */
    private static Identity identity(RaftStatus status, ReplicaKey key) {
        ReplicaKey known = key;
        if (key.directoryId().equals(ReplicaKey.UNASSIGNED)) {
            known = key.matches(status.self())
                    ? status.self()
                    : status.peers().stream().map(RaftStatus.Peer::seen).filter(key::matches).findFirst().orElse(key);
        }
        return new Identity(known.nodeId(), known.directoryId());
    }
}
