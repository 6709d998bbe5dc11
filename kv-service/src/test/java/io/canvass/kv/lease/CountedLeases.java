package io.canvass.kv.lease;

import java.util.function.LongSupplier;

import io.canvass.kv.replica.PeerAccess;
import io.canvass.kv.replica.RaftAccess;
import io.canvass.kv.replica.UnloggedRenewals;
import io.canvass.kv.store.KvStore;
import io.canvass.raft.simulation.CountedCluster;

/** The real parts that renew leases on one node, without the expirer's thread. */
public record CountedLeases(LeaseService service, UnloggedRenewals renewer) {
    public static CountedLeases of(KvStore store, RaftAccess raft, PeerAccess peers, LongSupplier nanoTime) {
        LeaseTimes times = new LeaseTimes(nanoTime);
        times.attach(store);
        if (raft.leadership().here()) {
            times.clock().lead(raft.leadership().epoch(), times.nanoTime(), CountedCluster.ELECTION_TIMEOUT_NANOS);
        }
        LeaseService service = new LeaseService(times);
        service.attach(raft.status().clusterId());
        ExtendCalls calls = new ExtendCalls(peers, raft.status().clusterId());
        return new CountedLeases(service, new LeaseRenewer(times, raft, calls));
    }
}
