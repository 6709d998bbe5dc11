package io.canvass.kv.etcd.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.canvass.kv.etcd.call.EtcdIds;
import io.canvass.kv.node.cluster.control.LocalView;
import io.canvass.proto.etcd.AlarmMember;
import io.canvass.proto.etcd.AlarmType;
import io.canvass.proto.kv.v1.Alarm;

/** Translates alarms into etcd's two. No other alarm is shown, because any alarm fails {@code etcdctl endpoint health}. */
final class EtcdAlarms {
    private static final String DISK_LOW = "DISK_LOW";
    private static final String CORRUPT = "CORRUPT";

    private EtcdAlarms() {}

    /** @param alarms the alarms by node ID */
    static List<AlarmMember> of(Map<String, List<Alarm>> alarms, LocalView.State state, EtcdIds ids) {
        // The leader has this alarm exactly while it refuses writes. One full follower refuses nothing.
        boolean refusesWrites = state.leader().filter(leader -> has(alarms, leader, DISK_LOW)).isPresent();
        List<AlarmMember> found = new ArrayList<>();
        for (LocalView.Member member : state.members()) {
            AlarmMember.Builder alarm = AlarmMember.newBuilder().setMemberID(ids.of(member.identity()));
            if (refusesWrites && has(alarms, member.identity(), DISK_LOW)) {
                found.add(alarm.setAlarm(AlarmType.NOSPACE).build());
            }
            if (has(alarms, member.identity(), CORRUPT)) {
                found.add(alarm.setAlarm(AlarmType.CORRUPT).build());
            }
        }
        return found;
    }

    private static boolean has(Map<String, List<Alarm>> alarms, LocalView.Identity member, String code) {
        return alarms.getOrDefault(member.nodeId(), List.of()).stream()
                .anyMatch(alarm -> alarm.getCode().equals(code) && !alarm.getRemembered());
    }
}
