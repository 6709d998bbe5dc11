package io.canvass.kv.e2e.benchmark;

import java.util.List;

/** What the comparison measures. */
final class Rows {
    private static final double ELECTION_TIMEOUT_MILLIS = 1000;

    private Rows() {}

    /** The other rows need the keys of the first. The faults come last, because they restart a node. */
    static List<Row> all(Floor floor, String tool, int pairs) {
        double read = floor.millis(1, 0);
        double write = floor.millis(1, 1);
        double reads = Workloads.CALLERS * 1000 / read;
        double writes = Workloads.CALLERS * 1000 / write;
        // Two of three writes must first reach the leader, which then waits for an acknowledgement.
        double leaderEvent = floor.millis(1.5, 1);
        double farRead = floor.inRegions().millis(1, 0);
        double farWrite = floor.inRegions().millis(1, 1);
        double handover = floor.millis(2, 2);
        double election = floor.millis(3, 2);
        Row.Run mixed = Workloads::mixed;
        Row.Run events = Workloads.events(200);
        Row.Run regions = Workloads.inRegions(Workloads::mixedOnFollowers);
        Row.Run farFollower = Workloads::mixedWithFarFollower;
        return List.of(
                rate("load", "Loading keys, in transactions of 100", Double.NaN, SizeRuns.loading(pairs)),
                time("read", "One caller's read", read, Workloads.oneCaller(store -> store.calls()::get)),
                time("write", "One caller's write", write, Workloads.oneCaller(store -> store.calls()::put)),
                time("mixed", "A read among 500 mixed calls a second", read, mixed),
                time("mixed-write", "A write among 500 mixed calls a second", write, mixed).ofSecondSample(),
                time("event", "From a write to its event on the slower follower", write, events),
                time("leader-event", "From a write to its event on the leader", leaderEvent, events).ofSecondSample(),
                time("renew", "A lease renewal", read, Workloads::renewals),
                rate("lock", "A lock passed among six callers", 1000 / write, Workloads::lock),
                time("region-read", "Regions: a read on a follower", farRead, regions),
                time("region-write", "Regions: a write through a follower", farWrite, regions).ofSecondSample(),
                time("region-event", "Regions: from a write to its event on the slower follower", farWrite,
                        Workloads.inRegions(Workloads.events(50))),
                rate("region-lock", "Regions: a lock passed among six callers", 1000 / farWrite,
                        Workloads.inRegions(Workloads::lock)),
                time("near-read", "One far follower: a read on the other nodes", read, farFollower),
                time("far-read", "One far follower: a read on that follower", farRead, farFollower).ofSecondSample(),
                time("idle", "CPU time of an idle cluster in a second", Double.NaN, Workloads::idle),
                rate("reads", "Reads, 64 callers", reads, Workloads.fullLoad(store -> store.calls()::get)),
                rate("writes", "Writes, 64 callers", writes, Workloads.fullLoad(store -> store.calls()::put)),
                rate("rest-reads", "REST reads, 64 callers", reads, Workloads.fullLoad(store -> store.rest()::get)),
                rate("rest-writes", "REST writes, 64 callers", writes, Workloads.fullLoad(store -> store.rest()::put)),
                time("page", "A page of 500 keys under writes", read, SizeRuns::pages),
                new Row("memory", "Memory of a node under load", Row.Unit.MEGABYTES, Double.NaN,
                        (store, _) -> Workloads.memory(store), 0),
                new Row("disk", "Disk space of a node", Row.Unit.MEGABYTES, Double.NaN, SizeRuns.disk(), 0),
                rate("tool-put", "etcd's tool: put", writes,
                        new EtcdTool(tool, "put", "--key-space-size=" + Keys.COUNT, "--val-size=" + Keys.VALUE_BYTES)),
                rate("tool-range", "etcd's tool: range", reads, new EtcdTool(tool, "range", Keys.name(0).toStringUtf8())),
                rate("tool-lease-keepalive", "etcd's tool: lease-keepalive", reads, new EtcdTool(tool, "lease-keepalive")),
                job("backup", "A backup by etcd's API", SizeRuns.backup()),
                job("restart", "A restart after a kill", SizeRuns.restart()),
                job("new-node", "A new node", SizeRuns.newNode()),
                time("stop", "Pause when the leader is stopped as planned", handover, Failover.STOP),
                time("kill", "Pause when the leader's process is killed", election, Failover.KILL),
                time("lost", "Pause when the leader's machine is lost", ELECTION_TIMEOUT_MILLIS + election, Failover.LOSE_MACHINE));
    }

    private static Row time(String name, String title, double floor, Row.Run run) {
        return new Row(name, title, Row.Unit.MILLIS, floor, run, 0);
    }

    private static Row job(String name, String title, Row.Job job) {
        return new Row(name, title, Row.Unit.SECONDS, Double.NaN, job, 0);
    }

    private static Row rate(String name, String title, double floor, Row.Run run) {
        return new Row(name, title, Row.Unit.PER_SECOND, floor, run, 0);
    }
}
