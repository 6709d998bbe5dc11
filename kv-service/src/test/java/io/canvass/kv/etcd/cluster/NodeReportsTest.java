package io.canvass.kv.etcd.cluster;

import java.util.List;
import java.util.Map;
import java.util.UUID;

import io.canvass.kv.etcd.call.EtcdIds;
import io.canvass.kv.node.cluster.control.LocalView;
import io.canvass.kv.node.replication.Alarms;
import io.canvass.kv.node.replication.Statuses;
import io.canvass.proto.etcd.AlarmMember;
import io.canvass.proto.etcd.AlarmType;
import io.canvass.proto.etcd.StatusResponse;
import io.canvass.proto.kv.v1.Alarm;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.ReplicaKey;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

/** IDs, status and alarms in the states that a healthy node never has. kv-1 follows kv-0. */
class NodeReportsTest {
    private static final Alarm DISK_LOW = Alarms.of("DISK_LOW", "low");
    private static final Alarm CORRUPT = Alarms.of("CORRUPT", "damaged");

    private final EtcdIds ids = new EtcdIds(view(Statuses.follower()));

    private static LocalView view(Statuses status, Alarm... alarms) {
        return new LocalView(status::get, () -> List.of(alarms));
    }

    private long id(int number) {
        return ids.of(new LocalView.Identity("kv-" + number, Statuses.replica(number).directoryId()));
    }

    private StatusResponse status(Statuses status, Alarm... alarms) {
        return new NodeReports(view(status, alarms), ids, () -> Map.of("state", 0L, "raft", 99L)).status().build();
    }

    private List<AlarmMember> alarms(Map<String, List<Alarm>> all) {
        return EtcdAlarms.of(all, view(Statuses.follower()).state(), ids);
    }

    @Test
    void idsArePositiveAndChangeWithTheDirectory() {
        long replaced = ids.of(new LocalView.Identity("kv-1", new UUID(1, 1)));
        assertThat(List.of(ids.cluster(), id(0), id(1), id(2), replaced)).doesNotHaveDuplicates().allMatch(id -> id > 0);
        assertThat(ids.self()).isEqualTo(id(1));
    }

    @Test
    void membersHaveTheirIdsBeforeTheConfigurationNamesTheirDirectories() {
        Configuration unnamed = Configuration.ofVoters(Statuses.CONFIGURATION.voters().stream()
                .map(member -> member.as(ReplicaKey.ofNode(member.key().nodeId())))
                .toList());
        assertThat(view(Statuses.follower().configuration(unnamed, 1, true)).state().members())
                .map(member -> ids.of(member.identity()))
                .containsExactly(id(0), id(1), id(2));
    }

    @Test
    void anObserverReportsItsLeaderAndASizeThatCanBeDividedBy() {
        StatusResponse status = status(Statuses.follower().observer());
        assertThat(status.getLeader()).isEqualTo(id(0));
        assertThat(status.getIsLearner()).isTrue();
        assertThat(status.getRaftTerm()).isEqualTo(7);
        assertThat(status.getDbSize()).isEqualTo(1);
        assertThat(status.getErrorsList()).isEmpty();
    }

    @Test
    void aMissingLeaderAndDamagedDataAreErrorsOfTheStatus() {
        StatusResponse status = status(Statuses.follower().noLeader(5000), CORRUPT);
        assertThat(status.getLeader()).isZero();
        assertThat(status.getErrorsList()).containsExactly("etcdserver: no leader", "memberID:" + id(1) + " alarm:CORRUPT ");
    }

    @Test
    void lowDiskSpaceIsAnAlarmOnlyWhileTheLeaderRefusesWrites() {
        assertThat(alarms(Map.of("kv-2", List.of(DISK_LOW)))).isEmpty();
        assertThat(alarms(Map.of("kv-0", List.of(DISK_LOW, DISK_LOW), "kv-2", List.of(DISK_LOW))))
                .extracting(AlarmMember::getMemberID, AlarmMember::getAlarm)
                .containsExactly(tuple(id(0), AlarmType.NOSPACE), tuple(id(2), AlarmType.NOSPACE));
    }

    @Test
    void otherAlarmsAndPastDamageAreNotShown() {
        Alarm past = CORRUPT.toBuilder().setRemembered(true).build();
        assertThat(alarms(Map.of("kv-0", List.of(Alarms.of("DISK_SLOW", "slow"), past), "kv-2", List.of(CORRUPT))))
                .extracting(AlarmMember::getMemberID, AlarmMember::getAlarm)
                .containsExactly(tuple(id(2), AlarmType.CORRUPT));
    }
}
