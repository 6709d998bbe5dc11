package io.canvass.benchmarks.compare;

import java.io.IOException;
import java.util.List;

import io.canvass.benchmarks.cluster.Cluster;
import io.canvass.benchmarks.load.Sample;

/** The same gRPC client against Canvass's etcd port and against etcd. Like etcd's own client, it makes its calls on one connection. */
record GrpcRows(Options options, Clusters clusters, Results results) {
    private static final String CALLERS = "--kind grpc --connections 1 --streams ";
    /** Watchers and leases belong to many clients. */
    private static final String CLIENTS = "--kind grpc --connections 50";

    void put() throws IOException, InterruptedException {
        keyCalls("put", Target.rate(1.5), new Target(1.5, 1));
    }

    void get() throws IOException, InterruptedException {
        keyCalls("get", Target.rate(2), Target.rate(2.5));
    }

    void txn() throws IOException, InterruptedException {
        compare("gRPC compare-and-put of 2 KB, 64 callers", CALLERS + "64 --op txn --payload 2048", Target.rate(1.5),
                options.deviations(Setting.PAIRS, Setting.SECONDS, Setting.SETTLE, Setting.KEYS));
    }

    void watchers() throws IOException, InterruptedException {
        int watchers = options.get(Setting.WATCHERS);
        compare("gRPC events to " + Numbers.whole(watchers) + " watchers", CLIENTS + " --op watch --watchers " + watchers, Target.rate(1.5),
                options.hotDeviations(Setting.WATCHERS));
    }

    void leases() throws IOException, InterruptedException {
        String job = "gRPC keep-alives for " + Numbers.whole(options.get(Setting.LEASES)) + " leases";
        String load = CLIENTS + " --op keepalive --leases " + options.get(Setting.LEASES);
        pairs().heat(both(), load);
        List<Series> series = pairs().measure(job, both(), load);
        results.add(Target.judgeCost(
                job + ", CPU time of each", series.getFirst(), series.getLast(), Sample::cpuMicros, "us", 1, options.hotDeviations(Setting.LEASES)));
    }

    /** Destroys the clusters afterwards, because they then have too many keys for other rows. */
    void pages() throws IOException, InterruptedException {
        int keys = options.get(Setting.PAGE_KEYS);
        try {
            for (Cluster cluster : both()) {
                cluster.fill(keys);
            }
            compare("gRPC pages of 500 out of " + Numbers.whole(keys) + " keys, 4 callers", CALLERS + "4 --op page --keys " + keys, Target.rate(2),
                    options.hotDeviations(Setting.PAGE_KEYS));
        } finally {
            clusters.destroyAll();
        }
    }

    private void keyCalls(String op, Target oneCaller, Target manyCallers) throws IOException, InterruptedException {
        pairs().heat(both(), CALLERS + "64 --op " + op);
        for (int callers : options.callers) {
            Target target = switch (callers) {
                case 1 -> oneCaller;
                case 64 -> manyCallers;
                default -> Target.NONE;
            };
            pairs().compare("gRPC " + op + ", " + callers + (callers == 1 ? " caller" : " callers"), both(), CALLERS + callers + " --op " + op,
                    target, options.hotDeviations());
        }
    }

    private void compare(String job, String load, Target target, String deviations) throws IOException, InterruptedException {
        pairs().heat(both(), load);
        pairs().compare(job, both(), load, target, deviations);
    }

    private List<Cluster> both() throws IOException, InterruptedException {
        return List.of(clusters.get("canvass"), clusters.get("etcd"));
    }

    private Pairs pairs() {
        return new Pairs(options, results);
    }
}
