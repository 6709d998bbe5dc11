package io.canvass.raft.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

import io.canvass.raft.core.Entry;
import org.jspecify.annotations.Nullable;

/**
 * One random run, fully determined by its plan. It injects faults for a while, requires the cluster to recover within a
 * time limit, and ends with the {@link Epilogue}.
 */
final class RandomRun {
    /** The time allowed after the last fault to elect a leader, commit an entry and make all logs equal. */
    static final long HEALED_WITHIN_NANOS = 20 * RunOptions.TIMEOUT_NANOS;

    private static final long LOOK_EVERY_NANOS = RunOptions.TIMEOUT_NANOS / 20;
    private static final int LAST_LINES = 100;
    private static final int RUNS_PER_PARTIAL_FAULT = 5;

    private final RunOptions options;
    private final Simulation simulation;
    private final Faults faults;
    private final Epilogue epilogue;
    private final SplittableRandom partial;
    private long committedAfterNanos;
    private long healedAfterNanos;

    private RandomRun(RunPlan plan, Machine.Kind machines, boolean traced) {
        SplittableRandom random = new SplittableRandom(plan.seed());
        options = plan.draw(random);
        simulation = new Simulation(options, machines, random.nextLong(), traced);
        faults = new Faults(simulation, random.split(), plan.leftOut());
        epilogue = new Epilogue(simulation, random.split());
        partial = random.split();
    }

    /**
     * @param events the number of events
     * @param committedAfterNanos the time from the last fault to an acknowledged write
     * @param healedAfterNanos the time until all logs were also equal
     * @param epilogue the measurements of the final phase
     */
    record Report(
            int voters,
            long events,
            long virtualNanos,
            long committedAfterNanos,
            long healedAfterNanos,
            Epilogue epilogue,
            Tally tally) {}

    /** How a run failed. */
    record Failure(InvariantViolation violation, int strikes) {}

    /** Runs the plan, and repeats it with tracing if it fails. */
    static Report run(RunPlan plan) {
        return run(plan, Registers.KIND);
    }

    static Report run(RunPlan plan, Machine.Kind machines) {
        RandomRun run = new RandomRun(plan, machines, false);
        try {
            run.play();
        } catch (InvariantViolation violation) {
            throw new AssertionError(story(plan, machines, LAST_LINES), violation);
        }
        return new Report(
                run.options.voters(),
                run.simulation.agenda().events(),
                run.simulation.now(),
                run.committedAfterNanos,
                run.healedAfterNanos,
                run.epilogue,
                run.simulation.tally());
    }

    /** Returns the violation, or null if the run passes. */
    static @Nullable Failure failure(RunPlan plan) {
        RandomRun run = new RandomRun(plan, Registers.KIND, false);
        try {
            run.play();
            return null;
        } catch (InvariantViolation violation) {
            return new Failure(violation, run.faults.strikes());
        }
    }

    /** Returns every line of a run's trace, followed by a line that says how the run ended. */
    static List<String> trace(RunPlan plan) {
        return trace(plan, Registers.KIND);
    }

    private static List<String> trace(RunPlan plan, Machine.Kind machines) {
        RandomRun run = new RandomRun(plan, machines, true);
        String end = "all is well";
        try {
            run.play();
        } catch (InvariantViolation violation) {
            end = violation.getMessage() + (violation.getCause() == null ? "" : " (" + violation.getCause() + ")");
        }
        List<String> lines = new ArrayList<>(run.simulation.trace().lines());
        lines.add("after event " + run.simulation.agenda().events() + ": " + end);
        return lines;
    }

    /** A failure report for debugging. */
    static String story(RunPlan plan, int lines) {
        return story(plan, Registers.KIND, lines);
    }

    private static String story(RunPlan plan, Machine.Kind machines, int lines) {
        List<String> all = trace(plan, machines);
        List<String> last = all.subList(Math.max(0, all.size() - lines - 1), all.size());
        return "Seed " + plan.seed() + " of " + plan.draw(new SplittableRandom(plan.seed())) + "\n"
                + String.join("\n", last) + "\nReplay it with "
                + (machines.equals(Registers.KIND) ? "-Dsimulation.seed=" : "-Dsimulation.seeds=1 -Dsimulation.first=")
                + plan.seed();
    }

    private void play() {
        try {
            playAll();
        } finally {
            simulation.end();
        }
    }

    private void playAll() {
        simulation.startAll();
        simulation.clients().begin();
        if (options.pace().commitDelayNanos() > 0 && !options.isOld(0)) {
            simulation.replica(0).watch();
        }
        faults.begin();
        if (partial.nextInt(RUNS_PER_PARTIAL_FAULT) == 0) {
            faults.beginPartial(partial);
        }
        simulation.runFor(options.faultyNanos());
        simulation.clients().stop();
        simulation.replica(0).unwatch();
        faults.end();
        if (simulation.trace().isOn()) {
            simulation.trace().add("", "! the faults end");
        }
        heal();
        simulation.clients().requireNoneForgotten(2 * RunOptions.TIMEOUT_NANOS);
        simulation.clients().requireKept();
        epilogue.play();
    }

    /** Retries a write until it is applied everywhere and all logs are equal. */
    private void heal() {
        long end = simulation.now();
        Entry written = null;
        SimulatedReplica through = null;
        long life = 0;
        long deadline = end + HEALED_WITHIN_NANOS;
        long moved = 0;
        while (written == null || !simulation.clients().isAcknowledged(written.index()) || !areEqual(written)) {
            if (simulation.now() >= deadline) {
                throw new InvariantViolation(
                        "HealsInTime", HEALED_WITHIN_NANOS + " ns after the faults ended; written: " + written);
            }
            SimulatedReplica leader = simulation.leader();
            // A steady load can leave more entries than small appends carry in that time. They must keep moving.
            if (options.pace().hasSteadyLoad() && committedAfterNanos == 0 && leader != null && leader == through
                    && written != null && progress(leader, written) > moved) {
                moved = progress(leader, written);
                deadline = Math.max(deadline, simulation.now() + 2 * RunOptions.TIMEOUT_NANOS);
            }
            // The previous leader may never learn the outcome, because it may have been removed or restarted.
            if (leader != null
                    && (written == null || leader != through || leader.life() != life || !leader.memory().contains(written))) {
                through = leader;
                life = leader.life();
                written = simulation.clients().writeThrough(leader);
            }
            simulation.runFor(LOOK_EVERY_NANOS);
            if (committedAfterNanos == 0 && written != null && simulation.clients().isAcknowledged(written.index())) {
                committedAfterNanos = simulation.now() - end;
            }
        }
        healedAfterNanos = simulation.now() - end;
    }

    /** Counts replicated entries too, because a backlog from an earlier epoch commits only as a whole. */
    private static long progress(SimulatedReplica leader, Entry written) {
        return leader.applied()
                + leader.core().status().peers().stream().mapToLong(peer -> Math.min(peer.matchIndex(), written.index())).sum();
    }

    private boolean areEqual(Entry written) {
        SimulatedReplica leader = simulation.leader();
        if (leader == null) {
            return false;
        }
        for (SimulatedReplica replica : simulation.replicas()) {
            if (replica.isUp()
                    && replica.isMemberOf(leader.core().configuration())
                    && (replica.applied() < written.index() || !replica.memory().equals(leader.memory()))) {
                return false;
            }
        }
        return leader.memory().contains(written);
    }
}
