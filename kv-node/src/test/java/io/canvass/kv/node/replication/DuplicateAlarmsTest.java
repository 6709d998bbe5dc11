package io.canvass.kv.node.replication;

import java.util.Map;
import java.util.TreeMap;

import io.canvass.kv.store.AlarmTexts;
import io.grpc.Channel;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class DuplicateAlarmsTest {
    private final Map<String, String> found = new TreeMap<>();

    private final PeerAccess peers = new PeerAccess() {
        @Override
        public Channel channelTo(String nodeId) {
            throw new IllegalArgumentException("no peer " + nodeId);
        }

        @Override
        public Map<String, Long> refusals() {
            return Map.of();
        }

        @Override
        public Map<String, String> duplicates() {
            return Map.copyOf(found);
        }

        @Override
        public void forgetDuplicates() {
            found.remove(Statuses.replica(3).toString());
        }
    };

    @Test
    void aPeersDuplicateAlarmCanBeClearedButThisNodesCannot() {
        DuplicateAlarms alarms = new DuplicateAlarms(peers, new FakeRaft(Statuses.follower().get()));
        assertThat(alarms.current()).isEmpty();
        assertThat(alarms.remembered()).isEmpty();

        found.put(Statuses.follower().get().self().toString(), "This node was refused");
        found.put(Statuses.replica(3).toString(), "Two processes run as kv-3");
        assertThat(AlarmTexts.of(alarms.current())).containsExactly("DUPLICATE_NODE: This node was refused");
        assertThat(AlarmTexts.of(alarms.remembered())).containsExactly("DUPLICATE_NODE: Two processes run as kv-3");

        alarms.forget();
        assertThat(alarms.current()).hasSize(1);
        assertThat(alarms.remembered()).isEmpty();
    }
}
