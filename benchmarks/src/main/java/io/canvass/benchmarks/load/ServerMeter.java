package io.canvass.benchmarks.load;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Measures what processes use from its creation on. CPU time includes threads that have ended. Context switches cannot,
 * because {@code /proc} has them only for each living thread.
 */
public final class ServerMeter {
    private final List<Long> pids;
    private final Map<Path, Long> switchesBefore;
    private final ServerUsage before;

    public ServerMeter(List<Long> pids) {
        this.pids = List.copyOf(pids);
        switchesBefore = switchesByThread(pids);
        before = ServerUsage.of(pids);
    }

    public Cost read() {
        ServerUsage after = ServerUsage.of(pids);
        double cpuSeconds = after.cpuSecondsSince(before);
        return new Cost(cpuSeconds, cpuSeconds < 0 ? -1 : increase(switchesBefore, switchesByThread(pids)), after.residentBytes());
    }

    /** Subtracts by thread, so that a thread that ends does not take its earlier switches off the result. */
    static long increase(Map<Path, Long> before, Map<Path, Long> after) {
        return after.entrySet().stream().mapToLong(thread -> thread.getValue() - before.getOrDefault(thread.getKey(), 0L)).sum();
    }

    /** Adds voluntary and involuntary switches. */
    static long switches(String status) {
        return status.lines()
                .filter(line -> line.startsWith("voluntary_ctxt_switches:") || line.startsWith("nonvoluntary_ctxt_switches:"))
                .mapToLong(line -> Long.parseLong(line.substring(line.indexOf(':') + 1).strip()))
                .sum();
    }

    private static Map<Path, Long> switchesByThread(List<Long> pids) {
        Map<Path, Long> counts = new HashMap<>();
        for (long pid : pids) {
            try (DirectoryStream<Path> threads = Files.newDirectoryStream(Path.of("/proc/" + pid + "/task"))) {
                threads.forEach(thread -> count(thread, counts));
            } catch (IOException _) {
                // The process has exited. Its CPU time is then unknown too, which marks the whole cost as unknown.
            }
        }
        return counts;
    }

    private static void count(Path thread, Map<Path, Long> counts) {
        try {
            counts.put(thread, switches(Files.readString(thread.resolve("status"))));
        } catch (IOException _) {
            // The thread has just ended.
        }
    }

    /** Totals for all processes. Each is negative if unknown. */
    public record Cost(double cpuSeconds, long contextSwitches, long residentBytes) {}
}
