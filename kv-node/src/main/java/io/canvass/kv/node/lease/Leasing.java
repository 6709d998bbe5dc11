package io.canvass.kv.node.lease;

import java.util.Collections;
import java.util.List;

import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.replication.Forwarding;
import io.canvass.kv.node.replication.UnloggedRenewals;
import io.canvass.kv.node.replication.startup.Replica;
import io.canvass.kv.node.support.tasks.GuardedScheduler;
import io.canvass.kv.store.KvStore;
import io.canvass.raft.runtime.Host;

/** The parts that time, renew and expire leases. */
public final class Leasing {
    private final Host host;
    private final LeaseTimes times;
    private final LeaseService service;
    private final Door door = new Door();

    public Leasing(Host host) {
        this.host = host;
        times = new LeaseTimes(host::nanoTime);
        service = new LeaseService(times);
    }

    public LeaseTimes times() {
        return times;
    }

    public Door door() {
        return door;
    }

    /** The gRPC service for the peer port. */
    public LeaseService service() {
        return service;
    }

    /** Called once, before any entry is applied. */
    public void follow(KvStore store) {
        times.attach(store);
    }

    public LeaseDeadlines deadlines(Replica replica) {
        return new LeaderLeaseDeadlines(times, replica, replica, replica.status().clusterId());
    }

    public UnloggedRenewals renewer(Replica replica) {
        RenewalCalls calls = new RenewalCalls(replica, replica.status().clusterId(), replica.status().self());
        return new LeaseRenewer(times, replica, calls);
    }

    /** Answers other nodes, and expires leases until the thread stops. */
    public void start(Replica replica, Forwarding forwarding, KvProperties settings, ExpiryListener listener, GuardedScheduler thread) {
        service.attach(replica.status().clusterId(), replica);
        LeaseExpirer expirer = new LeaseExpirer(
                replica,
                times,
                () -> times.reached().appliedEpoch(),
                () -> new LeaseExpirer.Progress(
                        Collections.max(List.of(replica.node().stalledFor(), forwarding.service().stalledFor())),
                        replica.node().unreachedFor()),
                new LeaseExpirer.Timing(
                        settings.lease().tick(), settings.raft().electionTimeout(), host::currentTimeMillis),
                listener,
                thread);
        RenewalCalls leader = new RenewalCalls(replica, replica.status().clusterId(), replica.status().self());
        thread.every(settings.lease().tick(), () -> door.report(replica.leadership(), times.hindrances(), leader::reportDoor));
        thread.every(settings.lease().tick(), expirer::tick);
    }
}
