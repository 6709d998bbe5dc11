package io.canvass.kv.etcd.cluster;

import java.util.Map;

import io.canvass.kv.etcd.call.EtcdError;
import io.canvass.kv.etcd.call.EtcdIds;
import io.canvass.kv.node.cluster.control.LocalView;
import io.canvass.kv.node.health.StorageSizes;
import io.canvass.proto.etcd.AlarmMember;
import io.canvass.proto.etcd.StatusResponse;
import org.springframework.stereotype.Component;

/** Describes this node as etcd's status does. It asks no other node. Thread-safe. */
@Component
public final class NodeReports {
    /** Clients parse three numbers. Below 3.5.13, kube-apiserver does not serve consistent lists from its cache. */
    public static final String VERSION = "3.6.0";

    private final LocalView view;
    private final EtcdIds ids;
    private final StorageSizes sizes;

    NodeReports(LocalView view, EtcdIds ids, StorageSizes sizes) {
        this.view = view;
        this.ids = ids;
        this.sizes = sizes;
    }

    /** The status without its header. */
    StatusResponse.Builder status() {
        LocalView.State state = view.state();
        // etcdctl divides by the size.
        long bytes = Math.max(1, sizes.bytes().getOrDefault("state", 0L));
        StatusResponse.Builder status = StatusResponse.newBuilder()
                .setVersion(VERSION)
                .setStorageVersion(VERSION)
                .setDbSize(bytes)
                .setDbSizeInUse(bytes)
                .setLeader(state.leader().map(ids::of).orElse(0L))
                .setRaftIndex(state.commitIndex())
                .setRaftTerm(state.epoch())
                .setRaftAppliedIndex(state.appliedIndex())
                .setIsLearner(!state.voter());
        if (state.leader().isEmpty()) {
            status.addErrors(EtcdError.NO_LEADER.status().getDescription());
        }
        for (AlarmMember alarm : EtcdAlarms.of(Map.of(state.self().nodeId(), view.alarms()), state, ids)) {
            status.addErrors("memberID:" + alarm.getMemberID() + " alarm:" + alarm.getAlarm() + " ");
        }
        return status;
    }
}
