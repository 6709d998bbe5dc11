package io.canvass.raft.runtime;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;

import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.Effect;
import io.canvass.raft.core.HardState;
import io.canvass.raft.core.Input;
import io.canvass.raft.core.Lane;
import io.canvass.raft.core.LogBase;
import io.canvass.raft.core.LogPosition;
import io.canvass.raft.core.Outcome;
import io.canvass.raft.core.RaftConfig;
import io.canvass.raft.core.RaftCore;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.core.RoleName;
import io.canvass.raft.core.StoredState;
import org.slf4j.helpers.NOPLogger;

/**
 * Runs a handover and a failover among three replicas in memory, so that a JVM's first real election is as quick as later ones.
 * The JVM links each pattern switch and each record method at its first use, which takes milliseconds. An AOT cache does not hold
 * that work.
 */
public final class ElectionWarmUp {
    private static final long TIMEOUT_NANOS = 1_000_000_000;
    private static final long TICK_NANOS = TIMEOUT_NANOS / 20;
    private static final int MAX_TICKS = 200;

    private final List<Node> nodes = new ArrayList<>();
    private final Deque<Runnable> inFlight = new ArrayDeque<>();
    private long now;

    private ElectionWarmUp() {}

    /**
     * Uses no disk, network or clock, logs nothing, and affects no replica.
     *
     * @return the failover as each of the two surviving replicas saw it
     */
    public static List<Election> run() {
        return new ElectionWarmUp().failOver();
    }

    private List<Election> failOver() {
        List<Configuration.Member> voters = new ArrayList<>();
        for (int i = 1; i <= 3; i++) {
            voters.add(new Configuration.Member(new ReplicaKey("warm-up-" + i, new UUID(1, i)), "warm-up:" + i));
        }
        voters.forEach(voter -> nodes.add(new Node(voter.key(), Configuration.ofVoters(voters))));
        tickUntilLed();
        leader().step(new Input.TransferTo(now, 3, ReplicaKey.NONE, TIMEOUT_NANOS));
        deliver();
        Node crashed = leader();
        crashed.step(new Input.Propose(now, 1, List.of(new Input.Proposal(1, Bytes.ofUtf8("warm-up")))));
        nodes.forEach(node -> node.step(new Input.Read(now, List.of(2L))));
        deliver();
        nodes.remove(crashed);
        now += TICK_NANOS;
        for (Node node : nodes) {
            node.step(new Input.PeerLost(now, crashed.key, Lane.CONTROL));
            node.step(new Input.PeerGone(now, crashed.key, now));
        }
        tickUntilLed();
        return nodes.stream().map(node -> node.journal.elections().getLast()).toList();
    }

    private Node leader() {
        return nodes.stream().filter(Node::leads).findFirst().orElseThrow();
    }

    private void tickUntilLed() {
        for (int tick = 0; tick < MAX_TICKS && nodes.stream().noneMatch(Node::leads); tick++) {
            now += TICK_NANOS;
            for (Node node : nodes) {
                node.step(new Input.TimeReached(now));
                deliver();
            }
        }
    }

    private void deliver() {
        while (!inFlight.isEmpty()) {
            inFlight.remove().run();
        }
    }

    private final class Node {
        final ReplicaKey key;
        final RaftCore core;
        final ElectionJournal journal;
        final StatusBoard board;

        Node(ReplicaKey key, Configuration voters) {
            this.key = key;
            RaftConfig config = RaftConfig.of(new UUID(1, 0), key, TIMEOUT_NANOS);
            StoredState empty = new StoredState(1, HardState.INITIAL, new LogBase(LogPosition.ZERO, voters), List.of(), 0, List.of(), 0);
            core = new RaftCore(config, empty, new SplittableRandom(key.nodeId().hashCode()), now);
            journal = new ElectionJournal(
                    key.nodeId(), HardState.INITIAL, now, () -> 0, RaftListener.NONE, NOPLogger.NOP_LOGGER);
            board = new StatusBoard(config, Host.SYSTEM);
            carryOut(core.start(now));
        }

        boolean leads() {
            return core.role().name() == RoleName.LEADER;
        }

        void step(Input input) {
            Outcome outcome = core.step(input);
            journal.stepped(input, outcome.effects(), now, board.lastContactNanos());
            carryOut(outcome);
        }

        /** A write is durable before any later message arrives, because both wait in one queue. */
        private void carryOut(Outcome outcome) {
            for (Effect effect : outcome.effects()) {
                if (effect instanceof Effect.Persist write) {
                    inFlight.add(() -> step(new Input.Persisted(now, write.token())));
                } else if (effect instanceof Effect.Send send) {
                    Input message = new Input.Received(now, key, send.lane(), send.correlation(), send.message());
                    nodes.stream().filter(node -> node.key.matches(send.to())).forEach(node -> inFlight.add(() -> node.step(message)));
                } else if (effect instanceof Effect.RoundEnded ended) {
                    board.roundEnded(ended.round(), now);
                }
            }
            board.publishIfDue(core, now);
        }
    }
}
