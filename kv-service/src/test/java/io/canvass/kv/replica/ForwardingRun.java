package io.canvass.kv.replica;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;

import com.google.protobuf.ByteString;
import io.canvass.kv.replica.WriteFates.Fate;
import io.canvass.kv.store.model.Commands;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Put;
import io.canvass.proto.kv.v1.WriteTag;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.Entry;
import io.canvass.raft.core.EntryKind;
import io.canvass.raft.runtime.Leadership;
import io.canvass.raft.runtime.RaftException;
import io.canvass.raft.runtime.RaftNode;
import io.canvass.raft.simulation.ClusterRun;
import io.canvass.raft.simulation.InvariantViolation;
import io.canvass.raft.simulation.Machine;

/**
 * One simulated run of {@link WriteFates}, {@link Fences} and {@link WriteTags} on real replicas. This class stands in for
 * {@link WriteAttempt} and gRPC. A write's result is its log index, and writes have no deadline.
 */
final class ForwardingRun implements PositionMachine.Listener {
    private static final long TIMEOUT = ClusterRun.ELECTION_TIMEOUT_NANOS;
    private static final int MAX_OPEN_WRITES = 6;

    enum Event {
        ANSWERED_BY_LEADER, ANSWERED_FROM_LOG, RESENT_AFTER_EPOCH, RESENT_AFTER_FENCE, UNKNOWN_AFTER_SNAPSHOT
    }

    private final SplittableRandom random;
    private final ClusterRun cluster;
    private final Consumer<Event> events;
    private final Map<Integer, Node> nodes = new HashMap<>();
    /** The log index of each write that any replica has applied. */
    private final Map<String, Long> applied = new HashMap<>();
    /** Collected, because a future would swallow an exception. */
    private final List<InvariantViolation> violations = new ArrayList<>();
    private long lastWrite;
    private boolean faulty = true;

    /** One process of a server. */
    private final class Node {
        final int server;
        final WriteFates<Long> fates = new WriteFates<>(random.nextLong());
        final Fences fences = new Fences();
        final List<Write> writes = new ArrayList<>();
        int snapshots;
        long appliedEpoch;

        Node(int server) {
            this.server = server;
        }

        void ask(Consumer<RaftNode<Machine.Answer>> request) {
            if (nodes.get(server) == this) {
                cluster.ask(server, request);
            }
        }
    }

    private final class Write {
        final String name = "w" + ++lastWrite;
        Optional<WriteFates<Long>.Attempt> attempt = Optional.empty();
    }

    /** How the leader ended a call; an index of 0 is a definite refusal. Empty if the outcome is lost. */
    private interface Reply extends Consumer<Optional<Long>> {}

    ForwardingRun(long seed, Consumer<Event> events) {
        this.random = new SplittableRandom(~seed);
        this.events = events;
        this.cluster = new ClusterRun(seed, seed % 10 == 0 ? 5 : 3, PositionMachine.kind(this));
    }

    /** @throws InvariantViolation if a write is applied twice, gets a wrong result or does not end */
    void play() {
        try (cluster) {
            cluster.in(1, this::tick);
            cluster.runWithFaults(12 * TIMEOUT);
            faulty = false;
            for (long waited = 0; waited < 2 * ClusterRun.HEALED_WITHIN_NANOS && !waiting().isEmpty(); waited += TIMEOUT) {
                cluster.runFor(TIMEOUT);
            }
            require(waiting().isEmpty(), "EveryWriteEnds", waiting() + " still wait long after the last fault");
        }
        if (!violations.isEmpty()) {
            throw violations.getFirst();
        }
    }

    private List<String> waiting() {
        return nodes.values().stream()
                .filter(node -> !cluster.isOutside(node.server))
                .flatMap(node -> node.writes.stream())
                .map(write -> write.name)
                .toList();
    }

    private void tick() {
        Optional.ofNullable(nodes.get(random.nextInt(cluster.servers()))).ifPresent(node -> node.ask(raft -> act(node, raft.leadership())));
        cluster.in(1 + random.nextLong(TIMEOUT / 3), this::tick);
    }

    private void act(Node node, Leadership leadership) {
        if (faulty && node.writes.size() < MAX_OPEN_WRITES) {
            node.writes.add(new Write());
        }
        if (leadership.leader().isKnown()) {
            node.fates.fence(leadership.epoch()).ifPresent(tag -> call(node, leadership, tag, FenceSender.NO_CHANGE, _ -> {}));
            node.writes.stream().filter(write -> write.attempt.isEmpty()).toList().forEach(write -> send(node, write, leadership));
        }
    }

