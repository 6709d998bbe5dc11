package io.canvass.kv.node.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import io.canvass.kv.node.service.Pending;
import io.canvass.kv.node.service.Repeat;
import io.canvass.proto.kv.v1.AdminRequest;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.DemoteMember;
import io.canvass.proto.kv.v1.Put;
import io.canvass.raft.simulation.ClusterRun;
import io.canvass.raft.simulation.ServerFault;

/**
 * Whole nodes, of which one follower loses its link to the leader. Healthy holders renew only through that follower,
 * and other holders die all the time. The seed chooses the cluster, the follower's role and distance, and the TTLs.
 */
final class DetourRun implements AutoCloseable {
    private static final long MILLI = 1_000_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int HOLDERS = 20;

    /** The leader needs about 2 s to tell a broken link from a dead follower. */
    private static final long LEAST_LEFT_MILLIS = 2200;

    private final SplittableRandom random;
    private final NodeCluster cluster;
    private final ClusterRun run;
    private final int leader;
    private final int follower;
    private final long oneWayNanos;
    private final List<Lease> held = new ArrayList<>();
    private final List<Lease> abandoned = new ArrayList<>();
    private long lastId = 1L << 44;

    private final class Lease {
        final long id = ++lastId;
        final long ttlMillis;
        final long grantedNanos = run.now();
        long answeredNanos;
        long endedNanos = Long.MAX_VALUE;

        Lease(long ttlMillis) {
            this.ttlMillis = ttlMillis;
            ByteString key = SimulatedClient.text("k/" + id);
            cluster.history.onDeletion(SimulatedClient.bytes(key), () -> endedNanos = run.now());
            NodeProcess process = process(leader);
            Command attach = Command.newBuilder().setPut(Put.newBuilder().setKey(key).setLease(id)).build();
            await(process, () -> {
                process.node.services.leases.grant(ttlMillis, id);
                return process.node.services.writes.write(attach, Repeat.SAFE);
            });
        }

        Duration overdue() {
            return Duration.ofNanos(Math.min(endedNanos, run.now()) - grantedNanos).minusMillis(ttlMillis);
        }
    }

    DetourRun(long seed) {
        random = new SplittableRandom(seed);
        int voters = random.nextBoolean() ? 3 : 5;
        cluster = new NodeCluster(nodes -> ClusterRun.calm(seed, voters, 0, nodes, false));
        run = cluster.run;
        IntStream.range(0, voters).forEach(run::start);
        run.runUntil(() -> false, 8000 * MILLI);
        leader = run.leader().orElseThrow();
        follower = (leader + random.nextInt(1, voters)) % voters;
        if (seed % 3 == 0) {
            DemoteMember demotion = DemoteMember.newBuilder().setId("n" + follower).build();
            AdminRequest request = AdminRequest.newBuilder().setForce(true).setDemote(demotion).build();
            await(process(leader), () -> process(leader).node.admin.ask(request, TIMEOUT));
        }
        oneWayNanos = random.nextLong(200 * MILLI);
        run.delayLinks(follower, () -> oneWayNanos);
        pass(2000);
    }

    /** Each holder renews after a third of its TTL, or as late as the leader can still protect. */
    void startHolders() {
        for (int i = 0; i < HOLDERS; i++) {
            long ttlMillis = random.nextLong(LEAST_LEFT_MILLIS * 3 / 2, i % 4 == 0 ? 12_000 : 4000);
            Lease lease = new Lease(ttlMillis);
            held.add(lease);
            renew(lease, random.nextBoolean() ? ttlMillis / 3 : ttlMillis - LEAST_LEFT_MILLIS);
            pass(random.nextLong(100));
        }
        pass(random.nextLong(2000));
    }

    private void renew(Lease lease, long periodMillis) {
        long dueNanos = run.now() + periodMillis * MILLI;
        NodeProcess process = process(follower);
        var _ = process.run(() -> Pending.join(process.node.services.renewals.renew(List.of(lease.id), process.clientLoop).getFirst()))
                .whenComplete((_, failure) -> {
                    lease.answeredNanos = failure == null ? run.now() : lease.answeredNanos;
                    run.in(failure == null ? Math.max(0, dueNanos - run.now()) : 0, () -> renew(lease, periodMillis));
                });
    }

    void breakLink() {
        if (random.nextBoolean()) {
            run.cut(leader, follower);
        } else {
            run.reject(leader, follower);
            run.reject(follower, leader);
        }
    }

    void killFollower() {
        run.strike(follower, ServerFault.KILLED);
    }

    /** Repairs the link, and starts the follower if it is dead. */
    void repair() {
        run.repair(follower);
        run.delayLinks(follower, () -> oneWayNanos);
    }

    boolean isOnDetour() {
        return process(leader).node.replica.relays().containsKey("n" + follower);
    }

    void passBetween(long leastMillis, long mostMillis) {
        pass(random.nextLong(leastMillis, mostMillis));
    }

    /** About twice a second, a holder dies just after its grant. */
    void pass(long millis) {
        long endNanos = run.now() + millis * MILLI;
        while (run.now() < endNanos) {
            if (abandoned.isEmpty() || run.now() - abandoned.getLast().grantedNanos >= 500 * MILLI) {
                abandoned.add(new Lease(random.nextLong(1000, 5000)));
            }
            run.runUntil(() -> false, Math.clamp(endNanos - run.now(), 0, 100 * MILLI));
        }
    }

    void requireHeldLeases() {
        for (Lease lease : held) {
            Checks.require(lease.endedNanos == Long.MAX_VALUE, "LeasesStay",
                    () -> "a lease of " + lease.ttlMillis + " ms was lost, although it was renewed through n" + follower);
            Checks.require(run.now() - lease.answeredNanos < lease.ttlMillis * MILLI, "Recovers",
                    () -> "n" + follower + " no longer renews a lease of " + lease.ttlMillis + " ms");
        }
        // A new leader would have restarted each TTL.
        Checks.require(run.leader().orElseThrow() == leader, "LeaderStays", () -> "n" + leader + " no longer leads");
    }

    /** The longest time by which a dead holder's lease has outlived its TTL. */
    Duration longestDelay() {
        return abandoned.stream().map(Lease::overdue).max(Duration::compareTo).orElseThrow();
    }

    private NodeProcess process(int server) {
        return cluster.process(server).orElseThrow();
    }

    private void await(NodeProcess process, Callable<?> work) {
        CompletableFuture<?> result = process.run(work);
        Checks.require(run.runUntil(result::isDone, TIMEOUT.toNanos()), "LeaderServes", () -> "n" + leader + " does not answer");
        result.join();
    }

    @Override
    public void close() {
        cluster.close();
    }
}
