package io.canvass.benchmarks.compare;

import java.io.IOException;
import java.util.List;

import io.canvass.benchmarks.cluster.Cluster;
import io.canvass.benchmarks.load.Sample;

/** A large store over HTTP, against etcd's gateway. It uses new clusters, because the history of earlier rows would count as memory. */
record MillionRow(Options options, Clusters clusters, Results results) implements Step {
    @Override
    public void run() throws IOException, InterruptedException {
        clusters.destroyAll();
        try {
            List<Cluster> both = List.of(clusters.get("canvass"), clusters.get("etcd"));
            for (Cluster cluster : both) {
                cluster.fill(options.get(Setting.MILLION_KEYS));
            }
            for (String op : options.ops) {
                compare(HotRows.job(op, 64), both, "--connections 64 --op " + op, op.equals("get") ? 4 : 2.5);
            }
            List<Series> last = compare("Pages of 500, 4 connections", both, "--connections 4 --op page", 3);
            results.add(Target.judgeCost(withKeys("Resident memory of three nodes"), last.getFirst(), last.getLast(), Sample::residentMb, "MB", 0.5,
                    options.hotDeviations(Setting.MILLION_KEYS)));
        } finally {
            clusters.destroyAll();
        }
    }

    private List<Series> compare(String job, List<Cluster> both, String load, double minRate) throws IOException, InterruptedException {
        Pairs pairs = new Pairs(options, results);
        String sized = load + " --keys " + options.get(Setting.MILLION_KEYS);
        pairs.heat(both, sized);
        return pairs.compare(withKeys(job), both, sized, Target.rate(minRate), options.hotDeviations(Setting.MILLION_KEYS));
    }

    private String withKeys(String job) {
        return job + ", " + Numbers.whole(options.get(Setting.MILLION_KEYS)) + " keys";
    }
}
