package io.canvass.kv.e2e.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntUnaryOperator;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.canvass.raft.transport.Ports;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.springframework.util.FileSystemUtils;

import static org.awaitility.Awaitility.await;

/**
 * A JUnit extension that starts a fresh cluster of local processes for each test, and stops it afterwards. In a static
 * field, one cluster serves all tests of the class. If a test fails, it prints the end of each node's log.
 */
public final class LocalCluster implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback, AutoCloseable {
    /** For nodes with a long election timeout. The default of 100 ms is a large part of what an idle node costs. */
    public static final String RARE_HEARTBEATS = "--kv.raft.heartbeat-interval=400ms";

    /** The first node's port in {@code bin/cluster} and in the documentation. */
    private static final int SHOWN_PORT = 8081;
    private static final Duration ELECTION_LIMIT = Duration.ofMinutes(2);

    private final int size;
    /** The number of nodes, counted from the first, that run without Pre-Vote. */
    private final int oldPeers;
    private final List<String> arguments;
    private final boolean started;
    private final Supplier<List<String>> application;
    private final List<LocalNode> nodes = new ArrayList<>();
    /** Stops the nodes if the JVM exits during a test. */
    private final Thread lastResort = new Thread(this::close);
    private Surroundings surroundings = (id, own) -> Map.of();
    private Path folder = Path.of("");
    private IntUnaryOperator httpPorts = _ -> Ports.next();
    private IntUnaryOperator peerPorts = _ -> Ports.next();
    private boolean ownSessions;
    private boolean etcdPorts;
    private boolean shared;

    private LocalCluster(
            int size, int oldPeers, List<String> arguments, boolean started, Supplier<List<String>> application) {
        this.size = size;
        this.oldPeers = oldPeers;
        this.arguments = arguments;
        this.started = started;
        this.application = application;
    }

    /** @param arguments extra arguments for every node */
    public static LocalCluster of(int size, String... arguments) {
        return new LocalCluster(size, 0, List.of(arguments), true, Repository::application);
    }

    /** A cluster with empty data directories, whose nodes the test starts itself. */
    public static LocalCluster notStarted(int size, String... arguments) {
        return new LocalCluster(size, 0, List.of(arguments), false, Repository::application);
    }

    /** Setup and cleanup of each node's environment. */
    public interface Surroundings {
        /**
         * @param folder the node's folder; its data goes in the {@code data} subdirectory
         * @return extra environment variables for the process
         */
        Map<String, String> prepare(String id, Path folder);

        /** Extra arguments for the node in this folder. */
        default List<String> arguments(Path folder) {
            return List.of();
        }

        /** The credentials of an admin. */
        default Access access() {
            return Access.OPEN;
        }

        /** Called before the folder is deleted. */
        default void remove(Path folder) {}
    }

    /** @param arguments extra arguments for every node */
    public static LocalCluster in(Surroundings surroundings, int size, String... arguments) {
        return ofRelease(Repository::application, surroundings, size, arguments);
    }

    /** A cluster whose first node runs without Pre-Vote. */
    public static LocalCluster withOldPeer(int size) {
        return new LocalCluster(size, 1, List.of(), true, Repository::application);
    }

    /** A cluster that runs another release. */
    public static LocalCluster ofRelease(Supplier<List<String>> application, Surroundings surroundings, int size, String... arguments) {
        LocalCluster cluster = new LocalCluster(size, 0, List.of(arguments), true, application);
        cluster.surroundings = surroundings;
        return cluster;
    }

    /** Starts the nodes as {@code bin/cluster} does. Linux then divides the cores among the nodes, not among all their threads. */
    public LocalCluster inOwnSessions() {
        ownSessions = OS.LINUX.isCurrentOs();
        return this;
    }

    /** For data that stores its addresses. Node N gets these ports plus N. */
    public LocalCluster onPorts(int http, int peer) {
        httpPorts = n -> http + n;
        peerPorts = n -> peer + n;
        return this;
    }

    /** Gives each node a port for etcd's clients. */
    public LocalCluster withEtcdPorts() {
        etcdPorts = true;
        return this;
    }

