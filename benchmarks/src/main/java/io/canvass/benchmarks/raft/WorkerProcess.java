package io.canvass.benchmarks.raft;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.canvass.benchmarks.cluster.ChildJvm;
import io.canvass.benchmarks.cluster.Processes;
import io.canvass.benchmarks.load.Sample;

/** Controls the JVM of one {@link Worker}. Every library gets the same JVM flags. */
public final class WorkerProcess {
    private static final String BUILD = "benchmarks/raft/target/";

    private final String name;
    private final Path directory;
    private final ChildJvm process;

    public WorkerProcess(String name, Path root, Path directory, int firstPort, int payload) throws IOException {
        this.name = name;
        this.directory = directory;
        Processes.requireFreePorts(firstPort, RaftGroup.REPLICAS);
        Path data = Files.createDirectories(directory.resolve("data"));
        // The library's own directory comes first on the class path, so that its dependency versions override the shared ones.
        List<String> classPath = List.of(BUILD + name + "/*", BUILD + "classes", BUILD + "lib/*",
                "benchmarks/target/classes", "raft-module/target/classes", "proto/target/classes");
        process = new ChildJvm(name, root, classPath, directory, List.of(
                "-Xms2g", "-Xmx4g", "-XX:+UseParallelGC",
                "--add-opens=java.base/java.nio=ALL-UNNAMED", "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
                "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn", "-Dlogging.path=" + directory, "-Djava.io.tmpdir=" + data,
                Worker.class.getName(),
                "io.canvass.benchmarks.libraries." + name + "Group", data.toString(), Integer.toString(firstPort), Integer.toString(payload)));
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
        process.call("sequential " + count, 0);
    }

    public Sample load(int inFlight, int warmup, int seconds) throws IOException, InterruptedException {
        Sample sample = Sample.decode(process.call("load " + inFlight + " " + warmup + " " + seconds, warmup + seconds));
        Files.writeString(directory.resolve("runs.txt"), inFlight + " in flight: " + sample + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        Processes.awaitQuiet(List.of(pid()));
        return sample;
    }

    public void destroy() throws IOException, InterruptedException {
        process.destroy();
        Processes.deleteData(directory);
    }
}
