package io.canvass.raft.simulation;

import java.util.HashMap;
import java.util.Map;

/** Checks that state machines have the same hash at the same index, however they reached it. */
final class StateHashes implements Observer {
    /** The first hash seen at each index. */
    private final Map<Long, Long> hashes = new HashMap<>();

    @Override
    public void started(SimulatedReplica replica) {
        judge(replica, replica.applied());
    }

    @Override
    public void installed(SimulatedReplica replica) {
        judge(replica, replica.applied());
    }

    @Override
    public void applied(SimulatedReplica replica, long index) {
        if (index == replica.applied()) {
            judge(replica, index);
        }
    }

    private void judge(SimulatedReplica replica, long index) {
        long hash = replica.running().state().hash();
        Long first = hashes.putIfAbsent(index, hash);
        if (first != null && first != hash) {
            throw new InvariantViolation("SameLogSameState", replica.key() + " has another state at index " + index);
        }
    }
}
