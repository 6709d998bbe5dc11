package io.canvass.example;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.canvass.test.CanvassServer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Three nodes and three instances of the shop, each a process on loopback. */
final class Deployment implements AutoCloseable {
    static final int SIZE = 3;
    /** Below the ephemeral port range, so that an outgoing connection cannot take a restarting node's port. */
    private static final int HTTP_PORT = 18101;
    private static final int PEER_PORT = 18111;

    private final Path folder;
    private final Map<Integer, CanvassServer> nodes = new ConcurrentHashMap<>();
    private final Map<Integer, Instance> instances = new HashMap<>();
    private final List<Path> logs = new ArrayList<>();

    private record Instance(Process process, Path log) {}

    Deployment(Path folder) {
        this.folder = folder;
    }

    static String[] urls() {
        return IntStream.range(0, SIZE).mapToObj(i -> "http://127.0.0.1:" + (HTTP_PORT + i)).toArray(String[]::new);
    }

    /** Starts all nodes together, because the nodes of a new cluster wait for each other. */
    void startNodes() {
        CompletableFuture.allOf(IntStream.range(0, SIZE)
                        .mapToObj(i -> CompletableFuture.runAsync(() -> restartNode(i), task -> new Thread(task).start()))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
    }

    /** Kills the node if it is running, and restarts it with the same data. */
    void restartNode(int number) {
        Optional.ofNullable(nodes.remove(number)).ifPresent(CanvassServer::close);
        nodes.put(number, CanvassServer.start(
                "kv.node.id=kv-" + number,
                "server.port=" + (HTTP_PORT + number),
                "kv.peer.port=" + (PEER_PORT + number),
                "kv.data-dir=" + folder.resolve("kv-" + number),
                "kv.cluster.voters=" + IntStream.range(0, SIZE)
                        .mapToObj(i -> "kv-" + i + "@127.0.0.1:" + (PEER_PORT + i) + "=" + urls()[i])
                        .collect(Collectors.joining(","))));
    }

    /** Kills the instance if it is running, starts a new one, and waits until it has seen a price change. */
    void restartInstance(int number) throws IOException {
        Optional.ofNullable(instances.remove(number)).ifPresent(Deployment::kill);
        Instance started = start(number, "--canvass.lock.ttl=4s");
        await(started.log().toString())
                .atMost(Duration.ofMinutes(3))
                .failFast(() -> !started.process().isAlive())
                .until(() -> !Sample.read(started.log(), "price").isEmpty());
    }

    /** Does not wait for the instance. */
    void startInstance(int number, String setting) throws IOException {
        Instance unused = start(number, setting);
    }

    private Instance start(int number, String setting) throws IOException {
        Path log = folder.resolve("shop-" + logs.size() + ".log");
        Process process = new ProcessBuilder(
                        System.getProperty("java.home") + "/bin/java", "-Xmx128m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1",
                        "-XX:+AutoCreateSharedArchive", "-XX:SharedArchiveFile=" + folder.resolve("shop.jsa"),
                        "-cp", classPath(), Probe.class.getName(),
                        "--canvass.nodes=" + String.join(",", urls()), "--spring.task.scheduling.pool.size=6", setting)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        logs.add(log);
        Instance instance = new Instance(process, log);
        instances.put(number, instance);
        return instance;
    }

    /** The JVM's start cache, which the first instance that stops leaves for the later ones, works only with jars. */
    private String classPath() {
        List<String> jars = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            Path jar = Files.isDirectory(Path.of(entry)) ? folder.resolve(jars.size() + ".jar") : Path.of(entry);
            if (!Files.exists(jar) && Files.isDirectory(Path.of(entry))) {
                assertThat(ToolProvider.findFirst("jar").orElseThrow().run(System.out, System.err, "cf", jar.toString(), "-C", entry, ".")).isZero();
            }
            jars.add(jar.toString());
        }
        return String.join(File.pathSeparator, jars);
    }

    /** Sends SIGTERM, waits for the process to end, and returns its log. */
    Path stopInstance(int number) throws InterruptedException {
        Instance instance = Objects.requireNonNull(instances.get(number));
        instance.process().toHandle().destroy();
        assertThat(instance.process().waitFor(2, TimeUnit.MINUTES)).as("the end of %s", instance.log()).isTrue();
        return instance.log();
    }

    void pauseNode(int number, Duration time) throws IOException, InterruptedException {
        pause(Objects.requireNonNull(nodes.get(number)).pid(), time);
    }

    void pauseInstance(int number, Duration time) throws IOException, InterruptedException {
        pause(Objects.requireNonNull(instances.get(number)).process().pid(), time);
    }

    private static void pause(long pid, Duration time) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder("sh", "-c", "kill -STOP " + pid).start().waitFor()).isZero();
        Thread.sleep(time.toMillis());
        assertThat(new ProcessBuilder("sh", "-c", "kill -CONT " + pid).start().waitFor()).isZero();
    }

    /** Includes the logs of killed instances. */
    List<Path> allLogs() {
        return logs;
    }

    List<Path> currentLogs() {
        return instances.values().stream().map(Instance::log).toList();
    }

    private static void kill(Instance instance) {
        instance.process().destroyForcibly().onExit().join();
    }

    @Override
    public void close() {
        instances.values().forEach(Deployment::kill);
        nodes.values().forEach(CanvassServer::close);
    }
}
