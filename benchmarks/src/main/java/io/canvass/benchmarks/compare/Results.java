package io.canvass.benchmarks.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.canvass.benchmarks.load.Sample;

/** Prints each result as it arrives and rewrites the report file, so that an interrupted run loses no finished row. */
final class Results {
    private static final List<String> DETAIL_COLUMNS =
            List.of("Job", "System", "Requests/s", "p50 ms", "p99 ms", "p99.9 ms", "Errors", "CPU us/request", "Switches/request", "Resident MB");

    private final Path file;
    private final String header;
    private final List<List<String>> verdicts = new ArrayList<>(List.of(Verdict.COLUMNS));
    private final List<List<String>> details = new ArrayList<>(List.of(DETAIL_COLUMNS));
    private final StringBuilder notes = new StringBuilder();

    Results(Path file, String header) {
        this.file = file;
        this.header = header;
        System.err.println(header + "\nSaving results to " + file);
    }

    void add(Verdict verdict) throws IOException {
        verdicts.add(verdict.cells());
        publish(String.join(" | ", verdict.cells()));
    }

    void details(String job, List<Series> all) throws IOException {
        List<List<String>> lines = new ArrayList<>(List.of(DETAIL_COLUMNS));
        for (Series series : all) {
            lines.add(List.of(
                    job,
                    series.name(),
                    Numbers.whole(series.median(Sample::rate)),
                    Numbers.decimal(series.median(Sample::p50)),
                    Numbers.decimal(series.median(Sample::p99)),
                    Numbers.decimal(series.median(Sample::p999)),
                    Long.toString(series.errors()),
                    Numbers.decimal(series.median(Sample::cpuMicros)),
                    Numbers.decimal(series.median(Sample::switches)),
                    Numbers.whole(series.median(Sample::residentMb))));
            details.add(lines.getLast());
        }
        publish(table(lines, false).stripTrailing());
    }

    /** The run's directory, for files with single measurements. */
    Path file(String name) {
        return file.resolveSibling(name);
    }

    void note(String text) throws IOException {
        notes.append("- ").append(text).append('\n');
        publish(text);
    }

    String render(boolean markdown) {
        return header + "\n" + table(verdicts, markdown) + table(details, markdown) + "\n" + notes;
    }

    private void publish(String text) throws IOException {
        System.err.println(text);
        Files.writeString(file, render(true));
    }

    private static String table(List<List<String>> lines, boolean markdown) {
        if (lines.size() == 1) {
            return "";
        }
        int[] widths = IntStream.range(0, lines.getFirst().size())
                .map(column -> lines.stream().mapToInt(line -> line.get(column).length()).max().orElseThrow())
                .toArray();
        List<String> text = new ArrayList<>();
        for (List<String> line : lines) {
            text.add(markdown ? "| " + String.join(" | ", line) + " |" : padded(line, widths));
        }
        if (markdown) {
            text.add(1, "|---".repeat(widths.length) + "|");
        }
        return "\n" + String.join("\n", text) + "\n";
    }

    private static String padded(List<String> cells, int[] widths) {
        return IntStream.range(0, widths.length)
                .mapToObj(i -> cells.get(i) + " ".repeat(widths[i] - cells.get(i).length()))
                .collect(Collectors.joining("  "))
                .stripTrailing();
    }
}
