package io.canvass.kv.e2e.benchmark;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

import io.canvass.kv.e2e.harness.NamespacedNode;
import io.canvass.kv.e2e.harness.ZonedCluster;
import io.canvass.proto.etcd.KVGrpc;
import io.grpc.Channel;

/** The runs on a healthy cluster. */
final class Workloads {
    static final int CALLERS = 64;
    /** One way. */
    static final Duration BETWEEN_REGIONS = Duration.ofMillis(10);

    private static final int LEASES = 100;
    private static final int LOCK_CALLERS = 6;
    /** With few callers the batches are small, so the code that runs once for a batch is compiled too. */
    private static final int WARM_UP_CALLERS = 12;

    static final Row.Run READS = fullLoad(store -> store.calls()::get);
    static final Row.Run WRITES = fullLoad(store -> store.calls()::put);

    static final Row.Run FAST_READS = (store, length) -> fast(store, length, store.calls()::get);
    static final Row.Run FAST_WRITES = (store, length) -> fast(store, length, store.calls()::put);
    static final Row.Run FAST_EVENTS = (store, length) -> {
        try (Events events = new Events(store)) {
            return fast(store, length, turn -> events.put(turn).fromFollowers());
        }
    };
    static final Row.Run FAST_RENEWALS = (store, length) -> {
        try (Leases leases = new Leases(store, WARM_UP_CALLERS)) {
            return fast(store, length, leases::renew);
        }
    };

    private Workloads() {}

    static Row.Run oneCaller(Function<Store, Load.Call> call) {
        return (store, length) -> List.of(store.load().closed(1, call.apply(store)).endAfter(length).latency());
    }

    static Row.Run fullLoad(Function<Store, Load.Call> call) {
        return (store, length) -> List.of(store.load().closed(CALLERS, call.apply(store)).endAfter(length).rate());
    }

    /** The samples are of the reads and of the writes. */
    static List<Sample> mixed(Store store, Duration length) throws InterruptedException {
        return latencies(length,
                store.load().atRandom(400, store.calls()::get), store.load().atRandom(100, store.calls()::put));
    }

    /** The samples are of the reads and of the writes. */
    static List<Sample> mixedOnFollowers(Store store, Duration length) throws InterruptedException {
        IntFunction<KVGrpc.KVStub> followers = inTurn(store.channelsExcept(store.leader()));
        return latencies(length,
                store.load().atRandom(160, turn -> store.calls().get(followers.apply(turn))),
                store.load().atRandom(40, turn -> store.calls().put(followers.apply(turn))));
    }

    /** The samples are of the reads on the near nodes, the reads on the far one, and the writes to all. */
    static List<Sample> mixedWithFarFollower(Store store, Duration length) throws InterruptedException {
        // Canvass's leader relies on the node after it.
        int far = (store.nodes().indexOf(store.leader()) + 1) % store.nodes().size();
        IntFunction<KVGrpc.KVStub> near = inTurn(store.channelsExcept(store.nodes().get(far)));
        Row.Run run = (_, _) -> latencies(length,
                store.load().atRandom(270, turn -> store.calls().get(near.apply(turn))),
                store.load().atRandom(130, _ -> store.calls().get(far)),
                store.load().atRandom(100, store.calls()::put));
        return inOwnRegions(List.of(store.nodes().get(far)), run, store, length);
    }

    /** The samples are of the slower follower and of the leader. */
    static Row.Run events(int perSecond) {
        return (store, length) -> {
            try (Events events = new Events(store)) {
                Tally onLeader = new Tally(System.nanoTime());
                Load load = store.load();
                Tally onFollowers = load.atRandom(perSecond, turn -> {
                    Events.Arrivals arrivals = events.put(turn);
                    load.timeAlso(arrivals.fromLeader(), onLeader);
                    return arrivals.fromFollowers();
                }).endAfter(length);
                return List.of(onFollowers.latency(), onLeader.latency());
            }
        };
    }

    static List<Sample> renewals(Store store, Duration length) throws InterruptedException {
        try (Leases leases = new Leases(store, LEASES)) {
            return latencies(length, store.load().atRandom(300, leases::renew));
        }
    }

    static List<Sample> lock(Store store, Duration length) throws InterruptedException {
        try (Leases leases = new Leases(store, LOCK_CALLERS)) {
            return List.of(store.load().closed(LOCK_CALLERS, leases::lockAndUnlock).endAfter(length).rate());
        }
    }

    static List<Sample> largeReads(Store store, Duration length) throws InterruptedException {
        Answer.awaitAll(IntStream.range(0, KeyCalls.LARGE_KEYS).mapToObj(store.calls()::putLarge));
        return fullLoad(_ -> store.calls()::getLarge).on(store, length);
    }

    static Row.Job memory() {
        return (store, _) -> {
            int failed = mixed(store, Duration.ofMillis(500)).stream().mapToInt(Sample::failed).sum();
            return List.of(new Sample(store.meanResidentBytes() / 1e6, Double.NaN, failed));
        };
    }

    /** Each second counts as one call. The run is twice as long, because Linux counts CPU time in steps of 10 ms. */
    static List<Sample> idle(Store store, Duration length) throws InterruptedException {
        store.cpu().begin();
        Thread.sleep(length.multipliedBy(2));
        store.cpu().end(2 * length.toSeconds());
        return List.of(new Sample(store.cpu().millisPerCall(), Double.NaN, 0));
    }

    static Row.Run inRegions(Row.Run run) {
        return (store, length) -> inOwnRegions(store.nodes(), run, store, length);
    }

    private static List<Sample> inOwnRegions(List<NamespacedNode> moved, Row.Run run, Store store, Duration length)
            throws InterruptedException {
        moved.forEach(node -> store.servers().links().delay(node, BETWEEN_REGIONS));
        try {
            return run.on(store, length);
        } finally {
            moved.forEach(node -> store.servers().links().delay(node, ZonedCluster.ONE_WAY));
        }
    }

    /** Ends all loads before it takes a sample, which may throw. */
    private static List<Sample> latencies(Duration length, Load... loads) throws InterruptedException {
        try {
            Thread.sleep(length);
        } finally {
            Arrays.stream(loads).forEach(Load::close);
        }
        List<Tally> tallies = new ArrayList<>();
        for (Load load : loads) {
            tallies.add(load.endAfter(Duration.ZERO));
        }
        return tallies.stream().map(Tally::latency).toList();
    }

    private static IntFunction<KVGrpc.KVStub> inTurn(List<Channel> nodes) {
        return turn -> KVGrpc.newStub(nodes.get(turn % nodes.size()));
    }

    private static List<Sample> fast(Store store, Duration length, Load.Call call) throws InterruptedException {
        return List.of(store.load().closed(WARM_UP_CALLERS, call).endAfter(length).rate());
    }
}
