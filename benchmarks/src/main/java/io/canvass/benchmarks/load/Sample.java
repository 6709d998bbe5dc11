package io.canvass.benchmarks.load;

import java.util.stream.Stream;

/**
 * The summary of one run. Latencies are in milliseconds. CPU time and context switches are per request. They and the memory
 * cover all servers, and are NaN if unknown.
 */
public record Sample(double rate, double p50, double p99, double p999, double cpuMicros, double switches, double residentMb, long errors) {
    public static Sample of(Report report) {
        return of(report.tally(), report.seconds(), report.servers());
    }

    public static Sample of(Tally tally, double seconds, ServerMeter.Cost cost) {
        return new Sample(
                tally.answered() / seconds,
                tally.latency().getValueAtPercentile(50) / 1e6,
                tally.latency().getValueAtPercentile(99) / 1e6,
                tally.latency().getValueAtPercentile(99.9) / 1e6,
                cost.cpuSeconds() < 0 ? Double.NaN : cost.cpuSeconds() * 1e6 / tally.answered(),
                cost.contextSwitches() < 0 ? Double.NaN : (double) cost.contextSwitches() / tally.answered(),
                cost.residentBytes() < 0 ? Double.NaN : cost.residentBytes() / 1e6,
                tally.errors().values().stream().mapToLong(Long::longValue).sum());
    }

    public static Sample decode(String line) {
        double[] fields = Stream.of(line.split(" ", -1)).mapToDouble(Double::parseDouble).toArray();
        return new Sample(fields[0], fields[1], fields[2], fields[3], fields[4], fields[5], fields[6], (long) fields[7]);
    }

    public String encode() {
        return rate + " " + p50 + " " + p99 + " " + p999 + " " + cpuMicros + " " + switches + " " + residentMb + " " + errors;
    }
}
