package io.canvass.kv.e2e.harness;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

import io.canvass.kv.Shell;
import tools.jackson.databind.json.JsonMapper;

import static io.canvass.kv.e2e.harness.Namespaces.shell;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Three nodes as they are deployed in three zones: a network namespace for each, delayed links and syncs, TLS on all ports, tokens,
 * and the chart's memory. Only for a JVM that {@link Namespaces} starts.
 */
public final class ZonedCluster {
    public static final Duration ONE_WAY = Duration.ofNanos(500_000);
    public static final Duration SYNC_DELAY = Duration.ofMillis(1);
    public static final int ETCD_PORT = 2379;

    private static final int MEMORY_MEGABYTES = 2048;
    private static final Duration POLL = Duration.ofMillis(250);

    /** What a test does with the cluster. It fails by throwing. */
    public interface Scenario {
        void run(ZonedCluster cluster) throws InterruptedException;
    }

    private final List<String> launcher;
    private final Tempo tempo;
    private final List<String> application;
    private final List<String> settings;
    private final Secured secured;
    private final List<NamespacedNode> nodes;
    private final List<FaultyDisk> disks;
    private final DelayedLinks links;
    private Access clients = Access.OPEN;
    private List<Api> apis = List.of();

    private ZonedCluster(
            Secured secured,
            List<NamespacedNode> nodes,
            List<String> launcher,
            Tempo tempo,
            List<String> application,
            List<String> settings) throws IOException {
        this.secured = secured;
        this.nodes = nodes;
        this.disks = nodes.stream().map(FaultyDisk::new).toList();
        this.links = new DelayedLinks(nodes);
        this.launcher = List.copyOf(launcher);
        this.tempo = tempo;
        this.application = Stream.concat(Stream.of("-XX:MaxRAM=" + MEMORY_MEGABYTES + "m"), application.stream()).toList();
        this.settings = List.copyOf(settings);
    }

    /**
     * Starts a cluster, runs the scenario, and ends this JVM with the result as its exit status.
     *
     * @param application the JVM arguments of a node, such as {@link Repository#imageApplication}
     * @param settings further arguments for every node
     */
    public static void runAndExit(Tempo tempo, List<String> application, List<String> settings, Scenario scenario) {
        runAndExit(List.of(), tempo, application, settings, scenario);
    }

    /** @param launcher if not empty, a command that starts each JVM and delays its syncs in place of the {@link FaultyDisk} */
    public static void runAndExit(List<String> launcher, Tempo tempo, List<String> application, List<String> settings, Scenario scenario) {
        runAndExit(NamespacedNode.SIZE, launcher, tempo, application, settings, scenario);
    }

    /** @param voters up to six, in place of three */
    public static void runAndExit(
            int voters, List<String> launcher, Tempo tempo, List<String> application, List<String> settings,
            Scenario scenario) {
        // Otherwise the JDK's client repeats a GET whose connection was closed.
        System.setProperty("jdk.httpclient.redirects.retrylimit", "1");
        try {
            Secured secured = new Secured();
            List<NamespacedNode> nodes = NamespacedNode.create(voters, secured.access());
            ZonedCluster cluster = new ZonedCluster(secured, nodes, launcher, tempo, application, settings);
            cluster.form();
            scenario.run(cluster);
        } catch (AssertionError | RuntimeException | IOException | InterruptedException e) {
            e.printStackTrace();
            System.exit(1);
        }
        System.exit(0);
    }

    /** Starts a cluster on as many more hosts, which differs from this one only in the JVM arguments. */
    public ZonedCluster formSecond(List<String> itsApplication) throws IOException {
        List<NamespacedNode> hosts = NamespacedNode.createSecondCluster(nodes.size(), secured.access());
        ZonedCluster second = new ZonedCluster(secured, hosts, launcher, tempo, itsApplication, settings);
        second.form();
        return second;
    }

    /** Starts a new, empty cluster in place of the current one. */
    public void form() {
        nodes.forEach(this::endFaults);
        nodes.forEach(this::wipe);
        nodes.forEach(this::start);
        // This also waits until the log records each member's protocol version.
        clients = Secured.application(awaitWhole().url(), nodes.stream().map(NamespacedNode::url).toList(), secured.access());
        apis.forEach(Api::close);
        apis = connect(nodes);
    }

    /** Does not wait for readiness. */
    public void start(NamespacedNode node, String... more) {
        start(node, application, more);
    }

