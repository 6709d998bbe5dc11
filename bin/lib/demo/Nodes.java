import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Three node processes in a temporary directory. Each has its own hosts file, which sends all connections between
 * {@link #REMOTE} and the others through the relays.
 */
final class Nodes {
    static final List<Integer> ALL = List.of(1, 2, 3);
    static final int REMOTE = 3;
    private static final int SHOWN_LINES = 15;

    private final List<String> command;
    private final Duration timeout;
    private final InetAddress relays;
    private final int firstPort;
    private final Path directory;
    private final Map<Integer, Process> processes = new HashMap<>();
    private boolean closed;

    /** @param command starts a node, and begins with the path of {@code java} */
    Nodes(List<String> command, Duration timeout, InetAddress relays) throws IOException {
        this.command = command;
        this.timeout = timeout;
        this.relays = relays;
        // These ports are below the ephemeral range, so that no outgoing connection takes the port of a stopped node.
        firstPort = ThreadLocalRandom.current().ints(100, 10_000, 18_000)
                .filter(first -> IntStream.range(first, first + 2 * ALL.size())
                        .allMatch(port -> Relays.canListen(Relays.LOOPBACK, port) && Relays.canListen(relays, port)))
                .findFirst()
                .orElseThrow(() -> new IOException("No free ports between 10000 and 18000"));
        directory = Files.createTempDirectory("canvass-demo");
    }

    String url(int node) {
        return "http://127.0.0.1:" + httpPort(node);
    }

    private int httpPort(int node) {
        return firstPort + node - 1;
    }

    int peerPort(int node) {
        return httpPort(node) + ALL.size();
    }

    synchronized void start(int node, String... more) throws IOException {
        if (closed) {
            throw new IOException("The demonstration was interrupted");
        }
        Path own = Files.createDirectories(directory.resolve("kv-" + node));
        List<String> line = new ArrayList<>(command);
        line.add(1, "-Djdk.net.hosts.file=" + Files.writeString(own.resolve("hosts"), hosts(node)));
        line.addAll(List.of(
                "--server.address=127.0.0.1",
                "--server.port=" + httpPort(node),
                "--kv.node.id=kv-" + node,
                "--kv.data-dir=" + own.resolve("data"),
                "--kv.peer.host=127.0.0.1",
                "--kv.cluster.voters=" + ALL.stream().map(n -> "kv-" + n + "@kv-" + n + ":" + peerPort(n) + "=" + url(n)).collect(Collectors.joining(",")),
                "--kv.cluster.form-delay=0s",
                "--kv.raft.election-timeout=" + timeout.toMillis() + "ms",
                "--kv.raft.heartbeat-interval=" + timeout.toMillis() / 10 + "ms"));
        line.addAll(List.of(more));
        ProcessBuilder builder = new ProcessBuilder(line).directory(own.toFile()).redirectErrorStream(true);
        // The user's settings for other clusters, such as authentication, must not reach these nodes.
        builder.environment().keySet().removeIf(name -> name.startsWith("KV_"));
        processes.put(node, builder.redirectOutput(ProcessBuilder.Redirect.appendTo(own.resolve("log").toFile())).start());
    }

    private String hosts(int node) {
        return "127.0.0.1 localhost\n" + ALL.stream()
                .map(peer -> ((node == REMOTE) == (peer == REMOTE) ? Relays.LOOPBACK : relays).getHostAddress() + " kv-" + peer + "\n")
                .collect(Collectors.joining());
    }

    /** Sends SIGKILL. The returned process may not have exited yet. */
    synchronized Process kill(int node) {
        return processes.remove(node).destroyForcibly();
    }

    synchronized void requireRunning() throws IOException {
        for (Map.Entry<Integer, Process> node : processes.entrySet()) {
            if (!node.getValue().isAlive()) {
                throw new IOException("kv-" + node.getKey() + " exited");
            }
        }
    }

    /** Prints nothing after Ctrl-C, which also ends the nodes. */
    synchronized void report(String failure) throws IOException {
        if (closed) {
            return;
        }
        for (int node : processes.keySet()) {
            List<String> lines = Files.readAllLines(directory.resolve("kv-" + node + "/log"));
            System.err.println("---- the end of the log of kv-" + node + " ----");
            lines.subList(Math.max(0, lines.size() - SHOWN_LINES), lines.size()).forEach(System.err::println);
        }
        System.err.println("\nFailed: " + failure + ".");
    }

    /** Ends the nodes and deletes their files. */
    synchronized void close() {
        closed = true;
        List<ProcessHandle> children = ProcessHandle.current().children().toList();
        children.forEach(ProcessHandle::destroyForcibly);
        children.forEach(child -> child.onExit().join());
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            System.err.println("Cannot delete " + directory + ": " + e);
        }
    }
}
