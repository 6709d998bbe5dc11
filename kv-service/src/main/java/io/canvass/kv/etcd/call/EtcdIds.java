package io.canvass.kv.etcd.call;

import java.nio.charset.StandardCharsets;
import java.util.UUID;

import io.canvass.kv.node.cluster.control.LocalView;
import org.springframework.stereotype.Component;

/**
 * The numbers by which etcd's clients know the cluster and its members. Every node computes the same ones. They are positive,
 * so that clients without unsigned numbers can parse them. Thread-safe, and never blocks.
 */
@Component
public final class EtcdIds {
    private final UUID clusterId;
    private final long cluster;
    private final long self;

    public EtcdIds(LocalView view) {
        LocalView.State state = view.state();
        clusterId = state.clusterId();
        cluster = number(clusterId.toString());
        self = of(state.self());
    }

    public long cluster() {
        return cluster;
    }

    public long self() {
        return self;
    }

    /** As in etcd, a member that gets a new data directory gets a new ID. */
    public long of(LocalView.Identity member) {
        // The node ID tells members apart whose directories are not known yet.
        return number(clusterId + "/" + member.nodeId() + "/" + member.directoryId());
    }

    private static long number(String name) {
        UUID hash = UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
        return Math.max(1, (hash.getMostSignificantBits() ^ hash.getLeastSignificantBits()) >>> 1);
    }
}