    /** @param release the JVM arguments that replace the cluster's, for this start */
    public void start(NamespacedNode node, List<String> release, String... more) {
        Path folder = node.folder().toAbsolutePath();
        Map<String, String> environment = new HashMap<>(secured.prepare(node.id(), folder));
        if (launcher.isEmpty()) {
            environment.putAll(disk(node).environment());
        }
        environment.put("MALLOC_ARENA_MAX", "2");
        List<String> own = List.of(
                "--kv.etcd.port=" + ETCD_PORT, "--kv.memory.total=" + MEMORY_MEGABYTES * 9 / 10 + "MB", "--kv.shutdown.lame-duck=0s");
        node.start(
                launcher,
                release,
                Stream.of(own, secured.arguments(folder), tempo.settings(), settings, List.of(more)).flatMap(List::stream).toList(),
                environment);
    }

    /** Kills the node if it runs, and empties its disk. */
    public void wipe(NamespacedNode node) {
        if (node.isRunning()) {
            node.kill();
        }
        shell("umount -q %1$s; rm -rf %1$s".formatted(node.data()));
    }

    /** Restores the node's links and disk, and continues its processes. */
    public void endFaults(NamespacedNode node) {
        node.stopHelpers();
        links.delay(node, ONE_WAY);
        disk(node).delaySyncs(SYNC_DELAY);
        disk(node).continueReads();
        nodes.forEach(NamespacedNode::removeFilters);
        if (node.isRunning()) {
            shell("kill -CONT " + node.pid() + " " + node.logReaderPid());
        }
    }

    public void kvctl(String... arguments) {
        List<String> command = Stream.of(List.of(Repository.java()), application, List.of("kvctl"), List.of(arguments))
                .flatMap(List::stream)
                .toList();
        Shell.Result result = Shell.run(Path.of("").toAbsolutePath(), LocalNode.START_LIMIT, command);
        assertThat(result.exitValue()).as("%s", result).isZero();
    }

    /** Waits until all nodes are ready voters that are connected to each other and accept writes. Returns their leader. */
    public NamespacedNode awaitWhole() {
        until("ready nodes", () -> nodes.stream().allMatch(ZonedCluster::isReady));
        Callable<List<Health>> reports = () -> nodes.stream().map(NamespacedNode::health).toList();
        String leader = await("a whole cluster").atMost(LocalNode.START_LIMIT).pollDelay(Duration.ZERO).pollInterval(POLL)
                .until(reports, healths -> healths.stream().map(Health::leader).distinct().count() == 1
                        && healths.stream().anyMatch(Health::leads)
                        && healths.stream().allMatch(health -> health.voters() == nodes.size() && isConnected(health))
                        && nodes.stream().allMatch(NamespacedNode::acceptsAWrite))
                .getFirst()
                .leader();
        return nodes.stream().filter(node -> node.id().equals(leader)).findFirst().orElseThrow();
    }

    /** Transfers the leadership, unless the node has it. */
    public void makeLeader(NamespacedNode node) {
        until("the leadership of " + node, () -> awaitWhole() == node
                || (node.send("POST", "/v1/cluster/leader", "{\"to\":\"" + node.id() + "\"}").isSuccess() && awaitWhole() == node));
    }

    public Secured secured() {
        return secured;
    }

    /** The credentials of the principal {@code app}. */
    public Access clients() {
        return clients;
    }

    public Tempo tempo() {
        return tempo;
    }

    public List<NamespacedNode> nodes() {
        return nodes;
    }

    public List<NamespacedNode> others(NamespacedNode node) {
        return nodes.stream().filter(other -> other != node).toList();
    }

    /** A leader relies on the next node for its majority, and that node asks first in a failover. */
    public NamespacedNode after(NamespacedNode node) {
        return nodes.get(node.number() % nodes.size());
    }

    public DelayedLinks links() {
        return links;
    }

    public FaultyDisk disk(NamespacedNode node) {
        return disks.get(nodes.indexOf(node));
    }

    /** Both APIs of each node. The connections stay open, so that a load does not begin with a burst of TLS handshakes. */
    public List<Api> apis() {
        return apis;
    }

    /** Opens new connections to both APIs of these nodes, with an application's token. */
    public List<Api> connect(List<NamespacedNode> some) {
        Duration timeout = tempo.clientTimeout();
        return Stream.<Api>concat(
                        some.stream().map(node -> new HttpApi(node, new Http(timeout, clients))),
                        some.stream().map(node -> new EtcdApi(node, new EtcdConnection(node.id(), node.address(), ETCD_PORT, clients), timeout)))
                .toList();
    }

    public static void until(String event, Callable<Boolean> condition) {
        await(event).atMost(LocalNode.START_LIMIT).pollDelay(Duration.ZERO).pollInterval(POLL).until(condition);
    }

    private static boolean isReady(NamespacedNode node) {
        assertThat(node.isRunning()).as("%s is running", node).isTrue();
        return node.send("GET", "/readyz", "").isSuccess();
    }

    private static boolean isConnected(Health health) {
        return JsonMapper.shared().readTree(health.text()).requiredAt("/details/peers").valueStream()
                .allMatch(peer -> peer.required("connected").asBoolean());
    }
}
