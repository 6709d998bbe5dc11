package io.canvass.raft.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.random.RandomGenerator;

import io.canvass.raft.core.Effect;
import io.canvass.raft.core.Entry;
import io.canvass.raft.core.HardState;
import io.canvass.raft.core.Input;
import io.canvass.raft.core.Outcome;
import io.canvass.raft.core.RaftCore;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.core.Role;
import io.canvass.raft.core.RoleName;
import io.canvass.raft.core.RoundSummary;
import io.canvass.raft.runtime.LogPolicy;
import io.canvass.raft.runtime.RaftListener;
import io.canvass.raft.runtime.RaftNode;
import io.canvass.raft.runtime.RaftNodeConfig;
import io.canvass.raft.runtime.StateMachine;
import org.jspecify.annotations.Nullable;

/** A production node that runs on a simulated process, store, transport and state machine. */
final class SimulatedNode implements SimulatedProcess.Steps, RaftListener {
    private final Simulation simulation;
    private final SimulatedReplica replica;
    private final RandomGenerator random;
    private final SimulatedProcess process;
    private final MachineClock clock;
    private final SimulatedTransport transport;
    private final SimulatedStore store;
    /** The core's view of the log, including unsynced entries. */
    private final List<Entry> memory;
    private Application.@Nullable State<?> state;
    private @Nullable RaftNode<?> raft;
    private @Nullable RaftCore core;
    private boolean closing;
    private long lastWrite;
    private long lastDurable;

    /** @param log the durable entries */
    SimulatedNode(
            Simulation simulation,
            SimulatedReplica replica,
            MachineClock clock,
            RandomGenerator random,
            List<Entry> log) {
        this.simulation = simulation;
        this.replica = replica;
        this.random = random;
        this.process = new SimulatedProcess(simulation, clock, random, this);
        this.memory = new ArrayList<>(log);
        this.clock = clock;
        this.transport = new SimulatedTransport(simulation, replica, random, replica.disk().formattedWith());
        this.store = new SimulatedStore(simulation, replica, process, random);
    }

    void start() {
        if (simulation.hasApplication()) {
            simulation.application().start(new Server(simulation, replica, this, clock));
        } else {
            start(new MachineState(simulation, replica, process, stored()), RaftListener.NONE).use(replica.application());
        }
    }

    /** The entries that the state has when the process starts. */
    List<Entry> stored() {
        return memory.subList(0, (int) replica.flushed());
    }

    SimulatedStore store() {
        return store;
    }

    <R> RaftNode<R> start(Application.State<R> initial, RaftListener listener) {
        state = initial;
        int kept = simulation.options().bounds().keptEntries();
        int held = simulation.options().bounds().heldEntries();
        LogPolicy policy = kept == RunOptions.KEEPS_ALL
                ? null
                : new LogPolicy(
                        simulation.directoryOf(replica.number()),
                        Long.MAX_VALUE,
                        1 + random.nextInt(10),
                        Long.MAX_VALUE,
                        kept,
                        Long.MAX_VALUE,
                        kept + (simulation.hasApplication() ? simulation.application().heldEntries() : held),
                        0);
        RaftNodeConfig config = new RaftNodeConfig(
                replica.config(),
                Duration.ofNanos(simulation.diskStallLimit()),
                RaftNodeConfig.MAX_PENDING_PROPOSALS,
                Map.of(),
                policy);
        StateMachine<R> machine = new SimulatedMachine<>(simulation, replica, process, random, initial);
        RaftListener listeners = RaftListener.ofAll(List.of(this, listener));
        RaftNode<R> started = RaftNode.start(config, store, transport, machine, listeners, process);
        raft = started;
        return started;
    }

    /** Returns true on the first call only. */
    boolean beginClose() {
        boolean first = !closing;
        closing = true;
        return first;
    }

    boolean isClosing() {
        return closing;
    }

    void end() {
        process.end();
        state().drop();
    }

    SimulatedProcess process() {
        return process;
    }

    SimulatedTransport transport() {
        return transport;
    }

