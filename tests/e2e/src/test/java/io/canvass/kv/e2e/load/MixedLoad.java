package io.canvass.kv.e2e.load;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

import io.canvass.kv.e2e.harness.Access;
import io.canvass.kv.e2e.harness.Client;
import io.canvass.kv.e2e.harness.ClientHistory;
import io.canvass.kv.e2e.harness.EtcdConnection;
import io.canvass.kv.e2e.harness.Http;
import io.canvass.kv.e2e.harness.Keys;
import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.e2e.harness.NextOnFailure;
import io.canvass.kv.e2e.harness.Pace;
import io.canvass.kv.e2e.harness.StoredStates;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * All loads at once, with one check of all their guarantees: durability, linearizability, idempotency, watches and locks.
 * Nodes with an etcd port also get etcd clients, on the same keys.
 */
public final class MixedLoad implements AutoCloseable {
    /** A node's setting that makes idle streams report their revision soon. */
    public static final String QUICK_PROGRESS = "--kv.watch.progress-interval=1s";

    private static final String COUNTER = "added";
    private static final int RANDOM_CLIENTS = 4;
    private static final int ETCD_CLIENTS = 4;
    private static final int STREAMS = Integer.getInteger("canvass.streams", 10);
    /** Prefixes with many changes, few and none. */
    private static final List<String> ETCD_WATCHES = List.of("", "shared/", "plain-1/", "nobody/");
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final LocalCluster cluster;
    private final Access access;
    private final Pace pace;
    private final IdempotentWriter additions;
    private final Workload writes;
    private final LinearizableLoad registers;
    private final LockLoad locks;
    private final WatchLoad watches;
    private final List<EtcdConnection> etcd;
    private final List<EtcdWatchFollower> etcdWatches = new ArrayList<>();

    /** Starts the clients. They work in bursts, so that two cores can start nodes meanwhile. */
    public MixedLoad(LocalCluster cluster, Access access) {
        this(cluster, access, Pace.inBursts());
    }

    public MixedLoad(LocalCluster cluster, Access access, Pace pace) {
        long seed = Long.getLong("canvass.seed", System.nanoTime());
        System.out.println("Mixed load with -Dcanvass.seed=" + seed);
        this.cluster = cluster;
        this.access = access;
        this.pace = pace;
        additions = new IdempotentWriter(COUNTER, new Random(seed));
        writes = Workload.besideOthers(cluster.urls(), access, List.of(additions), pace);
        registers = new LinearizableLoad(cluster.urls(), access, RANDOM_CLIENTS, pace, seed);
        locks = new LockLoad(cluster.urls(), access, pace);
        watches = new WatchLoad(cluster.urls(), access, STREAMS, new Random(seed));
        watches.stallSome();
        etcd = cluster.nodes().stream().filter(node -> node.etcdPort() != 0).map(node -> new EtcdConnection(node, access)).toList();
        if (!etcd.isEmpty()) {
            Random random = new Random(seed);
            registers.addEtcdClients(etcd, ETCD_CLIENTS, random);
            ETCD_WATCHES.forEach(prefix -> etcdWatches.add(new EtcdWatchFollower(etcd, prefix, new Random(random.nextLong()), pace)));
        }
    }

    /** Waits only for the writers that avoid a node that does not answer. */
    public void awaitWrites() {
        writes.awaitProgress();
    }

    public void awaitProgress() {
        locks.awaitWrites(1, () -> pace.hurry(() -> {
            registers.awaitWrites(10);
            if (!etcd.isEmpty()) {
                registers.awaitEtcdWrites(5);
            }
        }));
        writes.awaitProgress();
    }

    /** The longest time without an acknowledged write, apart from these stops. Call it after {@link #verify}. */
    public Duration longestPause(List<ClientHistory.Stop> stops) {
        return registers.longestPause(stops);
    }

    /** Stops the clients and checks their results on every node. Then stops the nodes and compares their states. */
    public void verify() {
        watches.readOn();
        writes.stop();
        registers.stop();
        locks.verify();
        registers.verify();
        for (LocalNode node : cluster.nodes()) {
            try (Client client = new Client(new NextOnFailure(List.of(node.url()), 0), new Http(PATIENCE, access), () -> true)) {
                additions.repeatOld(client);
            }
            writes.verify(node);
        }
        System.out.println(writes.acknowledged() + " writes acknowledged, longest pause " + writes.longestPause().toMillis() + " ms");
        LocalNode leader = cluster.awaitLeader();
        // A lease that expired later would change the store while the replicas are compared.
        leader.revokeLeases();
        long last = watches.verify(cluster);
        etcdWatches.forEach(watch -> watch.verify(last, WatchFollower.history(cluster.urls(), access, "prefix=" + watch.prefix(), last)));
        try (Keys keys = new Keys(leader.url(), access)) {
            assertThat(watches.changesOf(COUNTER)).as("watched additions").isEqualTo(Long.parseLong(keys.read(COUNTER).body()));
        }
        watches.close();
        StoredStates.assertSame(cluster);
    }

    @Override
    public void close() {
        watches.close();
        etcdWatches.forEach(EtcdWatchFollower::close);
        locks.close();
        registers.close();
        writes.close();
        etcd.forEach(EtcdConnection::close);
    }
}
