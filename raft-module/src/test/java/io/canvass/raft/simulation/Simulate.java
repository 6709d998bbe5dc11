package io.canvass.raft.simulation;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

import io.canvass.raft.core.RoundSummary;

/** {@code scripts/simulate --core}: performs random runs up to a count or time limit, and prints a coverage table. */
public final class Simulate {
    /** With at least this many runs, every kind of fault and rare situation must occur. */
    private static final long MUST_MEET_ALL = 300;

    private static final long SAY_EVERY_NANOS = 5_000_000_000L;

    private final long first;
    private final long seeds;
    private final int size;
    private final long untilNanos;
    private final Tally tally = new Tally();
    /** The times from the last fault to an acknowledged write, by number of voters. */
    private final Map<Integer, List<Long>> recoveries = new TreeMap<>();
    /** The times from the death of a healthy cluster's leader to an acknowledged write, by number of voters. */
    private final Map<Integer, List<Long>> afterKill = new TreeMap<>();
    private final Map<Integer, List<Long>> afterSilence = new TreeMap<>();
    /** A histogram of how many elections the return of an isolated candidate caused. */
    private final Map<Long, Long> leftOver = new TreeMap<>();

    private long done;
    private long events;
    private long virtualNanos;
    private final long startNanos = System.nanoTime();

    private Simulate(long first, long seeds, long minutes, int size) {
        this.first = first;
        this.seeds = seeds;
        this.size = size;
        this.untilNanos = minutes == 0 ? Long.MAX_VALUE : minutes * 60_000_000_000L;
    }

    /**
     * Arguments: number of seeds, first seed, minutes (0 for no limit), a seed to trace (-1 for none), voters (0 for
     * random), and 1 to shrink the traced run.
     */
    public static void main(String[] arguments) {
        long[] numbers = Arrays.stream(arguments).mapToLong(Long::parseLong).toArray();
        int size = Math.toIntExact(numbers[4]);
        boolean good;
        if (numbers[3] >= 0) {
            RunPlan plan = RunPlan.of(numbers[3], size);
            List<String> story = RandomRun.trace(numbers[5] == 1 ? shrunk(plan) : plan);
            story.forEach(System.out::println);
            ProgressRun.run(numbers[3]);
            good = story.getLast().endsWith("all is well");
        } else {
            good = new Simulate(numbers[1], numbers[0], numbers[2], size).run();
        }
        System.exit(good ? 0 : 1);
    }

    /** @return the same plan if it violates no invariant */
    private static RunPlan shrunk(RunPlan plan) {
        if (RandomRun.failure(plan) == null) {
            return plan;
        }
        Shrinker.Shrunk shrunk = Shrinker.shrink(plan);
        System.out.println(shrunk.invariant() + " is still violated with " + shrunk.kept() + " of " + shrunk.strikes()
                + " faults, found in " + shrunk.tries() + " runs: " + shrunk.plan());
        return shrunk.plan();
    }

    private boolean run() {
        long said = startNanos;
        for (long seed = first; seed < first + seeds && System.nanoTime() - startNanos < untilNanos; seed++) {
            try {
                add(RandomRun.run(RunPlan.of(seed, size)));
                ProgressRun.run(seed);
            } catch (AssertionError e) {
                System.out.println(e.getMessage() + "\n" + e.getCause());
                String nodes = size == RunOptions.ANY_SIZE ? "" : " --nodes " + size;
                System.out.println("scripts/simulate --core --seed " + seed + nodes + " prints the full trace; add --shrink for a"
                        + " smaller run");
                return false;
            }
            if (System.nanoTime() - said > SAY_EVERY_NANOS) {
                said = System.nanoTime();
                System.err.printf(Locale.ROOT, "%d seeds, %.0f a second%n", done, perSecond());
            }
        }
        print();
        return metAll();
    }

    private void add(RandomRun.Report report) {
        done++;
        events += report.events();
        virtualNanos += report.virtualNanos();
        tally.add(report.tally());
        recoveries.computeIfAbsent(report.voters(), voters -> new ArrayList<>()).add(report.committedAfterNanos());
        Epilogue epilogue = report.epilogue();
        if (epilogue.writtenNanos() > 0) {
            (epilogue.couldActOnEvidence() ? afterKill : afterSilence)
                    .computeIfAbsent(epilogue.voters(), voters -> new ArrayList<>())
                    .add(epilogue.writtenNanos());
        }
        if (epilogue.elections() > 0) {
            leftOver.merge(epilogue.elections(), 1L, Long::sum);
        }
    }

    private double perSecond() {
        return done * 1e9 / (System.nanoTime() - startNanos);
    }

    // ---- the table

    private void print() {
        System.out.printf(Locale.ROOT, "%d seeds from %d, no violation; %d events, %.1f virtual hours, %.0f seeds a second%n%n",
                done, first, events, virtualNanos / 3.6e12, perSecond());
        System.out.println("| fault | times injected |\n|---|--:|");
        for (Faults.Kind kind : Faults.Kind.values()) {
            row(kind.name(), tally.bites(kind));
        }
        System.out.println("\n| situation | times reached |\n|---|--:|");
        for (Tally.Count count : Tally.Count.values()) {
            row(count.name(), tally.of(count));
        }
        for (RoundSummary.Ending ending : RoundSummary.Ending.values()) {
            row("pre-vote round ended: " + ending, tally.preVoteEndings().getOrDefault(ending, 0L));
        }
        table("A new write is acknowledged after the end of all faults", recoveries);
        table("A new write is acknowledged after the leader's process is killed", afterKill);
        table("A new write is acknowledged after the leader falls silent, or is killed under lease reads", afterSilence);
        System.out.println("\nElections caused by the return of an isolated candidate:\n\n| elections | runs |\n|--:|--:|");
        leftOver.forEach((count, runs) -> row(Long.toString(count), runs));
    }

    private static void table(String what, Map<Integer, List<Long>> nanosByVoters) {
        System.out.println("\n" + what + ", in units of T:\n");
        System.out.println("| voters | runs | median | p90 | p99 | most |\n|--:|--:|--:|--:|--:|--:|");
        nanosByVoters.forEach(Simulate::durationRow);
    }

    private static void row(String what, long count) {
        System.out.println("| " + what.toLowerCase(Locale.ROOT).replace('_', ' ') + " | " + count + " |");
    }

    private static void durationRow(int voters, List<Long> nanos) {
        long[] sorted = nanos.stream().mapToLong(Long::longValue).sorted().toArray();
        System.out.printf(Locale.ROOT, "| %d | %d | %.2f | %.2f | %.2f | %.2f |%n",
                voters, sorted.length, at(sorted, 0.5), at(sorted, 0.9), at(sorted, 0.99), at(sorted, 1));
    }

    private static double at(long[] sorted, double share) {
        int index = (int) Math.ceil(share * sorted.length) - 1;
        return (double) sorted[Math.max(0, index)] / RunOptions.TIMEOUT_NANOS;
    }

    private boolean metAll() {
        if (done < MUST_MEET_ALL || size != RunOptions.ANY_SIZE) {
            return true;
        }
        boolean all = true;
        for (Faults.Kind kind : Faults.Kind.values()) {
            all &= met(kind.name(), tally.bites(kind));
        }
        for (Tally.Count count : Tally.Count.values()) {
            all &= met(count.name(), tally.of(count));
        }
        return all;
    }

    private static boolean met(String what, long count) {
        if (count == 0) {
            System.out.println("\nNever reached: " + what + ". These runs did not test it.");
        }
        return count > 0;
    }
}
