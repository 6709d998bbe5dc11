package io.canvass.benchmarks.load;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

import org.HdrHistogram.Histogram;

import static java.util.Locale.ROOT;

/**
 * The result of one run. Percentiles cover successful requests only. A closed loop sends less while the server stalls,
 * so it undercounts stalls (coordinated omission). The corrected percentiles add the missing requests,
 * at intervals of the median latency.
 */
public record Report(
        LoadOptions options,
        Tally tally,
        double seconds,
        ServerMeter.Cost servers,
        double ownCpuSeconds) {
    private static final double NANOS_PER_MICRO = 1e3;
    private static final double NANOS_PER_MILLI = 1e6;

    /** Whether any request succeeded or, for a fill, every key was written. */
    public boolean succeeded() {
        return options.op() == LoadOptions.Op.FILL ? tally.answered() == options.keys() : tally.answered() > 0;
    }

    /** The report as text, without a final newline. */
    public String text() {
        Histogram latency = tally.latency();
        Histogram corrected = corrected();
        String head = String.format(
                ROOT,
                "%s %s%s, %d connections, %d B, %d keys, %.1f s",
                name(options.kind()),
                name(options.op()),
                options.batch() > 1 ? " in batches of " + options.batch() : "",
                options.connections(),
                options.payloadBytes(),
                options.keys(),
                seconds);
        Sample sample = Sample.of(this);
        String usage = servers.cpuSeconds() < 0
                ? ""
                : String.format(
                        ROOT,
                        "\n  servers     %.2f CPU s, %d MiB resident; per request %.1f CPU us, %.2f context switches",
                        servers.cpuSeconds(),
                        servers.residentBytes() >> 20,
                        sample.cpuMicros(),
                        sample.switches());
        String errors = joined("", error -> String.format(ROOT, "\n  %12d  %s", error.getValue(), error.getKey()));
        return head
                + String.format(ROOT, "\n  throughput  %.0f/s (%d answers)", throughput(), tally.answered())
                + "\n  latency     " + percentiles(latency)
                + String.format(ROOT, "  max %.2f ms", latency.getMaxValue() / NANOS_PER_MILLI)
                + "\n  corrected   " + percentiles(corrected)
                + "\n  errors      " + errorCount() + errors
                + usage
                + String.format(ROOT, "\n  generator   %.2f CPU s", ownCpuSeconds);
    }

    /** One line of JSON. Field names are unique, so a shell script needs no JSON parser. */
    public String json() {
        Histogram latency = tally.latency();
        Histogram corrected = corrected();
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("kind", '"' + name(options.kind()) + '"');
        fields.put("op", '"' + name(options.op()) + '"');
        fields.put("connections", options.connections());
        fields.put("payloadBytes", options.payloadBytes());
        fields.put("keys", options.keys());
        fields.put("seconds", decimal(seconds));
        fields.put("answers", tally.answered());
        fields.put("batch", options.batch());
        fields.put("operations", tally.answered() * options.batch());
        fields.put("throughput", decimal(throughput()));
        fields.put("p50Micros", micros(latency, 50));
        fields.put("p99Micros", micros(latency, 99));
        fields.put("p999Micros", micros(latency, 99.9));
        fields.put("maxMicros", micros(latency, 100));
        fields.put("correctedP99Micros", micros(corrected, 99));
        fields.put("correctedP999Micros", micros(corrected, 99.9));
        fields.put("serverCpuSeconds", decimal(servers.cpuSeconds()));
        fields.put("serverContextSwitches", servers.contextSwitches());
        fields.put("serverResidentBytes", servers.residentBytes());
        fields.put("generatorCpuSeconds", decimal(ownCpuSeconds));
        fields.put("errorCount", errorCount());
        fields.put("errors", '{' + joined(",", error -> '"' + error.getKey() + "\":" + error.getValue()) + '}');
        return fields.entrySet().stream()
                .map(field -> '"' + field.getKey() + "\":" + field.getValue())
                .collect(Collectors.joining(",", "{", "}"));
    }

    private double throughput() {
        return tally.answered() / seconds;
    }

    private long errorCount() {
        return tally.errors().values().stream().mapToLong(Long::longValue).sum();
    }

    private String joined(String separator, Function<Map.Entry<String, Long>, String> line) {
        return tally.errors().entrySet().stream().map(line).collect(Collectors.joining(separator));
    }

    private Histogram corrected() {
        return tally.latency().copyCorrectedForCoordinatedOmission(tally.latency().getValueAtPercentile(50));
    }

    private static String percentiles(Histogram histogram) {
        return String.format(
                ROOT,
                "p50 %.2f ms  p99 %.2f ms  p99.9 %.2f ms",
                histogram.getValueAtPercentile(50) / NANOS_PER_MILLI,
                histogram.getValueAtPercentile(99) / NANOS_PER_MILLI,
                histogram.getValueAtPercentile(99.9) / NANOS_PER_MILLI);
    }

    private static long micros(Histogram histogram, double percentile) {
        return Math.round(histogram.getValueAtPercentile(percentile) / NANOS_PER_MICRO);
    }

    private static String decimal(double value) {
        return String.format(ROOT, "%.2f", value);
    }

    private static String name(Enum<?> constant) {
        return constant.name().toLowerCase(ROOT);
    }
}
