package io.canvass.kv.e2e.benchmark;

import java.util.List;

import io.canvass.kv.e2e.harness.ZonedCluster;

import static io.canvass.kv.e2e.benchmark.Workloads.FAST_EVENTS;
import static io.canvass.kv.e2e.benchmark.Workloads.FAST_READS;
import static io.canvass.kv.e2e.benchmark.Workloads.FAST_RENEWALS;
import static io.canvass.kv.e2e.benchmark.Workloads.FAST_WRITES;
import static io.canvass.kv.e2e.benchmark.Workloads.READS;
import static io.canvass.kv.e2e.benchmark.Workloads.WRITES;

/** What the comparison measures. */
final class Rows {
    private static final double ELECTION_TIMEOUT_MILLIS = 1000;

    private Rows() {}

    /**
     * The other rows need the keys of the first. The cold rows precede the warm-ups, the memory is measured before
     * the large requests, and the faults come last.
     */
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
        Row.Run lock = Workloads::lock;
        Row.Run restReads = Workloads.fullLoad(store -> store.rest()::get);
        Row.Run restWrites = Workloads.fullLoad(store -> store.rest()::put);
        JavaCalls java = new JavaCalls();
        Row.Run javaReads = Workloads.fullLoad(java::get);
        Row.Run javaWrites = Workloads.fullLoad(java::put);
        Row.Run transactions = Workloads.fullLoad(store -> store.calls()::transaction);
        Row.Run imports = Workloads.oneCaller(store -> turn -> store.servers().importKeys(store, turn));
        Row.Job start = ColdRuns.start(Servers::restPort);
        Row.Job firstWrites = ColdRuns.firstWrites();
        Row.Job backup = SizeRuns.backup();
        Row warmWrites = rate("writes", "Writes, 64 callers", writes, WRITES, WRITES);
        return List.of(
                rate("load", "Loading keys, in transactions of 100", Double.NaN, SizeRuns.loading(pairs), transactions),
                job("start", "Cold: a start", start),
                job("start-cpu", "Cold: CPU time of a start", start).ofSample(1),
                job("handshakes", "Cold: CPU time of 400 TLS handshakes", start).ofSample(2),
                job("grpc-handshakes", "Cold: CPU time of 400 TLS handshakes for gRPC",
                        ColdRuns.start(_ -> ZonedCluster.ETCD_PORT)).ofSample(2),
                rate("cold-writes", "Cold: writes in the first 30 s, 64 callers", writes, firstWrites),
                time("read", "One caller's read", read, Workloads.oneCaller(store -> store.calls()::get), FAST_READS),
                time("write", "One caller's write", write, Workloads.oneCaller(store -> store.calls()::put), FAST_WRITES),
                time("mixed", "A read among 500 mixed calls a second", read, mixed, FAST_READS, FAST_WRITES),
                time("mixed-write", "A write among 500 mixed calls a second", write, mixed, FAST_READS, FAST_WRITES)
                        .ofSample(1),
                time("event", "From a write to its event on the slower follower", write, events, FAST_EVENTS),
                time("leader-event", "From a write to its event on the leader", leaderEvent, events, FAST_EVENTS)
                        .ofSample(1),
                time("renew", "A lease renewal", read, Workloads::renewals, FAST_RENEWALS),
                rate("lock", "A lock passed among six callers", 1000 / write, lock, FAST_WRITES),
                time("region-read", "Regions: a read on a follower", farRead, regions, FAST_READS, FAST_WRITES),
                time("region-write", "Regions: a write through a follower", farWrite, regions, FAST_READS, FAST_WRITES)
                        .ofSample(1),
                time("region-event", "Regions: from a write to its event on the slower follower", farWrite,
                        Workloads.inRegions(Workloads.events(50)), FAST_EVENTS),
                rate("region-lock", "Regions: a lock passed among six callers", 1000 / farWrite,
                        Workloads.inRegions(lock), FAST_WRITES),
                time("near-read", "One far follower: a read on the other nodes", read, farFollower, FAST_READS,
                        FAST_WRITES),
                time("far-read", "One far follower: a read on that follower", farRead, farFollower, FAST_READS,
                        FAST_WRITES).ofSample(1),
                time("idle", "CPU time of an idle cluster in a second", Double.NaN, Workloads::idle, FAST_WRITES),
                rate("reads", "Reads, 64 callers", reads, READS, READS),
                warmWrites,
                rate("cold-share", "Cold: the first 30 s, as a share of that rate", Double.NaN, firstWrites)
                        .asShareOf(warmWrites),
                rate("rest-reads", "REST reads, 64 callers", reads, restReads, restReads),
                rate("rest-writes", "REST writes, 64 callers", writes, restWrites, restWrites),
                time("page", "A page of 500 keys under writes", read, SizeRuns::pages, FAST_READS, FAST_WRITES),
                new Row("memory", "Memory of a node under load", Row.Unit.MEGABYTES, Double.NaN, Workloads.memory(),
                        WRITES),
                new Row("disk", "Disk space of a node", Row.Unit.MEGABYTES, Double.NaN, SizeRuns.disk()),
                rate("java-reads", "The Java client's reads, 64 callers", reads, javaReads, javaReads),
                rate("java-writes", "The Java client's writes, 64 callers", writes, javaWrites, javaWrites),
                rate("txns", "Transactions, 64 callers", writes, transactions, transactions),
                time("import", "An import of 10,000 keys", Double.NaN, imports, transactions),
                rate("large-reads", "Reads of 64 kB, 64 callers", reads, Workloads::largeReads, READS),
                rate("large-writes", "Writes of 64 kB, 64 callers", writes,
                        Workloads.fullLoad(store -> store.calls()::putLarge), WRITES),
                ofTool("tool-put", "etcd's tool: put", writes,
                        new EtcdTool(tool, "put", "--key-space-size=" + Keys.COUNT, "--val-size=" + Keys.VALUE_BYTES)),
                ofTool("tool-range", "etcd's tool: range", reads, new EtcdTool(tool, "range", Keys.name(0).toStringUtf8())),
                ofTool("tool-lease-keepalive", "etcd's tool: lease-keepalive", reads, new EtcdTool(tool, "lease-keepalive")),
                job("backup", "A backup by etcd's API", backup, FAST_WRITES),
                job("backup-p99", "p99 of writes during a backup", backup, FAST_WRITES).ofP99(),
                job("restart", "A restart after a kill", SizeRuns.restart(), FAST_WRITES),
                job("new-node", "A new node", SizeRuns.newNode(), FAST_WRITES),
                time("stop", "Pause when the leader is stopped as planned", handover, Failover.STOP, FAST_WRITES),
                time("kill", "Pause when the leader's process is killed", election, Failover.KILL, FAST_WRITES),
                time("lost", "Pause when the leader's machine is lost", ELECTION_TIMEOUT_MILLIS + election,
                        Failover.LOSE_MACHINE, FAST_WRITES));
    }

    private static Row time(String name, String title, double floor, Row.Run run, Row.Run... fullLoads) {
        return new Row(name, title, Row.Unit.MILLIS, floor, run, fullLoads);
    }

    private static Row job(String name, String title, Row.Job job, Row.Run... fullLoads) {
        return new Row(name, title, Row.Unit.SECONDS, Double.NaN, job, fullLoads);
    }

    private static Row rate(String name, String title, double floor, Row.Run run, Row.Run... fullLoads) {
        return new Row(name, title, Row.Unit.PER_SECOND, floor, run, fullLoads);
    }

    private static Row ofTool(String name, String title, double floor, EtcdTool tool) {
        return rate(name, title, floor, tool, tool);
    }
}
