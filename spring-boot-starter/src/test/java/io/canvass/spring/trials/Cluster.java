package io.canvass.spring.trials;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.canvass.client.CanvassClient;
import io.canvass.test.CanvassServer;

/** Three nodes, each a process on loopback. */
final class Cluster implements AutoCloseable {
    static final int SIZE = 3;

    private final Path folder;
    /** The HTTP ports, then the peer ports. */
    private final List<Integer> ports = freePorts(2 * SIZE);
    private final Map<Integer, CanvassServer> nodes = new ConcurrentHashMap<>();
    private final CanvassClient client;

    Cluster(Path folder) {
        this.folder = folder;
        this.client = CanvassClient.builder().nodes(urls()).timeout(Duration.ofMinutes(2)).build();
    }

    /** Below the ephemeral range, so that an outgoing connection cannot take the port of a node that restarts. */
    private static List<Integer> freePorts(int count) {
        List<Integer> free = new ArrayList<>();
        for (int port = ThreadLocalRandom.current().nextInt(20_000, 30_000); free.size() < count; port++) {
            try (ServerSocket socket = new ServerSocket(port, 0, InetAddress.getLoopbackAddress())) {
                free.add(socket.getLocalPort());
            } catch (IOException e) {
                // The port is in use.
            }
        }
        return free;
    }

    String[] urls() {
        return IntStream.range(0, SIZE).mapToObj(i -> "http://127.0.0.1:" + ports.get(i)).toArray(String[]::new);
    }

    /** A patient client without a relay, for what a trial sets up and checks. It is closed with the cluster. */
    CanvassClient client() {
        return client;
    }

    /** A folder for the trials' files. */
    Path folder() {
        return folder;
    }

    /** Starts all nodes together, because the nodes of a new cluster wait for each other. */
    void start() {
        CompletableFuture.allOf(IntStream.range(0, SIZE)
                        .mapToObj(i -> CompletableFuture.runAsync(() -> restart(i), task -> new Thread(task).start()))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
        client.put("started", "");
    }

    void kill(int number) {
        Optional.ofNullable(nodes.remove(number)).ifPresent(CanvassServer::close);
    }

    /** Kills the node if it is running, and starts it with the same data. */
    void restart(int number) {
        kill(number);
        nodes.put(number, CanvassServer.start(
                "kv.node.id=kv-" + number,
                "server.port=" + ports.get(number),
                "kv.peer.port=" + ports.get(SIZE + number),
                "kv.data-dir=" + folder.resolve("kv-" + number),
                "kv.cluster.voters=" + IntStream.range(0, SIZE)
                        .mapToObj(i -> "kv-" + i + "@127.0.0.1:" + ports.get(SIZE + i) + "=" + urls()[i])
                        .collect(Collectors.joining(","))));
    }

    /** Runs kvctl from the server's jar, on the Java runtime of the nodes. */
    ProcessBuilder kvctl(String... arguments) throws IOException {
        Path jar = folder.resolve("kvctl.jar");
        if (Files.notExists(jar)) {
            try (InputStream in = CanvassServer.class.getResourceAsStream("canvass-kv-service.jar")) {
                Files.copy(Objects.requireNonNull(in), jar);
            }
        }
        long pid = nodes.values().iterator().next().pid();
        String java = ProcessHandle.of(pid).flatMap(node -> node.info().command()).orElseThrow();
        List<String> command = new ArrayList<>(List.of(java, "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-jar",
                jar.toString(), "kvctl", "--url=" + String.join(",", urls()), "--timeout=120"));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true);
    }

    /** Returns when the node runs again. */
    void pause(int number, Duration time) throws IOException, InterruptedException {
        Child.pause(Objects.requireNonNull(nodes.get(number)).pid(), time);
    }

    @Override
    public void close() {
        client.close();
        nodes.values().forEach(CanvassServer::close);
    }
}
