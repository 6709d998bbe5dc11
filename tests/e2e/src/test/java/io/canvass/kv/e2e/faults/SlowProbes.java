package io.canvass.kv.e2e.faults;

import java.time.Duration;

import io.canvass.kv.e2e.harness.NamespacedNode;

import static org.assertj.core.api.Assertions.assertThat;

/** Finds how long all of a node's peer probes took over 32 ms, which is enough for a leader to count as slow. */
final class SlowProbes {
    private static final String BUCKETS = "etcd_network_peer_round_trip_time_seconds_bucket";

    private final NamespacedNode node;
    private double quick;
    private double all;
    private long sinceNanos;
    private long longestNanos;

    SlowProbes(NamespacedNode node) {
        this.node = node;
    }

    /** Only the time between two samples counts, so a late sample never lengthens the result. */
    void sample() {
        long begunNanos = System.nanoTime();
        String metrics = node.etcdMetrics();
        double quickNow = count(metrics, "0.032");
        double allNow = count(metrics, "+Inf");
        assertThat(quickNow).as("quick probes of %s since its start", node).isPositive();
        if (quickNow > quick) {
            sinceNanos = System.nanoTime();
        } else if (allNow > all) {
            longestNanos = Math.max(longestNanos, begunNanos - sinceNanos);
        }
        quick = quickNow;
        all = allNow;
    }

    Duration longest() {
        return Duration.ofNanos(longestNanos);
    }

    private static double count(String metrics, String upToSeconds) {
        return metrics.lines()
                .filter(line -> line.startsWith(BUCKETS) && line.contains("le=\"" + upToSeconds + "\""))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
    }
}
