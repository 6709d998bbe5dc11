package io.canvass.kv.e2e.benchmark;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/** The results as Markdown: the sections of the benchmark page, and the README's table. */
final class Report {
    private static final Set<String> IN_README = Set.of("read", "write", "memory", "kill");
    /** These rows measure no calls. */
    private static final Set<String> WITHOUT_CPU = Set.of("idle", "memory", "disk", "backup", "backup-p99", "restart", "new-node",
            "start", "start-cpu", "handshakes", "grpc-handshakes", "cold-share");
    /** A smaller difference between two 99th percentiles is noise. */
    private static final double P99_MARGIN = 1.05;

    private final String conditions;
    private final String other;
    private final StringBuilder table = new StringBuilder();
    private final List<Result> results = new ArrayList<>();
    private final List<String> failedRows = new ArrayList<>();

    /** @param other the name of the store that Canvass is compared with */
    Report(String conditions, String other) {
        this.conditions = conditions;
        this.other = other;
    }

    String header() {
        return """
                | Row | Floor | Canvass | %1$s | Ratio (range) | p99: Canvass, %1$s | Failed: Canvass, %1$s |
                |---|--:|--:|--:|--:|--:|--:|
                """.formatted(other);
    }

    /** Returns the table's new line. */
    String add(Result result) {
        Row row = result.row();
        String p99 = Double.isNaN(p99(result.canvass())) ? "-" : millis(p99(result.canvass())) + ", " + millis(p99(result.other()));
        String failed = failed(result.canvass()) + ", " + failed(result.other());
        String line = line(title(result), row.unit().format(row.floor()), value(row, result.canvass()), value(row, result.other()),
                markedRatio(result), p99(result.canvass()) > P99_MARGIN * p99(result.other()) ? bold(p99) : p99,
                failed(result.canvass()) > failed(result.other()) ? bold(failed) : failed);
        results.add(result);
        table.append(line);
        return line;
    }

    /** Returns the table's new line. */
    String addFailure(Row row) {
        String line = line(row.title(), row.unit().format(row.floor()), "-", "-", "FAILED", "-", "-");
        failedRows.add(row.name());
        table.append(line);
        return line;
    }

    List<Result> results() {
        return List.copyOf(results);
    }

    List<String> failedRows() {
        return List.copyOf(failedRows);
    }

    String markdown() {
        String summary = results.stream()
                .filter(result -> IN_README.contains(result.row().name()))
                .map(result -> line(title(result), withFailures(result.row(), result.canvass()), withFailures(result.row(), result.other())))
                .collect(Collectors.joining());
        return """
                ## Results

                %s

                %s
                Bold figures show where Canvass is behind.

                ### CPU time of a call

                %s
                ## For the README

                | | Canvass | %s |
                |---|--:|--:|
                %s""".formatted(
                conditions, header() + table, cpuTable(), other, summary);
    }

    private String cpuTable() {
        return line("Row", "Canvass", other, "Ratio (range)") + "|---|--:|--:|--:|\n" + results.stream()
                .filter(result -> !WITHOUT_CPU.contains(result.row().name()))
                .map(result ->
                        line(title(result), cpu(result.canvass()), cpu(result.other()), cpuRatio(result.ofCpu())))
                .collect(Collectors.joining());
    }

    private static String title(Result result) {
        return result.compilerShare() < WarmUp.WARM_SHARE ? result.row().title()
                : result.row().title() + " (not warm: " + Row.Unit.PERCENT.format(100 * result.compilerShare()) + ")";
    }

    private static String markedRatio(Result result) {
        return result.isBehind() ? bold(ratio(result)) : ratio(result);
    }

    /** Less CPU time is better, whatever the row's unit. */
    private static String cpuRatio(Result cpu) {
        return cpu.ratio() > 1 ? bold(ratio(cpu)) : ratio(cpu);
    }

    private static String bold(String cell) {
        return "**" + cell + "**";
    }

    private static String withFailures(Row row, List<Sample> runs) {
        return value(row, runs) + (row.run() instanceof Failover || failed(runs) > 0 ? ", " + failed(runs) + " failed" : "");
    }

    private static String value(Row row, List<Sample> runs) {
        return row.unit().format(Sample.median(runs.stream().mapToDouble(Sample::value)));
    }

    private static String ratio(Result result) {
        return String.format(
                Locale.ROOT, "%.2f (%.2f to %.2f)", result.ratio(), result.lowestRatio(), result.highestRatio());
    }

    private static String cpu(List<Sample> runs) {
        return String.format(Locale.ROOT, "%.2f ms", Sample.median(runs.stream().mapToDouble(Sample::cpuMillis)));
    }

    private static double p99(List<Sample> runs) {
        return Sample.median(runs.stream().mapToDouble(Sample::p99Millis));
    }

    /** The sum, because a median would hide the failures of two runs in five. */
    private static int failed(List<Sample> runs) {
        return runs.stream().mapToInt(Sample::failed).sum();
    }

    private static String millis(double value) {
        return Row.Unit.MILLIS.format(value);
    }

    private static String line(String... cells) {
        return "| " + String.join(" | ", cells) + " |\n";
    }
}
