package io.canvass.kv.node.cluster.control;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import io.canvass.kv.node.cluster.reports.Tolerance;
import io.canvass.kv.node.cluster.reports.Tolerance.Fault;
import io.canvass.kv.node.replication.ReplicationException;
import io.canvass.proto.kv.v1.AdminReply;

/**
 * Collects the problems that members report about themselves. A member that is stopping or low on disk space still
 * answers heartbeats, but the cluster must not depend on it when another node stops.
 */
final class VoterFaults {
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    /** A description must reach a follower before that gives up on its leader. */
    private static final Duration BRIEFLY = Duration.ofMillis(500);

    private final ClusterAlarms alarms;

    VoterFaults(ClusterAlarms alarms) {
        this.alarms = alarms;
    }

    /**
     * Returns each member's problem, by node ID. Waits at most two seconds, and then takes silence as a problem.
     *
     * @throws RefusedException if too many queries are in progress
     */
    Map<String, Fault> ask(Collection<String> ids) throws InterruptedException {
        try {
            return faults(alarms.askOnly(ids, PATIENCE));
        } catch (ReplicationException e) {
            throw new RefusedException(AdminReply.Refusal.OVERLOADED, String.valueOf(e.getMessage()));
        }
    }

    /** Like {@link #ask}, but leaves out what cannot be learned quickly. */
    Map<String, Fault> askBriefly(Collection<String> ids) throws InterruptedException {
        try {
            return faults(alarms.askOnly(ids, BRIEFLY).stream().filter(member -> member.silent().isEmpty()).toList());
        } catch (ReplicationException _) {
            return Map.of();
        }
    }

    private static Map<String, Fault> faults(List<ClusterAlarms.Member> members) {
        Map<String, Fault> faults = new TreeMap<>();
        for (ClusterAlarms.Member member : members) {
            faultOf(member).ifPresent(fault -> faults.put(member.id(), fault));
        }
        return faults;
    }

    private static Optional<Fault> faultOf(ClusterAlarms.Member member) {
        String id = member.id();
        if (!member.silent().isEmpty()) {
            return Optional.of(Fault.of(id + " did not report its health: " + member.silent()));
        }
        return Tolerance.reportedFault(id, member.alarms(), member.notReady());
    }
}
