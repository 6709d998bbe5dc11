package io.canvass.raft.planted;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A kind of check that runs on a variant.
 *
 * @param heading its column heading in the table
 * @param word its keyword after {@code caught by:} in a fault file
 * @param packages the packages whose faults it applies to
 * @param inside the class that runs it in the variant (see {@link Variant#ask}) and returns {@link Finding#lines}
 * @param whole the arguments for a full run against a fault
 */
record Check(
        String heading,
        String word,
        Set<String> packages,
        String inside,
        Function<Fault, List<String>> whole) {
    static final String ENDLESS = "does not end";
    /** A check that takes longer counts as failed. Correct code finishes much sooner, even on a slow machine. */
    private static final Duration LIMIT = Duration.ofMinutes(4);

    /** Skips the runtime package, because its tests run whole nodes and take minutes. */
    static final Check UNIT_TESTS = new Check(
            "unit tests",
            "test",
            Set.of("core", "storage", "transport", "bootstrap"),
            "io.canvass.raft.planted.UnitTests",
            fault -> List.of(fault.changedPackage()));

    static final Check SCRIPTS = new Check(
            "scripts",
            "script",
            Set.of("core"),
            "io.canvass.raft.script.FailingScripts",
            fault -> List.of());

    static final Check SIMULATOR = new Check(
            "simulator",
            "seeds",
            Set.of("core", "runtime", "transport", "bootstrap", "simulation"),
            "io.canvass.raft.simulation.FirstViolation",
            fault -> List.of(System.getProperty("planted.seeds", "2000"), System.getProperty("planted.seconds", "60")));

    static final Check EXPLORATION = new Check(
            "exploration",
            "exploration",
            Set.of("core"),
            "io.canvass.raft.exploration.FirstFindingOfSome",
            fault -> List.of());

    /** Simulates the whole key-value store. The service keeps the faults for this check in its own module. */
    static final Check RUNS = new Check(
            "runs of the store",
            "runs",
            Set.of("store"),
            "io.canvass.kv.store.ServiceRuns",
            fault -> List.of("100"));

    /** Checks that leadership follows progress. The faults for this check are in the folder {@code progress}. */
    static final Check PROGRESS = new Check(
            "progress runs",
            "progress",
            Set.of("progress", "runtime"),
            "io.canvass.raft.simulation.ProgressRuns",
            fault -> List.of("340"));

    static final Check NODES = new Check(
            "runs of the whole node",
            "nodes",
            Set.of("replication", "lease", "store", "service", "watch", "membership"),
            "io.canvass.kv.node.simulation.NodeRuns",
            fault -> List.of("2000"));

    static final Check DETOURS = new Check(
            "leases on a detour",
            "detours",
            Set.of("progress", "runtime", "lease"),
            "io.canvass.kv.node.simulation.DetourRuns",
            fault -> List.of("100"));

    /** All checks, in the order of the table's columns. A new kind of check needs a runner class and an entry here. */
    static final List<Check> ALL = List.of(UNIT_TESTS, SCRIPTS, SIMULATOR, EXPLORATION);

    static Check named(String word) {
        return Stream.concat(ALL.stream(), Stream.of(PROGRESS, NODES, DETOURS, RUNS))
                .filter(check -> check.word().equals(word))
                .findFirst()
                .orElseThrow(() -> new PlantedFaultException("'" + word + "' is not a known check"));
    }

    boolean concerns(Fault fault) {
        return packages.contains(fault.changedPackage()) && !fault.notFor().contains(word);
    }

    /** Runs the full check. */
    Finding run(Variant variant, Fault fault) {
        return run(variant, whole.apply(fault));
    }

    /** Runs only the part that the arguments select. */
    Finding run(Variant variant, List<String> arguments) {
        // A seed of the whole node takes about a second.
        Duration limit = equals(NODES) ? LIMIT.multipliedBy(10) : LIMIT;
        try {
            return Finding.of(variant.ask(inside, arguments, limit));
        } catch (TimeoutException e) {
            return Finding.caught(ENDLESS + " in " + limit.toSeconds() + " s");
        }
    }
}