    private void send(Node node, Write write, Leadership to) {
        WriteFates<Long>.Attempt attempt = node.fates.begin(to.epoch());
        write.attempt = Optional.of(attempt);
        int snapshotsBefore = node.snapshots;
        Command put = Command.newBuilder().setPut(Put.newBuilder().setKey(ByteString.copyFromUtf8(write.name))).build();
        call(node, to, attempt.tag(), Bytes.wrap(put.toByteArray()), reply -> {
            if (reply.isEmpty()) {
                attempt.answerLost();
            } else if (!attempt.fate().isDone()) {
                attempt.close();
                write.attempt = Optional.empty();
                reply.filter(index -> index > 0).ifPresent(index -> answer(node, write, index, Event.ANSWERED_BY_LEADER));
            }
        });
        var _ = attempt.fate().thenAccept(fate -> {
            switch (fate) {
                case Fate.Applied<Long>(Long index) -> answer(node, write, index, Event.ANSWERED_FROM_LOG);
                case Fate.NeverApplied<Long> _ -> {
                    events.accept(node.appliedEpoch > to.epoch() ? Event.RESENT_AFTER_EPOCH : Event.RESENT_AFTER_FENCE);
                    write.attempt = Optional.empty();
                }
                case Fate.Unknown<Long> _ -> {
                    require(node.snapshots > snapshotsBefore, "KnownOutcome", write.name + " is unknown without a snapshot");
                    events.accept(Event.UNKNOWN_AFTER_SNAPSHOT);
                    node.writes.remove(write);
                }
            }
        });
    }

    private void answer(Node node, Write write, long index, Event how) {
        require(applied.getOrDefault(write.name, 0L) == index, "RightResult", write.name + " got the result of index " + index);
        events.accept(how);
        node.writes.remove(write);
    }

    /** A broken stream ends the call for its sender, but the request may still arrive. A leader that dies never answers. */
    private void call(Node from, Leadership to, WriteTag tag, Bytes command, Reply reply) {
        int server = cluster.serverOf(to.leader());
        Bytes bytes = Bytes.wrap(WriteTags.tagged(tag, command).toByteArray());
        Reply back = outcome -> cluster.in(delay(), () -> from.ask(
                _ -> reply.accept(outcome.filter(_ -> cluster.isOpen(server, from.server)))));
        boolean open = cluster.isOpen(from.server, server);
        boolean broken = !open || (faulty && random.nextInt(4) == 0);
        if (broken) {
            back.accept(Optional.empty());
        }
        if (open && (!broken || random.nextBoolean())) {
            cluster.in(broken ? 1 + random.nextLong(6 * TIMEOUT) : delay(), () -> receive(server, tag, to.epoch(), bytes, broken ? _ -> {} : back));
        }
    }

    private void receive(int server, WriteTag tag, long epoch, Bytes bytes, Reply reply) {
        Optional.ofNullable(nodes.get(server)).ifPresent(leader -> leader.ask(raft -> {
            var _ = leader.fences.propose(tag, epoch, () -> raft.proposeInEpoch(bytes, epoch)).handle((done, failure) -> {
                if (failure == null) {
                    reply.accept(Optional.of(done.index()));
                } else {
                    boolean refused = Failures.causeOf(failure) instanceof RaftException why && why.outcome() == RaftException.Outcome.NOT_APPLIED;
                    reply.accept(refused ? Optional.of(0L) : Optional.empty());
                }
                return true;
            });
        }));
    }

    private long delay() {
        return 1 + random.nextLong(faulty && random.nextInt(5) == 0 ? 4 * TIMEOUT : TIMEOUT / 100);
    }

    @Override
    public void applied(int server, Entry entry) {
        Command command = entry.kind() == EntryKind.COMMAND ? Commands.parse(entry.data()) : Command.getDefaultInstance();
        if (command.hasPut()) {
            String name = command.getPut().getKey().toStringUtf8();
            long first = applied.computeIfAbsent(name, _ -> entry.index());
            require(first == entry.index(), "AtMostOnce", name + " is applied at " + first + " and at " + entry.index());
        }
        Node node = nodes.computeIfAbsent(server, Node::new);
        node.appliedEpoch = entry.epoch();
        node.fates.applied(entry, node.fates.awaits(entry) ? entry.index() : -1);
    }

    @Override
    public void started(int server) {
        nodes.computeIfAbsent(server, Node::new);
    }

    @Override
    public void installed(int server, long epoch) {
        Node node = nodes.computeIfAbsent(server, Node::new);
        node.snapshots++;
        node.appliedEpoch = epoch;
        node.fates.installed(epoch);
    }

    @Override
    public void crashed(int server) {
        nodes.remove(server);
    }

    private void require(boolean holds, String invariant, String otherwise) {
        if (!holds) {
            violations.add(new InvariantViolation(invariant, otherwise));
        }
    }
}
