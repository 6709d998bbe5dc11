package io.canvass.benchmarks.compare;

import java.util.Locale;

/** The benchmarks (rows) that {@code compare} runs, in order. The order lets consecutive benchmarks share clusters. */
enum Row {
    IDLE("CPU and memory of an idle node"),
    SYNC("check with strace that every write is synced"),
    BASELINE("PUT and GET at 64 connections, against the checkout in --baseline"),
    PUT("PUT, against etcd's HTTP gateway"),
    GET("linearizable GET, against etcd's HTTP gateway"),
    GRPC("PUT and GET, against etcd's gRPC API"),
    MEMORY("memory of three nodes after sustained load"),
    SCALE("latency and restart time with many keys"),
    COLD("PUT and GET on nodes that have just started"),
    AUTH("PUT and GET on newly started nodes, with and without authentication"),
    STOP("graceful stop of the leader under load"),
    FAILOVER("time from a kill or pause of the leader to the first acknowledged write"),
    MIXED("the same after a kill, with some or all nodes from the checkout in --baseline"),
    BUSY("elections under full load beside a busy process; also of the checkout in --baseline");

    private final String description;

    Row(String description) {
        this.description = description;
    }

    String id() {
        return name().toLowerCase(Locale.ROOT);
    }

    String help() {
        return String.format(Locale.ROOT, "  %-20s %s%n", id(), description);
    }
}
