package io.canvass.benchmarks.compare;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

import io.canvass.benchmarks.cluster.Processes;
import io.canvass.benchmarks.load.Fdatasync;

/** Describes the machine, the versions and the settings for the report's header. */
final class Machine {
    private Machine() {}

    static String describe(Options options, Path directory, String peers, List<Setting> settings) throws IOException, InterruptedException {
        return cpuModel() + ", " + Runtime.getRuntime().availableProcessors() + " cores, "
                + System.getProperty("os.name") + " " + System.getProperty("os.version")
                + ", load average " + Numbers.decimal(ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage())
                + " at the start. " + Fdatasync.measure(directory).text() + ".\n"
                + "Canvass checkout " + commit(options.root) + " on Java " + Runtime.version() + "; " + peers
                + ". Three voters each unless stated, load sent to " + (options.spread ? "all nodes" : "the leader") + ".\nSettings: `"
                + settings.stream().map(setting -> setting.flag() + " " + options.get(setting)).collect(Collectors.joining(" ")) + "`";
    }

    static String commit(Path checkout) throws InterruptedException {
        return firstLine("(unknown commit)", "git", "-C", checkout.toString(), "describe", "--always", "--dirty");
    }

    static String etcdVersion() throws InterruptedException {
        return firstLine("etcd is not installed (Debian: apt-get install etcd-server)", "etcd", "--version").replace("Version: ", "");
    }

    private static String cpuModel() throws InterruptedException {
        return firstLine(System.getProperty("os.arch"), "sed", "-n", "s/^model name[^:]*: //p", "/proc/cpuinfo");
    }

    private static String firstLine(String fallback, String... command) throws InterruptedException {
        try {
            return Processes.run(new ProcessBuilder(command)).lines().findFirst().orElse(fallback);
        } catch (IOException _) {
            return fallback;
        }
    }
}
