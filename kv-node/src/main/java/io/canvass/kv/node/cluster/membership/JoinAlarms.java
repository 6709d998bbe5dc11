package io.canvass.kv.node.cluster.membership;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

import io.canvass.kv.node.replication.Alarms;
import io.canvass.proto.kv.v1.Alarm;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.ReplicaKey;

/** Alarms about nodes that try to take an existing member's place. Thread-safe. */
final class JoinAlarms {
    /** An alarm expires after this time. A node that keeps asking to join renews the alarm every second. */
    static final Duration RENEWED_WITHIN = Duration.ofSeconds(10);
    /** A replacement alarm lasts longer, so that an operator sees it before discarding the old disk. */
    static final Duration REPLACEMENT = Duration.ofHours(1);

    private final LongSupplier nanoTime;
    // Guarded by this. Limited to the maximum number of members.
    private final Map<ReplicaKey, Raised> alarms = new LinkedHashMap<>();

    private record Raised(Alarm alarm, long untilNanos) {}

    JoinAlarms(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    void twoNodes(ReplicaKey applicant, String why) {
        raise(applicant, Alarms.of("SAME_NODE_ID", why), RENEWED_WITHIN);
    }

    void copied(ReplicaKey applicant, String why) {
        raise(applicant, Alarms.of("DUPLICATE_NODE", why), RENEWED_WITHIN);
    }

    void waits(ReplicaKey applicant, String why) {
        raise(applicant, Alarms.of("DISK_REPLACED", why), RENEWED_WITHIN);
    }

    void replaced(ReplicaKey lost, ReplicaKey by) {
        raise(by, Alarms.of("MEMBER_REPLACED", "Node " + by + " has replaced " + lost + ", which was not connected. If the old"
                + " disk still exists, keep it until the new member has caught up"), REPLACEMENT);
    }

    private synchronized void raise(ReplicaKey applicant, Alarm alarm, Duration lasting) {
        if (alarms.containsKey(applicant) || alarms.size() < Configuration.MAX_MEMBERS) {
            alarms.put(applicant, new Raised(alarm, nanoTime.getAsLong() + lasting.toNanos()));
        }
    }

    synchronized List<Alarm> current() {
        long now = nanoTime.getAsLong();
        alarms.values().removeIf(alarm -> now - alarm.untilNanos() >= 0);
        return alarms.values().stream().map(Raised::alarm).toList();
    }
}
