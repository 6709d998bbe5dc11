package io.canvass.kv.node.cluster.membership;

import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import io.canvass.kv.node.replication.Uuids;
import io.canvass.proto.kv.v1.Joining;
import io.canvass.proto.kv.v1.Standing;
import io.canvass.proto.kv.v1.Unformed;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.ReplicaKey;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class NodeInfoCodecTest {
    private static final UUID CLUSTER = new UUID(7, 8);
    private static final ReplicaKey REPLICA = new ReplicaKey("kv-2", new UUID(3, 4));

    static Stream<NodeInfo> aDescriptionSurvivesARoundTrip() {
        MemberMetadata metadata = MemberMetadata.of("http://kv-2:8080", 0, 2);
        Configuration configuration =
                Configuration.ofVoters(List.of(metadata.of(REPLICA, "kv-2:9080", Configuration.Promotion.AUTO)));
        return Stream.of(
                new NodeInfo(
                        ReplicaKey.ofNode("kv-2"), Optional.of(CLUSTER), true,
                        new NodeInfo.Unformed(configuration, new UUID(5, 6)), metadata),
                new NodeInfo(
                        REPLICA, Optional.of(CLUSTER), true, new NodeInfo.Unformed(configuration, ReplicaKey.UNASSIGNED), metadata,
                        17, Optional.of(new UUID(8, 9)), 15),
                new NodeInfo(
                        REPLICA, Optional.of(CLUSTER), false,
                        new NodeInfo.Formed(configuration, 17, true, true, false), metadata),
                new NodeInfo(REPLICA, Optional.empty(), false, new NodeInfo.Joining(), MemberMetadata.of("", 1, 1)));
    }

    @ParameterizedTest
    @MethodSource
    void aDescriptionSurvivesARoundTrip(NodeInfo info) {
        assertThat(NodeInfoCodec.decode(NodeInfoCodec.encode(info))).isEqualTo(info);
    }

    static Stream<Standing> aMalformedDescriptionIsRejected() {
        Standing sound = Standing.newBuilder()
                .setNodeId("kv-2")
                .setClusterId(Uuids.bytes(CLUSTER))
                .setUnformed(Unformed.getDefaultInstance())
                .build();
        return Stream.of(
                sound.toBuilder().clearUnformed().build(),
                sound.toBuilder().clearClusterId().build(),
                sound.toBuilder().setClusterId(ByteString.copyFromUtf8("short")).build(),
                sound.toBuilder().setDirectoryId(ByteString.copyFromUtf8("short")).build(),
                sound.toBuilder().setNodeId("").build(),
                sound.toBuilder().setNodeId("x".repeat(64)).build(),
                sound.toBuilder().setUrl("x".repeat(2049)).build(),
                sound.toBuilder().setMinVersion(2).setMaxVersion(1).build(),
                sound.toBuilder().setMaxVersion(-1).build(),
                sound.toBuilder().setMaxVersion(1 << 16).build(),
                sound.toBuilder().setFormed(io.canvass.proto.kv.v1.Formed.getDefaultInstance()).build());
    }

    @ParameterizedTest
    @MethodSource
    void aMalformedDescriptionIsRejected(Standing wrong) {
        assertThatThrownBy(() -> NodeInfoCodec.decode(wrong)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void onlyAJoiningNodeMayOmitTheClusterId() {
        Standing joining = Standing.newBuilder().setNodeId("kv-9").setJoining(Joining.getDefaultInstance()).build();
        assertThat(NodeInfoCodec.decode(joining).clusterId()).isEmpty();
    }
}