    Machine machine() {
        return ((MachineState) state()).machine();
    }

    Application.State<?> state() {
        return Objects.requireNonNull(state, "The replica was not started");
    }

    List<Entry> memory() {
        return memory;
    }

    RaftNode<?> raft() {
        if (raft == null) {
            throw new IllegalStateException(replica.key() + " was not started");
        }
        return raft;
    }

    RaftCore core() {
        if (core == null) {
            throw new IllegalStateException(replica.key() + " has not taken its first step");
        }
        return core;
    }

    boolean awaitsDisk() {
        return lastDurable < lastWrite;
    }

    // ---- steps of the core

    @Override
    public Outcome start(RaftCore started, long nowNanos) {
        core = started;
        Outcome outcome = started.start(nowNanos);
        mirror(outcome);
        simulation.observers().forEach(observer -> observer.started(replica));
        return outcome;
    }

    @Override
    public Outcome step(RaftCore stepping, Input input) {
        Role before = stepping.role();
        HardState stateBefore = stepping.hardState();
        if (simulation.trace().isOn()) {
            replica.trace(TraceText.of(stepping, input));
        }
        for (Observer observer : simulation.observers()) {
            observer.stepping(replica, input);
        }
        if (input instanceof Input.Persisted durable) {
            lastDurable = durable.token().sequence();
        }
        Outcome outcome;
        try {
            outcome = stepping.step(input);
        } catch (IllegalStateException e) {
            throw new InvariantViolation("CoreHolds", replica.key() + " threw on " + input, e);
        }
        mirror(outcome);
        Step step = new Step(
                replica,
                simulation.now(),
                input,
                before,
                stateBefore,
                stepping.role(),
                stepping.hardState(),
                outcome);
        for (Observer observer : simulation.observers()) {
            observer.stepped(step);
        }
        for (Effect effect : outcome.effects()) {
            judge(effect);
        }
        return outcome;
    }

    /** Updates the copy of the core's log. */
    private void mirror(Outcome outcome) {
        for (Effect effect : outcome.effects()) {
            if (effect instanceof Effect.Persist write) {
                lastWrite = write.token().sequence();
                SimulatedDisk.change(memory, write.log(), base -> simulation.snapshot(base.position()));
            }
        }
    }

    /** Simulated peers are never faulty. A refusal is expected only for a message that involves a replaced disk. */
    private void judge(Effect effect) {
        if (effect instanceof Effect.Refused refused
                && !replica.isForeign()
                && !simulation.replica(refused.from().nodeId()).isForeign()) {
            throw new InvariantViolation(
                    "SoundPeers", replica.key() + " refuses " + refused.from() + ", which " + refused.what());
        }
    }

    // ---- listener

    @Override
    public void roleChanged(RoleName role, long epoch, ReplicaKey leader) {
        if (state instanceof MachineState driven && role == RoleName.LEADER) {
            driven.machine().leads(epoch, replica.clock());
        } else if (state instanceof MachineState driven) {
            driven.machine().follows();
        }
        replica.trace("is " + role + " of epoch " + epoch + ", leader " + leader.nodeId());
    }

    @Override
    public void roundEnded(RoundSummary round) {
        if (simulation.trace().isOn()) {
            replica.trace("ends " + round);
        }
    }

    /**
     * Only a failed disk may halt a node. All pending requests must then be answered, and the process restarts later.
     */
    @Override
    public void halted(String reason) {
        simulation.guard(() -> {
            if (!replica.disk().isBroken()) {
                throw new InvariantViolation("CoreHolds", replica.key() + " halts: " + reason);
            }
            simulation.tally().count(Tally.Count.HALTED);
        });
        long thisLife = replica.life();
        simulation.agenda().in(1 + random.nextLong(2 * RunOptions.TIMEOUT_NANOS), () -> {
            if (replica.life() == thisLife && replica.isUp()) {
                if (!replica.isPaused()) {
                    simulation.clients().requireAnswered(replica);
                }
                replica.crash();
                replica.start();
            }
        });
    }
}
