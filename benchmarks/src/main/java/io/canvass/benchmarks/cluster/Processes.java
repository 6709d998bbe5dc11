package io.canvass.benchmarks.cluster;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import io.canvass.benchmarks.load.ServerUsage;

/** Runs commands and waits for processes, always with a time limit. */
public final class Processes {
    private static final Duration WAIT_LIMIT = Duration.ofSeconds(90);
    /** Long enough for a command that runs a Maven build. */
    private static final Duration COMMAND_LIMIT = Duration.ofMinutes(15);
    private static final Path SETSID = Path.of("/usr/bin/setsid");

    private Processes() {}

    /** Starts a process in its own session, as {@code bin/cluster} does, because Linux can divide CPU time by session. */
    public static ProcessHandle launch(ProcessBuilder command, Path log) throws IOException {
        if (Files.isExecutable(SETSID)) {
            command.command().addFirst(SETSID.toString());
        }
        return command.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile())).start().toHandle();
    }

    /** Runs a command and returns its output. A nonzero exit status throws an exception. */
    public static String run(ProcessBuilder command) throws IOException, InterruptedException {
        Path output = Files.createTempFile("canvass-bench", ".out");
        try {
            Process process = command.redirectErrorStream(true).redirectOutput(output.toFile()).start();
            if (!process.waitFor(COMMAND_LIMIT) || process.exitValue() != 0) {
                process.destroy();
                throw new IOException(String.join(" ", command.command()) + " failed:\n" + Files.readString(output));
            }
            return Files.readString(output).strip();
        } finally {
            Files.delete(output);
        }
    }

    /** Polls a condition. An I/O error counts as false, and is reported if the wait times out. */
    public static void await(String event, Check check) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + WAIT_LIMIT.toNanos();
        IOException last = null;
        while (System.nanoTime() - deadline < 0) {
            try {
                if (check.passes()) {
                    return;
                }
            } catch (IOException e) {
                last = e;
            }
            Thread.sleep(50);
        }
        throw new IOException("Timed out waiting for " + event, last);
    }

    public static void awaitExit(ProcessHandle process) throws IOException, InterruptedException {
        await("process " + process.pid() + " to exit", () -> !process.isAlive() || isZombie(process));
    }

    /** A container may have no init process that reaps detached nodes. */
    private static boolean isZombie(ProcessHandle process) throws IOException {
        String status = Files.readString(Path.of("/proc/" + process.pid() + "/status"));
        return status.contains("State:\tZ") && status.contains("Threads:\t1\n");
    }

    /** Waits up to three seconds for background work, such as compaction, so that it does not slow the next system's run. */
    public static void awaitQuiet(List<Long> pids) throws InterruptedException {
        for (int i = 0; i < 30; i++) {
            ServerUsage before = ServerUsage.of(pids);
            Thread.sleep(100);
            if (ServerUsage.of(pids).cpuSecondsSince(before) < 0.025) {
                return;
            }
        }
    }

    public static void requireFreePorts(int first, int count) throws IOException {
        for (int port = first; port < first + count; port++) {
            try {
                new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
            } catch (IOException e) {
                throw new IOException("Port " + port + " is in use. Choose other ports with --http-port and --peer-port", e);
            }
        }
    }

    public static void deleteData(Path directory) throws IOException, InterruptedException {
        run(new ProcessBuilder("rm", "-rf", directory.resolve("data").toString()));
    }

    /** A condition that needs I/O. */
    public interface Check {
        boolean passes() throws IOException, InterruptedException;
    }
}
