package io.canvass.kv.aot;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

import io.canvass.kv.tools.Kvctl;
import org.springframework.util.FileSystemUtils;

/**
 * Creates kvctl's AOT cache for the jar that it runs from. One JVM records the common commands against a temporary node with TLS
 * and a token. The node's own cache is several times as large, and takes longer to load than a command runs.
 */
public final class TrainKvctl {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final String JAR = Path.of(System.getProperty("java.class.path")).toAbsolutePath().toString();

    private TrainKvctl() {}

    /** @param args the file to write, and kvctl's JVM flags, with absolute paths */
    public static void main(String[] args) throws IOException, InterruptedException {
        if (args.length == 0) {
            System.err.println("Usage: java -cp EXTRACTED_JAR io.canvass.kv.aot.TrainKvctl CACHE [JVM FLAG]...");
            System.exit(2);
        }
        Path cache = Path.of(args[0]).toAbsolutePath();
        Path folder = Files.createTempDirectory(Objects.requireNonNull(cache.getParent()), "train.");
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
            ProcessHandle.current().children().forEach(child -> child.onExit().join());
            FileSystemUtils.deleteRecursively(folder.toFile());
        }));
        List<String> flags = List.of(args).subList(1, args.length);
        startNode(folder, flags, cache.resolveSibling("canvass.aot"));
        Process recording = java(folder, flags, "-XX:AOTCacheOutput=cache", "-cp", JAR, Commands.class.getName());
        if (!recording.waitFor(TIMEOUT) || recording.exitValue() != 0 || !Files.isRegularFile(folder.resolve("cache"))) {
            throw new IOException("The JVM wrote no cache. Its log:\n" + log(folder));
        }
        Files.move(folder.resolve("cache"), cache, StandardCopyOption.ATOMIC_MOVE);
        System.out.println("Wrote " + cache + " (" + (Files.size(cache) >> 20) + " MiB).");
    }

    private static void startNode(Path folder, List<String> flags, Path nodeCache) throws IOException, InterruptedException {
        List<Integer> ports = TrainingCluster.freePorts(2);
        TrainingCluster.init(folder, Stream.of("node=127.0.0.1", "--port=" + ports.get(0), "--peer-port=" + ports.get(1)));
        Path home = folder.resolve("node");
        Process node = java(home, flags, "-Xmx256m", "-XX:AOTCache=" + nodeCache, "-jar", JAR, "--canvass.beside-jar=", "--kv.cluster.form-delay=0s");
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!log(home).contains(" is up: ")) {
            if (node.waitFor(Duration.ofMillis(100)) || deadline - System.nanoTime() < 0) {
                throw new IOException("The training node did not start. Its log:\n" + log(home));
            }
        }
    }

    private static Process java(Path folder, List<String> flags, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString()));
        command.addAll(TrainingCluster.NO_MACHINE_CODE);
        command.addAll(flags);
        command.addAll(List.of(arguments));
        ProcessBuilder process = TrainingCluster.isolated(command, folder.resolve("log")).directory(folder.toFile());
        process.environment().put("KVCTL_HOME", folder.resolve("kvctl").toString());
        return process.start();
    }

    private static String log(Path folder) throws IOException {
        return new String(Files.readAllBytes(folder.resolve("log")), StandardCharsets.UTF_8);
    }

    /** The recorded program. */
    static final class Commands {
        private Commands() {}

        public static void main(String[] args) throws ClassNotFoundException {
            Class.forName("io.canvass.kv.launch.Launcher");
            Class.forName("io.canvass.kv.CanvassApplication");
            for (String command : List.of("context use ./admin", "status --wait 2m", "put a/b c", "get a/b", "list a/", "del a/b")) {
                if (Kvctl.run(command.split(" ")) != 0) {
                    System.exit(1);
                }
            }
            System.exit(0);
        }
    }
}
