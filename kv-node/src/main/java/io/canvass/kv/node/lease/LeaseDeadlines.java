package io.canvass.kv.node.lease;

import java.time.Duration;
import java.util.Collection;
import java.util.Map;

/** Reports the remaining time of leases, which only the leader knows. Thread-safe. */
public interface LeaseDeadlines {
    /** Maximum number of leases per call. */
    int MAX_LEASES = 1000;

    /**
     * Returns the remaining milliseconds by lease ID, with 0 for an expired lease. A lease is omitted if there is no
     * leader, or the leader was just elected. Waits at most a second for the leader.
     *
     * @param leases at most {@link #MAX_LEASES} lease IDs
     */
    Map<Long, Long> remainingMillis(Collection<Long> leases, Whom whom);

    /** Like {@link #remainingMillis} for {@link Whom#LEADER}, but waits longer by the given time. */
    default Map<Long, Long> askLeader(Collection<Long> leases, Duration extraWait) {
        return remainingMillis(leases, Whom.LEADER);
    }

    /** Which node to ask. */
    enum Whom {
        /** The leader, which may be this node. */
        LEADER,
        /** Only this node, so the call never waits. */
        THIS_NODE
    }
}
