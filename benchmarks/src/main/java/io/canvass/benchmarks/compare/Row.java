package io.canvass.benchmarks.compare;

import java.util.Locale;
import java.util.Set;

/** The benchmarks (rows) that {@code compare} runs, in order. The order lets consecutive benchmarks share clusters. */
enum Row {
    IDLE("CPU and memory of an idle node"),
    SYNC("check with strace that every write is synced"),
    BASELINE("PUT and GET at 64 connections, against the checkout in --baseline"),
    PUT("PUT, against etcd's HTTP gateway"),
    GET("linearizable GET, against etcd's HTTP gateway"),
    GRPC("PUT and GET over HTTP, against etcd's gRPC API"),
    GRPC_PUT("put, with the same gRPC client for both systems, as in txn, watchers, leases and pages"),
    GRPC_GET("linearizable get, with the same gRPC client"),
    CLIENT("PUT and GET with the Java client, against jetcd with etcd"),
    MEMORY("memory of three nodes after sustained load"),
    TXN("kube-apiserver's compare-and-put of 2 KB"),
    WATCHERS("events to many watchers"),
    LEASES("CPU time for the keep-alives of many leases"),
    PAGES("kube-apiserver's pages of 500 keys at one revision, with counts"),
    MILLION("GET, PUT, pages and memory with a million keys, against etcd's HTTP gateway"),
    SCALE("latency and restart time with many keys"),
    COLD("PUT and GET on nodes that have just started"),
    AUTH("PUT and GET on newly started nodes, with and without authentication"),
    START("time until three new nodes are ready, against the checkout in --baseline"),
    STOP("graceful stop of the leader under load"),
    FAILOVER("time from a kill or pause of the leader to the first acknowledged write"),
    MIXED("the same after a kill, with some or all nodes from the checkout in --baseline"),
    BUSY("elections under full load beside a busy process; also of the checkout in --baseline");

    static final Set<Row> ON_ETCD_PORT = Set.of(GRPC_PUT, GRPC_GET, TXN, WATCHERS, LEASES, PAGES);

    private final String description;

    Row(String description) {
        this.description = description;
    }

    String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    String help() {
        return String.format(Locale.ROOT, "  %-20s %s%n", id(), description);
    }
}
