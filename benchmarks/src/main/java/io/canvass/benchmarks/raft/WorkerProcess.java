package io.canvass.benchmarks.raft;

import java.io.BufferedReader;
import java.io.EOFException;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.canvass.benchmarks.cluster.Processes;
import io.canvass.benchmarks.load.Sample;

/** Controls the JVM of one {@link Worker}. Every library gets the same JVM flags. */
public final class WorkerProcess {
    private static final String BUILD = "benchmarks/raft/target/";
    private static final int GRACE_SECONDS = 120;

    private final String name;
    private final Path directory;
    private final Process process;

    public WorkerProcess(String name, Path root, Path directory, int firstPort, int payload) throws IOException {
        this.name = name;
        this.directory = directory;
        Processes.requireFreePorts(firstPort, RaftGroup.REPLICAS);
        Path data = Files.createDirectories(directory.resolve("data"));
        // The library's own directory comes first on the class path, so that its dependency versions override the shared ones.
        String classPath = Stream.of(BUILD + name + "/*", BUILD + "classes", BUILD + "lib/*",
                        "benchmarks/target/classes", "raft-module/target/classes", "proto/target/classes")
                .map(entry -> root + "/" + entry)
                .collect(Collectors.joining(File.pathSeparator));
        ProcessBuilder command = new ProcessBuilder(
                System.getProperty("java.home") + "/bin/java",
                "-Xms2g", "-Xmx4g", "-XX:+UseParallelGC", "-XX:+ExitOnOutOfMemoryError",
                "--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow",
                "--add-opens=java.base/java.nio=ALL-UNNAMED", "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
                "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn", "-Dlogging.path=" + directory, "-Djava.io.tmpdir=" + data,
                "-cp", classPath, Worker.class.getName(),
                "io.canvass.benchmarks.libraries." + name + "Group", data.toString(), Integer.toString(firstPort), Integer.toString(payload));
        process = command.directory(directory.toFile()).redirectError(ProcessBuilder.Redirect.appendTo(directory.resolve("log").toFile())).start();
    }

    public static String versions(Path root) throws IOException {
        try (Stream<Path> jars = Files.list(root.resolve(BUILD + "lib"))) {
            return jars.map(jar -> String.valueOf(jar.getFileName()).replace(".jar", ""))
                    .filter(jar -> jar.matches("(ratis-server|jraft-core)-\\d.*"))
                    .sorted()
                    .collect(Collectors.joining(", "));
        }
    }

    public String name() {
        return name;
    }

    public long pid() {
        return process.pid();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /** Proposes commands one at a time. */
    public void sequential(int count) throws IOException, InterruptedException {
        call("sequential " + count, 0);
    }

    public Sample load(int inFlight, int warmup, int seconds) throws IOException, InterruptedException {
        Sample sample = Sample.decode(call("load " + inFlight + " " + warmup + " " + seconds, warmup + seconds));
        Files.writeString(directory.resolve("runs.txt"), inFlight + " in flight: " + sample + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        Processes.awaitQuiet(List.of(pid()));
        return sample;
    }

    public void destroy() throws IOException, InterruptedException {
        process.destroyForcibly().waitFor();
        Processes.deleteData(directory);
    }

    private String call(String command, int seconds) throws IOException, InterruptedException {
        Future<?> watchdog = CompletableFuture.runAsync(
                process::destroyForcibly, CompletableFuture.delayedExecutor((long) seconds + GRACE_SECONDS, TimeUnit.SECONDS));
        try {
            process.outputWriter().append(command).append('\n').flush();
            BufferedReader replies = process.inputReader();
            for (String line = replies.readLine(); line != null; line = replies.readLine()) {
                if (line.startsWith(Worker.REPLY)) {
                    return line.substring(Worker.REPLY.length());
                }
            }
            throw new EOFException();
        } catch (IOException e) {
            process.destroyForcibly().waitFor();
            throw new IOException(name + " exited or stopped responding. See " + directory.resolve("log"), e);
        } finally {
            watchdog.cancel(false);
        }
    }
}
