package io.canvass.raft.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.random.RandomGenerator;

import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.Entry;
import io.canvass.raft.core.MemberChange;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.runtime.Applied;
import io.canvass.raft.runtime.RaftException;
import io.canvass.raft.runtime.RaftNode;
import org.jspecify.annotations.Nullable;

/**
 * Clients that write and read through any replica. A read must see everything acknowledged to any client before it
 * began.
 */
final class Clients {
    /**
     * @param floor the highest index acknowledged to any client before this request
     * @param what a description for error messages
     */
    private record Request(SimulatedReplica replica, long life, long floor, String what) {}

    private final Simulation simulation;
    private final RandomGenerator random;
    private final Map<Long, Request> open = new HashMap<>();
    /** The open requests that have not reached their node yet, because its process is paused. */
    private final Set<Long> queued = new HashSet<>();
    private final Workload workload;
    private long lastRequest;
    private long acknowledged;
    private boolean stopped = true;

    Clients(Simulation simulation, RandomGenerator random) {
        this.simulation = simulation;
        this.random = random;
        this.workload = simulation.machines().workload(simulation::machineNanos);
    }

    void begin() {
        stopped = false;
        again();
    }

    void stop() {
        stopped = true;
    }

    private void again() {
        simulation.agenda().in(1 + random.nextLong(simulation.options().pace().clientPauseNanos()), () -> {
            if (!stopped) {
                act();
                again();
            }
        });
    }

    private void act() {
        SimulatedReplica leader = simulation.leader();
        boolean knowsLeader = leader != null && random.nextInt(3) > 0;
        SimulatedReplica replica = knowsLeader && leader != null
                ? leader
                : simulation.replica(random.nextInt(simulation.options().servers()));
        if (!replica.isUp()) {
            return;
        }
        if (random.nextBoolean()) {
            propose(replica, 1 + random.nextInt(4));
        } else {
            read(replica, 1 + random.nextInt(2));
        }
    }

    Workload workload() {
        return workload;
    }

    // ---- requests

