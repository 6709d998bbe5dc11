package io.canvass.kv.admin;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

import io.canvass.proto.kv.v1.Alarm;

/**
 * Collects the problems that members report about themselves. A member that is stopping or low on disk space still
 * answers heartbeats, but the cluster must not depend on it when another node stops.
 */
final class VoterFaults {
    /** A node with one of these alarms cannot acknowledge writes, or soon will not. */
    private static final Set<String> DISQUALIFYING =
            Set.of("CORRUPT", "STUCK", "DISK_LOW", "DISK_SLOW", "DISK_UNKNOWN");

    private final ClusterAlarms alarms;

    VoterFaults(ClusterAlarms alarms) {
        this.alarms = alarms;
    }

    /** Returns each member's problem as a phrase, by node ID. Waits at most two seconds. */
    Map<String, String> ask() throws InterruptedException {
        Map<String, String> faults = new TreeMap<>();
        for (ClusterAlarms.Member member : alarms.ask(false)) {
            faultOf(member).ifPresent(fault -> faults.put(member.id(), fault));
        }
        return faults;
    }

    private static Optional<String> faultOf(ClusterAlarms.Member member) {
        String id = member.id();
        if (!member.silent().isEmpty()) {
            return member.silent().equals(ClusterAlarms.OLDER_RELEASE)
                    ? Optional.empty()
                    : Optional.of(id + " did not report its health: " + member.silent());
        }
        Optional<Alarm> alarm = member.alarms().stream()
                .filter(raised -> DISQUALIFYING.contains(raised.getCode()))
                .findFirst();
        return alarm.map(raised -> id + " has the alarm " + raised.getCode() + " (" + raised.getDetail() + ")")
                .or(() -> Optional.of(member.notReady())
                        .filter(why -> !why.isEmpty())
                        .map(why -> id + " is not ready (" + why + ")"));
    }
}
