package io.canvass.benchmarks.load;

import java.util.stream.Stream;

/** The summary of one run. Latencies are in milliseconds. CPU and memory cover all servers, and are NaN if unknown. */
public record Sample(double rate, double p50, double p99, double p999, double cpuMicros, double residentMb, long errors) {
    public static Sample of(Report report) {
        return of(report.tally(), report.seconds(), report.serverCpuSeconds(), report.serverResidentBytes());
    }

    public static Sample of(Tally tally, double seconds, double cpuSeconds, long residentBytes) {
        return new Sample(
                tally.answered() / seconds,
                tally.latency().getValueAtPercentile(50) / 1e6,
                tally.latency().getValueAtPercentile(99) / 1e6,
                tally.latency().getValueAtPercentile(99.9) / 1e6,
                cpuSeconds < 0 ? Double.NaN : cpuSeconds * 1e6 / tally.answered(),
                residentBytes < 0 ? Double.NaN : residentBytes / 1e6,
                tally.errors().values().stream().mapToLong(Long::longValue).sum());
    }

    public static Sample decode(String line) {
        double[] fields = Stream.of(line.split(" ", -1)).mapToDouble(Double::parseDouble).toArray();
        return new Sample(fields[0], fields[1], fields[2], fields[3], fields[4], fields[5], (long) fields[6]);
    }

    public String encode() {
        return rate + " " + p50 + " " + p99 + " " + p999 + " " + cpuMicros + " " + residentMb + " " + errors;
    }
}
