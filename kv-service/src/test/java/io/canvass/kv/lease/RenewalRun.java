package io.canvass.kv.lease;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;

import io.canvass.kv.replica.RaftAccess;
import io.canvass.kv.replica.UnloggedRenewals;
import io.canvass.kv.replica.VersionGate;
import io.canvass.kv.store.LeaseChange;
import io.canvass.kv.store.model.Commands;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.ExtendResponse;
import io.canvass.proto.kv.v1.LeaseInfo;
import io.canvass.proto.kv.v1.Result;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.runtime.Applied;
import io.canvass.raft.runtime.Leadership;
import io.canvass.raft.runtime.RaftNode;
import io.canvass.raft.simulation.ClusterRun;
import io.canvass.raft.simulation.InvariantViolation;
import io.canvass.raft.simulation.Machine;
import io.canvass.raft.simulation.Workload;

/**
 * One simulated run of {@link LeaseRenewer}, {@link LeaseExpirer}, {@link LeaseTimes} and their clock on real replicas. This class
 * stands in for the clients and gRPC. A few IDs are granted again and again, each time with another TTL, so a TTL identifies a lease.
 * Renewals have no deadline, and the expirer is not told of stalled logs, because safety must depend on neither.
 */
final class RenewalRun implements LeaseMachine.Listener {
    private static final long TIMEOUT = ClusterRun.ELECTION_TIMEOUT_NANOS;
    private static final long TICK = TIMEOUT / 5;
    private static final int IDS = 3;
    private static final long MAX_TTL_MILLIS = 2500;

    enum Event {
        ON_LEADER, THROUGH_FOLLOWER, AFTER_MEMBERSHIP_CHANGE, THROUGH_LOG, OLDER_LEADER, EXPIRED, EXPIRED_BY_OLDER_LEADER, SNAPSHOT
    }

    /** @param sentNanos on each machine's clock */
    private record Acknowledged(long ttlMillis, List<Long> sentNanos, int endsBefore) {}

    private record Decision(Node leader, long nanos) {}

    private record End(int number, Command by) {}

    private final SplittableRandom random;
    private final ClusterRun cluster;
    private final Consumer<Event> events;
    private final int voters;
    private final boolean mixed;
    private final Map<Integer, Node> nodes = new TreeMap<>();
    private final Set<Long> ttls = new HashSet<>();
    private final List<Acknowledged> acknowledged = new ArrayList<>();
    private final Map<Command, Decision> expiries = new HashMap<>();
    private final Map<Long, End> endsByTtl = new HashMap<>();
    private boolean faulty = true;

    /** One process of a server. */
    private final class Node {
        final int server;
        /** An earlier release logs every renewal. Each restart may be an upgrade or a rollback. */
        final boolean older = mixed && random.nextInt(3) == 0;
        final Workload.World world;
        final LeaseTimes times;
        LeaseMachine machine;

        Node(int server, LeaseMachine machine, Workload.World world) {
            this.server = server;
            this.machine = machine;
            this.world = world;
            this.times = new LeaseTimes(() -> world.machineNanos().get(server));
        }

        void in(long nanos, Consumer<RaftNode<Machine.Answer>> request) {
            cluster.in(nanos, () -> {
                if (nodes.get(server) == this) {
                    cluster.ask(server, request);
                }
            });
        }

        RaftAccess access(RaftNode<Machine.Answer> raft) {
            return SimulatedAccess.to(raft, expiry -> {
                expiries.putIfAbsent(Commands.parse(expiry), new Decision(this, times.nanoTime()));
                return later().thenCompose(_ -> SimulatedAccess.propose(raft, expiry));
            });
        }

        CompletableFuture<RaftNode<Machine.Answer>> later() {
            CompletableFuture<RaftNode<Machine.Answer>> turn = new CompletableFuture<>();
            in(delay(), turn::complete);
            return turn;
        }
    }

    RenewalRun(long seed, Consumer<Event> events) {
        this.random = new SplittableRandom(~seed);
        this.events = events;
        this.voters = seed % 10 == 0 ? 5 : 3;
        this.mixed = seed % 3 == 0;
        this.cluster = new ClusterRun(seed, voters, LeaseMachine.kind(this));
    }

