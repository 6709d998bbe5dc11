package io.canvass.raft.exploration;

import java.util.List;
import java.util.SortedSet;

import io.canvass.raft.core.Effect;
import io.canvass.raft.core.Entry;
import io.canvass.raft.core.HardState;
import io.canvass.raft.core.RaftCore;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.core.Role;

/**
 * An immutable state of one replica, with its disk and the history that the checks need. Only copies of its core are
 * stepped.
 *
 * @param clock its own time; the replicas' clocks are independent
 * @param startedAt when its process started
 * @param deadline when the core wants to be woken
 * @param durableToken the last token reported durable to the core
 * @param disk the durable state
 * @param log the core's view of the log
 * @param writes the pending writes
 * @param granted the voters whose pre-vote grants for the open round have arrived
 * @param contact whether a leader was heard since that round began
 * @param resignedEpoch the epoch of the last resignation notice that this process received, or -1
 * @param failover what the inputs of this epoch say about the leader
 */
record Replica(
        ReplicaKey key,
        RaftCore core,
        long boot,
        long clock,
        long startedAt,
        long deadline,
        long durableToken,
        long applied,
        Disk disk,
        List<Entry> log,
        List<Effect.Persist> writes,
        SortedSet<String> granted,
        boolean contact,
        long resignedEpoch,
        FailoverChecker.Memory failover) {

    /** The state that survives a crash. */
    record Disk(HardState state, List<Entry> log) {
        boolean holds(Entry entry) {
            return entry.index() <= log.size() && log.get((int) entry.index() - 1).equals(entry);
        }
    }

    Role role() {
        return core.role();
    }

    long epoch() {
        return core.hardState().epoch();
    }

    boolean leads() {
        return role() instanceof Role.Leader;
    }

    boolean isJustStarted() {
        return clock - startedAt < Cluster.TIMEOUT;
    }
}