    /** JUnit calls this only for an extension in a static field. */
    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
        create();
        shared = true;
    }

    @Override
    public void beforeEach(ExtensionContext context) throws IOException {
        if (!shared) {
            create();
        }
    }

    void create() throws IOException {
        folder = Files.createTempDirectory("canvass-cluster");
        Runtime.getRuntime().addShutdownHook(lastResort);
        List<NodeSettings.Voter> voters = IntStream.rangeClosed(1, size)
                .mapToObj(n -> new NodeSettings.Voter("kv-" + n, httpPorts.applyAsInt(n), peerPorts.applyAsInt(n)))
                .toList();
        for (NodeSettings.Voter voter : voters) {
            Path own = folder.resolve(voter.id());
            NodeSettings settings = new NodeSettings(voter.id(), voter.httpPort(), own.resolve("data"), voters, null)
                    .with(Stream.concat(arguments.stream(), surroundings.arguments(own).stream()).toList());
            boolean old = nodes.size() < oldPeers;
            nodes.add(new LocalNode(
                    old ? settings.withoutPreVote() : settings,
                    own,
                    application.get(),
                    surroundings.prepare(voter.id(), own)));
        }
        if (ownSessions) {
            nodes.forEach(LocalNode::inOwnSession);
        }
        if (etcdPorts) {
            nodes.forEach(node -> node.serveEtcdOn(Ports.next()));
        }
        Access access = surroundings.access();
        if (!access.equals(Access.OPEN)) {
            nodes.forEach(node -> node.asksWith(access));
        }
        if (!started) {
            return;
        }
        try {
            nodes.forEach(LocalNode::start);
            nodes.forEach(LocalNode::awaitReady);
        } catch (AssertionError | RuntimeException e) {
            // JUnit calls no afterEach for an extension that failed in its beforeEach.
            printLogs();
            discard();
            throw e;
        }
    }

    @Override
    public void afterEach(ExtensionContext context) {
        if (context.getExecutionException().isPresent()) {
            printLogs();
        }
        if (!shared) {
            discard();
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        if (shared) {
            discard();
        }
    }

    /** Ends every process that this cluster started. */
    @Override
    public void close() {
        nodes.forEach(LocalNode::close);
    }

    /** Creates a node that is not in the voter list, without starting it. It is closed with the cluster. */
    public LocalNode add(String id, String... more) {
        NodeSettings first = nodes.getFirst().settings();
        Path own = folder.resolve(id);
        NodeSettings settings = new NodeSettings(id, Ports.next(), own.resolve("data"), first.voters(), null)
                .with(Stream.concat(Stream.of("--kv.peer.port=" + Ports.next()), Stream.of(more)).toList());
        LocalNode node = new LocalNode(settings, own);
        nodes.add(node);
        return node;
    }

    public LocalNode node(String id) {
        return nodes.stream().filter(node -> node.id().equals(id)).findFirst().orElseThrow();
    }

    public List<LocalNode> nodes() {
        return List.copyOf(nodes);
    }

    public Stream<LocalNode> others(LocalNode node) {
        return nodes.stream().filter(other -> other != node);
    }

    public List<String> urls() {
        return nodes.stream().map(LocalNode::url).toList();
    }

    /** Replaces the ports of {@code bin/cluster} in a document with this cluster's ports. */
    public String withOurPorts(String document) {
        String text = document;
        for (int i = 0; i < nodes.size(); i++) {
            int port = nodes.get(i).settings().httpPort();
            text = text.replace("localhost:" + (SHOWN_PORT + i), "localhost:" + port)
                    .replace("127.0.0.1:" + (SHOWN_PORT + i), "127.0.0.1:" + port);
        }
        return text;
    }

    /** Makes a running node the leader. */
    public void transferTo(LocalNode node) {
        await("leadership of " + node).atMost(LocalNode.START_LIMIT).until(() -> {
            node.http().send("POST", node.url() + "/v1/cluster/leader", "{\"to\":\"" + node.id() + "\"}");
            return awaitLeader().equals(node);
        });
    }

    /** Waits until all running nodes agree on the leader. */
    public LocalNode awaitLeader() {
        return awaitLeaderOf(nodes.stream().filter(LocalNode::isRunning).toList());
    }

    /** Waits until these nodes agree on the epoch and on a leader among them. */
    public LocalNode awaitLeaderOf(List<LocalNode> some) {
        return await("one leader of " + some.stream().map(LocalNode::id).toList())
                .atMost(ELECTION_LIMIT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(500))
                .until(() -> agreedLeader(some), leader -> !leader.isEmpty())
                .getFirst();
    }

    /** Returns the leader as a list of one node, or an empty list while the nodes disagree. */
    private static List<LocalNode> agreedLeader(List<LocalNode> some) {
        List<Health> healths = some.stream().map(LocalNode::health).toList();
        List<LocalNode> leaders = IntStream.range(0, some.size())
                .filter(i -> healths.get(i).leads())
                .mapToObj(some::get)
                .toList();
        if (leaders.size() != 1) {
            return List.of();
        }
        String id = leaders.getFirst().id();
        long epoch = healths.getFirst().epoch();
        boolean agreed = healths.stream()
                .allMatch(health -> health.isUp() && health.leader().equals(id) && health.epoch() == epoch);
        return agreed ? leaders : List.of();
    }

    void printLogs() {
        nodes.forEach(node -> System.out.println(node.logTail()));
    }

    void discard() {
        close();
        Runtime.getRuntime().removeShutdownHook(lastResort);
        nodes.forEach(node -> surroundings.remove(folder.resolve(node.id())));
        nodes.clear();
        try {
            FileSystemUtils.deleteRecursively(folder);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
