package io.canvass.kv.node.simulation;

import java.time.Duration;
import java.util.List;
import java.util.Map;

import io.canvass.kv.node.cluster.reports.Overview;
import io.canvass.kv.node.health.NodeReports;
import io.canvass.proto.kv.v1.AdminRequest;
import io.canvass.proto.kv.v1.Alarm;
import io.canvass.proto.kv.v1.TransferLeadership;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** What an operator sees of a slow leader that stays. */
@Tag("full")
class SlowLeaderReportsTest {
    @Test
    void healthAndTheConsoleSayWhyItStaysAndAnAlarmFollowsAfterAMinute() {
        try (ReportedCluster world = new ReportedCluster(1, 3)) {
            int first = world.run.leader().orElseThrow();
            int far = (first + 1) % 3;
            assertThat(world.reports(first).health()).containsEntry("speed", Map.of("slow", false));
            assertThat(world.reports(far).health()).doesNotContainKey("speed");
            world.run.delayLinks(far, () -> Duration.ofMillis(100).toNanos());
            world.pass(5000);
            NodeProcess asked = world.cluster.process(first).orElseThrow();
            AdminRequest transfer =
                    AdminRequest.newBuilder().setTransfer(TransferLeadership.newBuilder().setTo("n" + far)).build();
            var _ = asked.run(() -> asked.node.admin.ask(transfer, Duration.ofSeconds(10)));
            NodeReports reports = world.reports(far);

            world.pass(55_000);
            assertThat(reports.health().get("speed")).asInstanceOf(InstanceOfAssertFactories.MAP)
                    .containsEntry("slow", true).containsEntry("stays", "OPERATOR");
            assertThat(reports.answer().getStatus().getSlowLeader()).endsWith("after an operator's transfer");
            assertThat(alarms(reports)).isEmpty();

            world.pass(35_000);
            assertThat(alarms(reports)).containsExactly("LEADER_SLOW");
            assertThat(reports.gauge("kv.alarms", "kind", "leader_slow")).isOne();
            assertThat(new Overview(world.survey(first)).tolerance().failures()).isOne();

            world.repair(far);
            world.pass(15_000);
            assertThat(reports.health()).containsEntry("speed", Map.of("slow", false));
            assertThat(alarms(reports)).isEmpty();
        }
    }

    private static List<String> alarms(NodeReports reports) {
        return reports.answer().getAlarmsList().stream().map(Alarm::getCode).toList();
    }
}