    void propose(SimulatedReplica replica, int count) {
        boolean heldBefore = holdsProposals(replica);
        int entries = heldBefore ? replica.memory().size() : 0;
        List<Runnable> proposals = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            long id = open(replica, "a write");
            Bytes command = workload.write(id);
            proposals.add(() -> {
                replica.machine().received(command, replica.clock());
                ask(replica, id, node -> node.propose(command), (request, applied) -> written(id, request, applied));
            });
        }
        replica.ask(node -> proposals.forEach(Runnable::run));
        if (replica.isRunning() && heldBefore && replica.memory().size() == entries) {
            simulation.tally().count(Tally.Count.PROPOSAL_HELD);
        }
    }

    private static boolean holdsProposals(SimulatedReplica replica) {
        return replica.isRunning() && replica.core().holdProposalsUntil(0) > replica.clock();
    }

    /** Proposes a command that the leader generated itself. */
    void proposeOwn(SimulatedReplica replica, Bytes command) {
        long id = open(replica, "a leader's own command");
        replica.ask(n -> ask(replica, id, node -> node.propose(command), (request, applied) -> {}));
    }

    void read(SimulatedReplica replica, int count) {
        for (int i = 0; i < count; i++) {
            long id = open(replica, "a read");
            workload.read(id);
            boolean byLease = replica.config().leaseNanos() > 0 && id % 3 > 0;
            replica.ask(n -> ask(
                    replica,
                    id,
                    node -> byLease ? node.leaseRead() : node.readIndex().thenApply(index -> false),
                    (request, wasByLease) -> haveRead(id, request, wasByLease)));
        }
    }

    void change(SimulatedReplica leader, MemberChange change) {
        long id = open(leader, "a change of the members");
        leader.ask(n -> ask(leader, id, node -> node.changeMembers(change, false), (request, index) -> {}));
    }

    void handOver(SimulatedReplica leader, ReplicaKey to, long timeoutNanos) {
        long id = open(leader, "a transfer");
        Duration timeout = Duration.ofNanos(timeoutNanos);
        leader.ask(n -> ask(leader, id, node -> node.transfer(to, timeout), (request, handedOver) -> {}));
    }

    private long open(SimulatedReplica replica, String what) {
        open.put(++lastRequest, new Request(replica, replica.life(), acknowledged, what));
        queued.add(lastRequest);
        return lastRequest;
    }

    private <T> void ask(
            SimulatedReplica replica,
            long id,
            Function<RaftNode<?>, CompletableFuture<T>> request,
            BiConsumer<Request, T> answered) {
        queued.remove(id);
        // Unlike whenComplete, handle makes no further exception for each failure.
        var _ = request.apply(replica.raft()).handle((answer, failure) -> simulation.judged(() -> {
            Request asked = open.remove(id);
            if (asked == null) {
                throw new InvariantViolation("CompletedOnce", replica.key() + " answers request " + id + " again");
            }
            if (failure == null) {
                answered.accept(asked, answer);
            } else {
                failed(id, failure instanceof CompletionException wrapped ? wrapped.getCause() : failure);
            }
            return true;
        }));
    }

    // ---- responses

    private void failed(long id, @Nullable Throwable failure) {
        if (!(failure instanceof RaftException why)) {
            throw new InvariantViolation("FailuresAreNamed", "request " + id + " failed by " + failure);
        }
        if (why.outcome() == RaftException.Outcome.NOT_APPLIED) {
            workload.forget(id);
        }
    }

    private void written(long id, Request request, Applied<?> applied) {
        if (applied.index() <= request.floor()) {
            throw new InvariantViolation("LinearizableWrites", "a write submitted after " + request.floor() + " was"
                    + " acknowledged has the earlier index " + applied.index());
        }
        acknowledged = Math.max(acknowledged, applied.index());
        Entry entry = request.replica().memory().get((int) applied.index() - 1);
        workload.answered(id, entry, (Machine.Answer) applied.result());
    }

    private void haveRead(long id, Request request, boolean byLease) {
        SimulatedReplica replica = request.replica();
        if (replica.applied() < request.floor()) {
            throw new InvariantViolation(
                    "LinearizableReads",
                    replica.key() + " reads at index " + replica.applied() + ", but " + request.floor() + " was already"
                            + " acknowledged");
        }
        acknowledged = Math.max(acknowledged, replica.applied());
        workload.haveRead(id, replica.machine());
        simulation.tally().count(Tally.Count.READS_SERVED);
        if (byLease) {
            simulation.tally().count(Tally.Count.READS_BY_LEASE);
        }
    }

    /** Records an applied entry, whether or not a client waits for it. */
    void applied(SimulatedReplica replica, Entry entry, Machine.Answer answer) {
        simulation.tally().count(Tally.Count.COMMANDS_APPLIED);
        workload.applied(replica.number(), entry, answer);
    }

    void requireKept() {
        workload.requireKept();
    }

    /**
     * Gives all requests so far time to finish. Later ones are not judged, because a leader never stops proposing its own
     * commands. A removed replica may never learn an outcome.
     */
    void requireNoneForgotten(long withinNanos) {
        long upTo = lastRequest;
        simulation.runFor(withinNanos);
        List<SimulatedReplica> up = simulation.replicas().stream().filter(SimulatedReplica::isUp).toList();
        up.stream()
                .max(Comparator.comparing(replica -> replica.positionOf(replica.memory().size())))
                .map(SimulatedReplica::latestConfiguration)
                .ifPresent(newest -> up.stream().filter(one -> one.isMemberOf(newest))
                        .forEach(one -> requireAnswered(one, id -> id <= upTo)));
    }

    /** A node must answer every request that it accepted, even if it halts or is closed. */
    void requireAnswered(SimulatedReplica replica) {
        requireAnswered(replica, id -> !queued.contains(id));
    }

    private void requireAnswered(SimulatedReplica replica, LongPredicate judged) {
        for (Map.Entry<Long, Request> left : open.entrySet()) {
            if (judged.test(left.getKey()) && left.getValue().replica() == replica
                    && left.getValue().life() == replica.life()) {
                throw new InvariantViolation(
                        "NoLeakedWaiters", left.getValue().what() + " (request " + left.getKey() + ") was never answered by " + replica.key()
                                + ", " + replica.role());
            }
        }
    }

    /** Whether any client has seen this index. */
    boolean isAcknowledged(long index) {
        return acknowledged >= index;
    }

    /** Writes through this leader and returns the new entry, if the leader accepted it. Time passes while the leader holds it. */
    @Nullable Entry writeThrough(SimulatedReplica leader) {
        int before = leader.memory().size();
        boolean held = holdsProposals(leader);
        long id = lastRequest + 1;
        propose(leader, 1);
        simulation.runUntil(
                () -> !held || !open.containsKey(id) || !leader.leads() || leader.memory().size() > before, RunOptions.TIMEOUT_NANOS);
        return leader.leads() && leader.memory().size() > before ? leader.memory().getLast() : null;
    }
}