    /** @throws InvariantViolation if a lease ends early, is renewed after its end, or never ends */
    void play() {
        try (cluster) {
            cluster.in(1, this::clients);
            cluster.runWithFaults(12 * TIMEOUT);
            faulty = false;
            awaitExpiries();
        }
        acknowledged.forEach(renewal -> Optional.ofNullable(endsByTtl.get(renewal.ttlMillis())).ifPresent(end -> check(renewal, end)));
    }

    private void awaitExpiries() {
        for (long waited = 0; hasLeases(); waited += TICK) {
            if (waited > ClusterRun.HEALED_WITHIN_NANOS + TimeUnit.MILLISECONDS.toNanos(MAX_TTL_MILLIS)) {
                throw new InvariantViolation("LeasesEnd", "a lease still exists long after the last renewal and fault");
            }
            cluster.runFor(TICK);
            // Each election restarts all TTLs.
            cluster.stopRemovedServersAmongOldPeers();
        }
    }

    private boolean hasLeases() {
        return acknowledged.stream().anyMatch(renewal -> !endsByTtl.containsKey(renewal.ttlMillis()));
    }

    private void check(Acknowledged renewal, End end) {
        if (end.number() < renewal.endsBefore()) {
            throw new InvariantViolation("EndedStaysEnded", "the lease of " + renewal.ttlMillis() + " ms was renewed after its end");
        }
        if (end.by().hasLeaseExpire()) {
            Decision decision = Objects.requireNonNull(expiries.get(end.by()));
            long lived = TimeUnit.NANOSECONDS.toMillis(decision.nanos() - renewal.sentNanos().get(decision.leader().server));
            if (lived < renewal.ttlMillis()) {
                throw new InvariantViolation("LeasesLast", "the lease of " + renewal.ttlMillis() + " ms was due " + lived
                        + " ms after an acknowledged renewal, by the clock of the leader that ended it");
            }
        }
    }

    private void clients() {
        if (faulty) {
            Optional.ofNullable(nodes.get(random.nextInt(cluster.servers()))).ifPresent(node -> node.in(1, raft -> act(node, raft)));
            cluster.in(1 + random.nextLong(TIMEOUT / 3), this::clients);
        }
    }

    private void act(Node node, RaftNode<Machine.Answer> raft) {
        long id = 1L + random.nextInt(IDS);
        if (!node.machine.leases().containsKey(id)) {
            long ttlMillis = random.nextLong(200, MAX_TTL_MILLIS);
            if (ttls.add(ttlMillis)) {
                var _ = write(node, raft, LeaseMachine.grant(id, ttlMillis));
            }
        } else if (random.nextInt(15) == 0) {
            var _ = write(node, raft, LeaseMachine.revoke(id));
        } else {
            renew(node, raft, LeaseMachine.renewal(random.nextInt(5) == 0 ? List.of(id, id % IDS + 1) : List.of(id)));
        }
    }

    private void renew(Node node, RaftNode<Machine.Answer> raft, Command command) {
        List<Long> sentNanos = node.world.machineNanos();
        int endsBefore = endsByTtl.size();
        Event route = raft.leadership().here() ? Event.ON_LEADER : Event.THROUGH_FOLLOWER;
        Event unlogged = raft.configuration().voters().size() == voters ? route : Event.AFTER_MEMBERSHIP_CHANGE;
        UnloggedRenewals renewer = node.older
                ? UnloggedRenewals.NONE
                : new LeaseRenewer(node.times, node.access(raft), (leadership, _) -> extend(node, leadership, command));
        var _ = renewer.renew(command).exceptionally(_ -> Optional.empty()).thenCompose(first -> {
            events.accept(first.isPresent() ? unlogged : Event.THROUGH_LOG);
            return first.map(CompletableFuture::completedFuture).orElseGet(() -> write(node, raft, command));
        }).thenAccept(result -> result.getLeasesRenewed().getTtlMillisList().stream()
                .filter(ttlMillis -> ttlMillis > 0)
                .forEach(ttlMillis -> acknowledged.add(new Acknowledged(ttlMillis, sentNanos, endsBefore))));
    }

