package io.canvass.raft.simulation;

import java.util.List;
import java.util.function.LongPredicate;

import io.canvass.raft.core.Entry;
import io.canvass.raft.core.LogPosition;

/** Drives a {@link Machine}, and reports to the run's clients. It restores a state by applying the entries up to there. */
final class MachineState implements Application.State<Machine.Answer> {
    private final Simulation simulation;
    private final SimulatedReplica replica;
    private final SimulatedProcess process;
    private Machine machine;

    MachineState(Simulation simulation, SimulatedReplica replica, SimulatedProcess process, List<Entry> content) {
        this.process = process;
        this.simulation = simulation;
        this.replica = replica;
        this.machine = filled(content);
    }

    private Machine filled(List<Entry> content) {
        Machine made = simulation.machines().make(process);
        made.apply(content);
        made.restored(replica.clock());
        simulation.clients().workload().stands(replica.number(), replica.life(), made);
        return made;
    }

    Machine machine() {
        return machine;
    }

    @Override
    public long applied() {
        return machine.applied();
    }

    @Override
    public long hash() {
        return machine.hash();
    }

    @Override
    public List<Machine.Answer> apply(List<Entry> entries, LongPredicate awaited) {
        List<Machine.Answer> answers = machine.apply(entries, replica.clock());
        for (int i = 0; i < entries.size(); i++) {
            simulation.clients().applied(replica, entries.get(i), answers.get(i));
        }
        simulation.clients().workload().stands(replica.number(), replica.life(), machine);
        return answers;
    }

    @Override
    public boolean hasWaiters() {
        return machine.hasWaiters();
    }

    @Override
    public void install(LogPosition position) {
        if (simulation.machines().waitsForRealThreads()) {
            process.runBlocking(() -> replace(position));
        } else {
            replace(position);
        }
    }

    private void replace(LogPosition position) {
        machine.close();
        machine = filled(simulation.snapshot(position));
    }

    @Override
    public void drop() {
        machine.close();
    }
}
