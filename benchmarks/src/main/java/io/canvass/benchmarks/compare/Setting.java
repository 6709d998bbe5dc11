package io.canvass.benchmarks.compare;

import java.util.Locale;

/** The numeric options. The performance targets assume the default values. */
enum Setting {
    PAIRS(5, 1, 100, "runs of each system per measurement"),
    SECONDS(10, 1, 86_400, "measured seconds per run"),
    WARMUP(5, 0, 86_400, "unmeasured seconds before each run"),
    SETTLE(20, 0, 43_200, "seconds to warm up a cluster with each kind of load"),
    COLD_WARMUP(16, 0, 3_600, "seconds of load before a cold run"),
    SOAK(600, 0, 86_400, "seconds of load before memory is measured, including earlier rows"),
    KILLS(50, 1, 10_000, "kills or pauses of the leader, per system and result"),
    LEAD_IN_MS(500, 0, 60_000, "time for which the writers run before each kill or pause"),
    BUSY_SECONDS(600, 1, 86_400, "seconds of load in the busy row"),
    ELECTION_MS(1_000, 100, 10_000, "election timeout in the stop, failover, mixed and busy rows"),
    KEYS(10_000, 1, 99_999_999, "number of keys"),
    LARGE_KEYS(5_000_000, 1, 99_999_999, "number of keys in the scale row"),
    IMPORT_SECONDS(3_600, 1, 86_400, "time limit for the scale row's import; remaining keys are skipped"),
    PAGE_KEYS(100_000, 500, 99_999_999, "number of keys in the pages row"),
    MILLION_KEYS(1_000_000, 500, 99_999_999, "number of keys in the million row"),
    WATCHERS(5_000, 1, 1_000_000, "number of watchers"),
    LEASES(10_000, 1, 1_000_000, "number of leases"),
    PAYLOAD(256, 0, 64 << 20, "bytes per value"),
    HTTP_PORT(18_081, 1, 65_527, "first of nine client ports"),
    PEER_PORT(19_081, 1, 65_527, "first of nine peer ports"),
    ETCD_PORT(20_081, 1, 65_533, "first of three ports for Canvass's etcd API");

    final int standard;
    final int min;
    final int max;
    private final String description;

    Setting(int standard, int min, int max, String description) {
        this.standard = standard;
        this.min = min;
        this.max = max;
        this.description = description;
    }

    String flag() {
        return "--" + name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    String help() {
        return String.format(Locale.ROOT, "  %-20s %s (%d)%n", flag() + " N", description, standard);
    }
}
