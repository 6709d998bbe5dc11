package io.canvass.kv.node.simulation;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Pattern;

import io.canvass.raft.simulation.InvariantViolation;

/** {@code scripts/simulate}: runs seeds of the whole node, and prints what they reached. Also checks the injected faults. */
public final class NodeRuns implements Function<List<String>, List<String>> {
    private static final int LAST_LINES = 60;
    private static final int SEEDS_PER_LINE = 50;

    /** Arguments: the number of seeds, the first seed, minutes (0 for no limit), 1 to print the trace, and days (or 0). */
    public static void main(String[] arguments) {
        long[] numbers = Arrays.stream(arguments).mapToLong(Long::parseLong).toArray();
        long endNanos = System.nanoTime() + (numbers[2] == 0 ? Long.MAX_VALUE / 2 : TimeUnit.MINUTES.toNanos(numbers[2]));
        Map<String, Long> counts = new TreeMap<>();
        int failures = 0;
        long seed = numbers[1];
        for (; seed < numbers[1] + numbers[0] && System.nanoTime() - endNanos < 0; seed++) {
            NodeRun.Report report = run(seed, (int) numbers[4], numbers[3] == 1);
            report.trace().forEach(System.out::println);
            report.counts().forEach((what, count) -> counts.merge(what, count, Long::sum));
            if ((seed - numbers[1] + 1) % SEEDS_PER_LINE == 0) {
                System.err.println((seed - numbers[1] + 1) + " seeds");
            }
            if (report.violation().isPresent()) {
                failures++;
                System.out.println("Seed " + seed + " violates " + report.violation().get().getMessage());
                Optional.ofNullable(report.violation().get().getCause()).ifPresent(cause -> cause.printStackTrace(System.out));
            }
        }
        System.out.printf(Locale.ROOT, "%d seeds from %d, %d with a violation%n%n| reached | times |%n|---|--:|%n",
                seed - numbers[1], numbers[1], failures);
        counts.forEach((what, count) ->
                System.out.println("| " + what.toLowerCase(Locale.ROOT).replace('_', ' ') + " | " + count + " |"));
        System.exit(failures == 0 ? 0 : 1);
    }

    private static NodeRun.Report run(long seed, int days, boolean traced) {
        return days == 0 ? NodeRun.of(seed, traced) : NodeRun.ofDays(seed, days, traced);
    }

    /** Runs a seed, and repeats it with a trace if it fails. */
    static NodeRun.Report requirePassing(long seed, int days) {
        NodeRun.Report report = run(seed, days, false);
        report.violation().ifPresent(violation -> {
            List<String> trace = run(seed, days, true).trace();
            throw new AssertionError(String.join("\n", trace.subList(Math.max(0, trace.size() - LAST_LINES), trace.size()))
                    + "\nReplay it with scripts/simulate --seed " + seed + (days == 0 ? "" : " --days " + days), violation);
        });
        return report;
    }

    /**
     * Arguments: the number of seeds, and optionally either the days of a long run or a pattern. The pattern saves
     * time: it skips each seed whose {@link Plan} lacks what the fault needs.
     */
    @Override
    public List<String> apply(List<String> arguments) {
        long seeds = Long.parseLong(arguments.getFirst());
        String option = arguments.size() > 1 ? arguments.get(1) : "0";
        boolean isNumber = option.matches("[0-9]+");
        int days = isNumber ? Integer.parseInt(option) : 0;
        Pattern wanted = Pattern.compile(isNumber ? "" : option);
        for (long seed = 1; seed <= seeds; seed++) {
            if (Thread.currentThread().isInterrupted()) {
                return List.of("missed", "not in " + (seed - 1) + " seeds");
            }
            if (!wanted.matcher(Plan.of(seed).toString()).find()) {
                continue;
            }
            Optional<InvariantViolation> violation = run(seed, days, false).violation();
            if (violation.isPresent()) {
                String message = String.valueOf(violation.get().getMessage());
                return List.of("caught", seed + " seeds, " + message.lines().findFirst().orElse(""), message);
            }
        }
        return List.of("missed", "not in " + seeds + " seeds");
    }
}
