package io.canvass.benchmarks.load;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The total resource usage of processes, read from {@code /proc} (Linux).
 *
 * @param cpuSeconds user and system time together; negative if unknown
 * @param residentBytes memory in RAM, shared pages counted in each process; negative if unknown
 */
public record ServerUsage(double cpuSeconds, long residentBytes) {
    private static final ServerUsage UNKNOWN = new ServerUsage(-1, -1);
    /** USER_HZ is 100 on every Linux that a JVM runs on, regardless of the kernel's tick rate. */
    private static final double TICKS_PER_SECOND = 100;
    private static final Pattern RESIDENT = Pattern.compile("VmRSS:\\s+(\\d+) kB");

    public static ServerUsage of(List<Long> pids) {
        if (pids.isEmpty()) {
            return UNKNOWN;
        }
        try {
            double cpuSeconds = 0;
            long residentBytes = 0;
            for (long pid : pids) {
                Path process = Path.of("/proc", Long.toString(pid));
                cpuSeconds += cpuSeconds(Files.readString(process.resolve("stat")));
                residentBytes += residentBytes(Files.readString(process.resolve("status")));
            }
            return new ServerUsage(cpuSeconds, residentBytes);
        } catch (IOException e) {
            return UNKNOWN;
        }
    }

    /** The CPU time since an earlier sample; negative if unknown. */
    public double cpuSecondsSince(ServerUsage earlier) {
        return cpuSeconds < 0 || earlier.cpuSeconds < 0 ? -1 : cpuSeconds - earlier.cpuSeconds;
    }

    /** Fields 14 and 15 of proc(5), stat. Counting starts after the name, which may contain spaces and parentheses. */
    static double cpuSeconds(String stat) {
        List<String> fields = List.of(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1));
        return (Long.parseLong(fields.get(11)) + Long.parseLong(fields.get(12))) / TICKS_PER_SECOND;
    }

    static long residentBytes(String status) {
        Matcher matcher = RESIDENT.matcher(status);
        return matcher.find() ? Long.parseLong(matcher.group(1)) * 1024 : 0;
    }
}
