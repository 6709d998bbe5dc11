package io.canvass.kv.node.cluster.membership;

import java.util.Optional;
import java.util.UUID;

import com.google.protobuf.ByteString;
import io.canvass.kv.node.replication.Uuids;
import io.canvass.proto.kv.v1.Formed;
import io.canvass.proto.kv.v1.Joining;
import io.canvass.proto.kv.v1.Standing;
import io.canvass.proto.kv.v1.Unformed;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.ReplicaKey;

/** Converts {@link NodeInfo} to and from its wire form. Stateless. */
final class NodeInfoCodec {
    private static final int MAX_NODE_ID = 63;

    private NodeInfoCodec() {}

    static Standing encode(NodeInfo info) {
        Standing.Builder wire = Standing.newBuilder()
                .setNodeId(info.nodeId())
                .setClusterIdIsExplicit(info.clusterIdIsExplicit())
                .setUrl(info.metadata().url())
                .setMinVersion(info.metadata().minVersion())
                .setMaxVersion(info.metadata().maxVersion())
                .setFormattedAtMillis(info.formattedAtMillis())
                .setInitialVersion(info.initialVersion());
        info.clusterId().ifPresent(id -> wire.setClusterId(Uuids.bytes(id)));
        info.processId().ifPresent(id -> wire.setProcessId(Uuids.bytes(id)));
        if (!info.replica().directoryId().equals(ReplicaKey.UNASSIGNED)) {
            wire.setDirectoryId(Uuids.bytes(info.replica().directoryId()));
        }
        switch (info.state()) {
            case NodeInfo.Unformed unformed -> wire.setUnformed(encode(unformed));
            case NodeInfo.Formed formed ->
                wire.setFormed(Formed.newBuilder()
                        .setConfiguration(encode(formed.configuration()))
                        .setConfigurationIndex(formed.index())
                        .setConfigurationCommitted(formed.committed())
                        .setLeads(formed.leads())
                        .setFounded(formed.founded()));
            case NodeInfo.Joining _ -> wire.setJoining(Joining.getDefaultInstance());
        }
        return wire.build();
    }

    /** @throws IllegalArgumentException if the description is malformed */
    static NodeInfo decode(Standing wire) {
        UUID directory = wire.getDirectoryId().isEmpty()
                ? ReplicaKey.UNASSIGNED
                : uuid(wire.getDirectoryId(), "directory id");
        Optional<UUID> cluster = wire.getClusterId().isEmpty()
                ? Optional.empty()
                : Optional.of(uuid(wire.getClusterId(), "cluster id"));
        NodeInfo.State state = switch (wire.getStateCase()) {
            case UNFORMED -> unformed(wire.getUnformed());
            case FORMED -> formed(wire.getFormed());
            case JOINING -> new NodeInfo.Joining();
            case STATE_NOT_SET -> throw new IllegalArgumentException("its state is missing or unknown to this version");
        };
        if (cluster.isEmpty() && !(state instanceof NodeInfo.Joining)) {
            throw new IllegalArgumentException("it names no cluster");
        }
        return new NodeInfo(
                new ReplicaKey(nodeId(wire.getNodeId()), directory),
                cluster,
                wire.getClusterIdIsExplicit(),
                state,
                MemberMetadata.of(wire.getUrl(), wire.getMinVersion(), wire.getMaxVersion()),
                wire.getFormattedAtMillis(),
                wire.getProcessId().isEmpty() ? Optional.empty() : Optional.of(uuid(wire.getProcessId(), "process id")),
                wire.getInitialVersion());
    }

    static UUID uuid(ByteString bytes, String what) {
        return Uuids.of(bytes)
                .orElseThrow(() -> new IllegalArgumentException("its " + what + " is " + bytes.size()
                        + " bytes long, but must be 16"));
    }

    static String nodeId(String nodeId) {
        if (nodeId.isEmpty() || nodeId.length() > MAX_NODE_ID) {
            throw new IllegalArgumentException("its node id is " + nodeId.length() + " characters long, but the length must"
                    + " be from 1 to " + MAX_NODE_ID);
        }
        return nodeId;
    }

    private static Unformed encode(NodeInfo.Unformed unformed) {
        Unformed.Builder wire = Unformed.newBuilder().setConfiguration(encode(unformed.voters()));
        if (!unformed.nextDirectoryId().equals(ReplicaKey.UNASSIGNED)) {
            wire.setNextDirectoryId(Uuids.bytes(unformed.nextDirectoryId()));
        }
        return wire.build();
    }

    private static ByteString encode(Configuration configuration) {
        return ByteString.copyFrom(configuration.encode().array());
    }

    private static NodeInfo.Unformed unformed(Unformed wire) {
        return new NodeInfo.Unformed(
                decode(wire.getConfiguration()),
                wire.getNextDirectoryId().isEmpty() ? ReplicaKey.UNASSIGNED : uuid(wire.getNextDirectoryId(), "next directory id"));
    }

    private static Configuration decode(ByteString configuration) {
        return Configuration.decode(Bytes.wrap(configuration.toByteArray()));
    }

    private static NodeInfo.Formed formed(Formed wire) {
        return new NodeInfo.Formed(
                decode(wire.getConfiguration()),
                wire.getConfigurationIndex(),
                wire.getConfigurationCommitted(),
                wire.getLeads(),
                wire.getFounded());
    }
}
