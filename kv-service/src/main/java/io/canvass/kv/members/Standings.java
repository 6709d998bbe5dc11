package io.canvass.kv.members;

import java.util.List;
import java.util.Optional;
import java.util.UUID;

import com.google.protobuf.ByteString;
import io.canvass.kv.replica.Uuids;
import io.canvass.proto.kv.v1.Formed;
import io.canvass.proto.kv.v1.Joining;
import io.canvass.proto.kv.v1.Standing;
import io.canvass.proto.kv.v1.Unformed;
import io.canvass.raft.bootstrap.Bootstrap;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.Configuration.Member;
import io.canvass.raft.core.ReplicaKey;

/** Converts {@link NodeStanding} to and from its wire form. Stateless. */
final class Standings {
    private static final int MAX_NODE_ID = 63;

    private Standings() {}

    static Standing encode(NodeStanding standing) {
        Standing.Builder wire = Standing.newBuilder()
                .setNodeId(standing.nodeId())
                .setClusterIdIsExplicit(standing.clusterIdIsExplicit())
                .setUrl(standing.about().url())
                .setMinVersion(standing.about().minVersion())
                .setMaxVersion(standing.about().maxVersion())
                .setFormattedAtMillis(standing.formattedAtMillis());
        standing.clusterId().ifPresent(id -> wire.setClusterId(Uuids.bytes(id)));
        standing.processId().ifPresent(id -> wire.setProcessId(Uuids.bytes(id)));
        if (!standing.replica().directoryId().equals(ReplicaKey.UNASSIGNED)) {
            wire.setDirectoryId(Uuids.bytes(standing.replica().directoryId()));
        }
        switch (standing.state()) {
            case NodeStanding.Unformed unformed -> wire.setUnformed(encode(unformed));
            case NodeStanding.Formed formed ->
                wire.setFormed(Formed.newBuilder()
                        .setConfiguration(encode(formed.configuration()))
                        .setConfigurationIndex(formed.index())
                        .setConfigurationCommitted(formed.committed())
                        .setLeads(formed.leads())
                        .setFounded(formed.founded()));
            case NodeStanding.Joining _ -> wire.setJoining(Joining.getDefaultInstance());
        }
        return wire.build();
    }

    /** @throws IllegalArgumentException if the description is malformed */
    static NodeStanding decode(Standing wire) {
        UUID directory = wire.getDirectoryId().isEmpty()
                ? ReplicaKey.UNASSIGNED
                : uuid(wire.getDirectoryId(), "directory id");
        Optional<UUID> cluster = wire.getClusterId().isEmpty()
                ? Optional.empty()
                : Optional.of(uuid(wire.getClusterId(), "cluster id"));
        NodeStanding.State state = switch (wire.getStateCase()) {
            case UNFORMED -> unformed(wire.getUnformed());
            case FORMED -> formed(wire.getFormed());
            case JOINING -> new NodeStanding.Joining();
            case STATE_NOT_SET -> throw new IllegalArgumentException("its state is missing or unknown to this version");
        };
        if (cluster.isEmpty() && !(state instanceof NodeStanding.Joining)) {
            throw new IllegalArgumentException("it names no cluster");
        }
        return new NodeStanding(
                new ReplicaKey(nodeId(wire.getNodeId()), directory),
                cluster,
                wire.getClusterIdIsExplicit(),
                state,
                About.of(wire.getUrl(), wire.getMinVersion(), wire.getMaxVersion()),
                wire.getFormattedAtMillis(),
                wire.getProcessId().isEmpty() ? Optional.empty() : Optional.of(uuid(wire.getProcessId(), "process id")));
    }

    static UUID uuid(ByteString bytes, String what) {
        return Uuids.of(bytes)
                .orElseThrow(() -> new IllegalArgumentException("its " + what + " has " + bytes.size() + " bytes, not 16"));
    }

    static String nodeId(String nodeId) {
        if (nodeId.isEmpty() || nodeId.length() > MAX_NODE_ID) {
            throw new IllegalArgumentException("its node id has " + nodeId.length() + " characters, not 1 to " + MAX_NODE_ID);
        }
        return nodeId;
    }

    private static Unformed encode(NodeStanding.Unformed unformed) {
        Unformed.Builder wire = Unformed.newBuilder()
                .addAllVoters(Bootstrap.list(unformed.voters()))
                .setConfiguration(encode(unformed.voters()));
        if (!unformed.nextDirectoryId().equals(ReplicaKey.UNASSIGNED)) {
            wire.setNextDirectoryId(Uuids.bytes(unformed.nextDirectoryId()));
        }
        return wire.build();
    }

    private static ByteString encode(Configuration configuration) {
        return ByteString.copyFrom(configuration.encode().array());
    }

    private static NodeStanding.Unformed unformed(Unformed wire) {
        return new NodeStanding.Unformed(
                wire.getConfiguration().isEmpty() ? listed(wire.getVotersList()) : decode(wire.getConfiguration()),
                wire.getNextDirectoryId().isEmpty() ? ReplicaKey.UNASSIGNED : uuid(wire.getNextDirectoryId(), "next directory id"));
    }

    /** Parses the {@code id@host:port} list that earlier releases send. */
    private static Configuration listed(List<String> voters) {
        return Configuration.ofVoters(voters.stream()
                .map(voter -> {
                    int at = voter.indexOf('@');
                    if (at <= 0) {
                        throw new IllegalArgumentException("its list names \"" + voter + "\", which is not id@host:port");
                    }
                    return new Member(ReplicaKey.ofNode(voter.substring(0, at)), voter.substring(at + 1));
                })
                .toList());
    }

    private static Configuration decode(ByteString configuration) {
        return Configuration.decode(Bytes.wrap(configuration.toByteArray()));
    }

    private static NodeStanding.Formed formed(Formed wire) {
        return new NodeStanding.Formed(
                decode(wire.getConfiguration()),
                wire.getConfigurationIndex(),
                wire.getConfigurationCommitted(),
                wire.getLeads(),
                wire.getFounded());
    }
}