    /** A thread can be suspended after it has looked up the leader, so some calls go to any node whose clock still runs. */
    private CompletableFuture<ExtendResponse> extend(Node from, Leadership leadership, Command command) {
        int known = cluster.serverOf(leadership.leader());
        int server = nodes.values().stream()
                .filter(node -> node.times.clock().leads() && node.server != known && random.nextBoolean())
                .map(node -> node.server)
                .findFirst()
                .orElse(known);
        return call(from, server, (leader, _) -> {
            if (leader.older) {
                events.accept(Event.OLDER_LEADER);
            }
            return CompletableFuture.completedFuture(
                    leader.older ? ExtendResponse.getDefaultInstance() : LeaseRenewer.extend(leader.times, command));
        });
    }

    private CompletableFuture<Result> write(Node from, RaftNode<Machine.Answer> own, Command command) {
        ReplicaKey to = own.leadership().leader();
        return call(from, to.isKnown() ? cluster.serverOf(to) : from.server, (leader, raft) -> leader.times
                .during(command, () -> SimulatedAccess.propose(raft, Bytes.wrap(command.toByteArray())))
                .thenApply(Applied::result));
    }

    private <T> CompletableFuture<T> call(Node from, int server, BiFunction<Node, RaftNode<Machine.Answer>, CompletableFuture<T>> method) {
        Node to = nodes.get(server);
        return to == null || (to != from && !cluster.isOpen(from.server, server))
                ? CompletableFuture.failedFuture(new IOException("unreachable"))
                : to.later().thenCompose(raft -> method.apply(to, raft)).thenCompose(answer -> from.later().thenApply(_ -> answer));
    }

    private long delay() {
        return 1 + random.nextLong(faulty && random.nextInt(8) == 0 ? 3 * TIMEOUT : TIMEOUT / 100);
    }

    private void startExpirer(Node node, RaftNode<Machine.Answer> raft) {
        VersionGate versions = VersionGate.ofThisRelease();
        versions.knowVersionInUse(() -> Commands.ETCD_USERS_VERSION);
        tick(node, raft, new LeaseExpirer(
                node.access(raft), versions, node.times, () -> node.machine.state().appliedEpoch(),
                () -> new LeaseExpirer.Progress(Duration.ZERO, Duration.ZERO, false),
                new LeaseExpirer.Timing(Duration.ofNanos(TICK), Duration.ofNanos(TIMEOUT), () -> 1),
                ExpiryListener.NONE, task -> node.in(1, _ -> task.run())));
    }

    /** The expirer of a former leader is slow to notice, so that its clock runs beside its successor's. */
    private void tick(Node node, RaftNode<Machine.Answer> raft, LeaseExpirer expirer) {
        if (raft.leadership().here() || !faulty || random.nextInt(25) == 0) {
            expirer.tick();
        }
        node.in(TICK, _ -> tick(node, raft, expirer));
    }

    @Override
    public void stands(int server, LeaseMachine machine, Workload.World world) {
        List<LeaseChange> changes = machine.takeChanges();
        boolean started = !nodes.containsKey(server);
        Node node = nodes.computeIfAbsent(server, _ -> new Node(server, machine, world));
        if (started) {
            node.in(1, raft -> startExpirer(node, raft));
        } else if (node.machine.equals(machine)) {
            node.times.applied(machine.state(), changes);
            return;
        } else {
            events.accept(Event.SNAPSHOT);
        }
        node.machine = machine;
        node.times.clock().clear();
        machine.leases().values().forEach(lease -> node.times.clock().load(lease, node.times.nanoTime()));
        node.times.installed(machine.state());
    }

    @Override
    public void crashed(int server) {
        nodes.remove(server);
    }

    @Override
    public void ended(LeaseInfo lease, Command by) {
        if (endsByTtl.putIfAbsent(lease.getTtlMillis(), new End(endsByTtl.size(), by)) == null && by.hasLeaseExpire()) {
            events.accept(Objects.requireNonNull(expiries.get(by)).leader().older ? Event.EXPIRED_BY_OLDER_LEADER : Event.EXPIRED);
        }
    }
}
