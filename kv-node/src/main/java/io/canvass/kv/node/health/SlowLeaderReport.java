package io.canvass.kv.node.health;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

import io.canvass.kv.node.replication.Alarms;
import io.canvass.proto.kv.v1.Alarm;
import io.canvass.raft.progress.SlowLeader;

/** Tells operators that this node is a slow leader, and why it stays. */
final class SlowLeaderReport {
    /** A handover takes seconds, and a leader looks at its own traffic twice in this time. */
    private static final Duration ALARM_AFTER = Duration.ofMinutes(1);

    private SlowLeaderReport() {}

    /** The health report's {@code speed}. */
    static Map<String, Object> of(Optional<SlowLeader> slow) {
        Map<String, Object> report = new LinkedHashMap<>();
        report.put("slow", slow.isPresent());
        slow.ifPresent(leader -> {
            report.put("sinceMs", Duration.ofNanos(leader.nanos()).toMillis());
            report.put("stays", leader.why().name());
            report.put("detail", describe(leader));
        });
        return report;
    }

    static Optional<Alarm> alarm(SlowLeader leader) {
        return Optional.of(Alarms.of("LEADER_SLOW", describe(leader)))
                .filter(_ -> leader.nanos() >= ALARM_AFTER.toNanos());
    }

    static String describe(SlowLeader leader) {
        return "The leader has been slow for " + NodeStatus.formatAge(Duration.ofNanos(leader.nanos()).toMillis())
                + ". It stays " + switch (leader.why()) {
                    case CHECKING -> "while it looks for the reason, or hands over";
                    case OWN_TRAFFIC -> "because its own traffic fills its link";
                    case OPERATOR -> "for five minutes after an operator's transfer";
                    case EARLIER_ATTEMPT -> "until the wait after an earlier handover is over";
                };
    }
}
