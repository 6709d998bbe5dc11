package io.canvass.raft.simulation;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.random.RandomGenerator;

import io.canvass.raft.core.Entry;
import io.canvass.raft.core.LogPosition;
import io.canvass.raft.runtime.StateMachine;

/**
 * The state machine of one process. It can lag far behind the log, and a crash preserves at least its flushed state. A
 * checkpoint stores only its position; the simulation supplies the entries up to there.
 */
final class SimulatedMachine<R> implements StateMachine<R> {
    private static final String POSITION = "position";
    private static final int MOST_OTHER_FILES = 3;

    private final Simulation simulation;
    private final SimulatedReplica replica;
    private final SimulatedProcess process;
    private final RandomGenerator random;
    private final Application.State<R> machine;

    SimulatedMachine(
            Simulation simulation,
            SimulatedReplica replica,
            SimulatedProcess process,
            RandomGenerator random,
            Application.State<R> machine) {
        this.simulation = simulation;
        this.replica = replica;
        this.process = process;
        this.random = random;
        this.machine = machine;
    }

    @Override
    public long timeMillis() {
        return machine.timeMillis();
    }

    @Override
    public long appliedIndex() {
        return replica.flushed();
    }

    @Override
    public List<R> apply(List<Entry> entries) {
        return apply(entries, index -> true);
    }

    /** Applies a prefix of the entries as one batch. */
    @Override
    public List<R> apply(List<Entry> entries, LongPredicate awaited) {
        long slowest = simulation.options().pace().slowestApplyNanos();
        long entryNanos = replica.application().entryNanos();
        long done = simulation.now() + entryNanos + (slowest == 0 ? 0 : 1 + random.nextLong(slowest));
        process.busyUntil(() -> Math.max(done, replica.appliesNothingUntil()));
        int most = entryNanos > 0 ? 1 : entries.size();
        int count = slowest == 0 ? most : 1 + random.nextInt(most);
        return simulation.judged(() -> {
            List<R> answers = machine.apply(entries.subList(0, count), awaited);
            for (Entry entry : entries.subList(0, answers.size())) {
                simulation.observers().forEach(observer -> observer.applied(replica, entry.index()));
            }
            return answers;
        });
    }

    @Override
    public boolean hasWaiters() {
        return replica.isWatched() || machine.hasWaiters();
    }

    @Override
    public long flush() {
        process.busyFor(1 + random.nextLong(RunOptions.TIMEOUT_NANOS / 20));
        replica.flushed(machine.applied());
        return machine.applied();
    }

    @Override
    public void checkpoint(Path directory) {
        LogPosition position = replica.positionOf(machine.applied());
        simulation.keepSnapshot(position, replica.memory());
        machine.checkpoint(position);
        try {
            Files.writeString(directory.resolve(POSITION), position.epoch() + " " + position.index());
            for (int i = random.nextInt(MOST_OTHER_FILES + 1); i > 0; i--) {
                Files.write(directory.resolve("more-" + i), new byte[i]);
            }
            if (simulation.stateBytes() > 0) {
                Files.write(directory.resolve("state"), new byte[Math.toIntExact(simulation.stateBytes())]);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void install(Path directory) {
        String[] words;
        try {
            words = Files.readString(directory.resolve(POSITION)).split(" ", 2);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        LogPosition position = new LogPosition(Long.parseLong(words[0]), Long.parseLong(words[1]));
        process.busyFor(1 + random.nextLong(RunOptions.TIMEOUT_NANOS / 3));
        simulation.guard(() -> {
            machine.install(position);
            replica.flushed(position.index());
            simulation.tally().count(Tally.Count.SNAPSHOT_INSTALLED);
            simulation.observers().forEach(observer -> observer.installed(replica));
        });
        process.busyFor(1 + random.nextLong(RunOptions.TIMEOUT_NANOS / 10));
    }

    @Override
    public void close() {}
}
