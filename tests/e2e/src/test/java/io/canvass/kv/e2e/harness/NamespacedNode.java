package io.canvass.kv.e2e.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import tools.jackson.databind.JsonNode;

import static io.canvass.kv.e2e.harness.Namespaces.shell;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A node in its own network namespace, on a bridge in the namespace of this JVM. Only for a JVM that {@link Namespaces} starts. */
public final class NamespacedNode {
    public static final int PEER_PORT = 9080;
    public static final int HTTP_PORT = 8080;

    /** The usual number of voters. */
    static final int SIZE = 3;

    /** For two stores with five voters each. */
    private static final int MAX_HOSTS = 10;

    private static final String SUBNET = "192.0.2.";

    private final int number;
    private final String id;
    private final String address;
    private final String voters;
    private final Access access;
    private final Http http;
    private final List<Process> helpers = new ArrayList<>();
    /** The node, and the process that copies its output to the log, as a container runtime does. */
    private List<Process> pipeline = List.of();
    private Runnable lastStart = () -> {};

    private NamespacedNode(int number, String voters, Access access) {
        this.number = number;
        this.voters = voters;
        this.access = access;
        id = "kv-" + number;
        address = SUBNET + number;
        http = new Http(Duration.ofSeconds(30), access);
        shell("ip netns add %1$s && ip link add name %1$s type veth peer name eth0 netns %1$s && ip link set dev %1$s master br0 up".formatted(id));
        shell(inside("sh -c 'ip link set lo up && ip address add " + address + "/24 dev eth0 && ip link set eth0 up'"));
    }

    /** Creates the network of the nodes, without starting them. */
    static List<NamespacedNode> create(int size, Access admin) {
        shell("mount -t tmpfs none /run && ip link add br0 type bridge && ip address add " + SUBNET + "254/24 dev br0 && ip link set br0 up");
        shell("ip link set lo up");
        return createHosts(1, size, admin);
    }

    /** Adds the hosts of another store to a network that has as many. */
    public static List<NamespacedNode> createSecondCluster(int size, Access admin) {
        return createHosts(size + 1, 2 * size, admin);
    }

    /** Adds the host after this one, for a node that joins the same voters. */
    public NamespacedNode createNext() {
        return new NamespacedNode(number + 1, voters, access);
    }

    private static List<NamespacedNode> createHosts(int first, int last, Access admin) {
        String voters = IntStream.rangeClosed(first, last)
                .mapToObj(n -> "kv-" + n + "@" + SUBNET + n + ":" + PEER_PORT)
                .collect(Collectors.joining(","));
        return IntStream.rangeClosed(first, last).mapToObj(n -> new NamespacedNode(n, voters, admin)).toList();
    }

    /** Creates the network and starts three nodes without TLS and tokens. Detours would end their pre-votes. */
    public static List<NamespacedNode> startCluster(List<String> application, Duration timeout) {
        List<NamespacedNode> nodes = create(SIZE, Access.OPEN);
        List<String> settings = List.of("--kv.security.insecure=true", "--kv.raft.detours=false",
                "--kv.raft.election-timeout=" + timeout.toMillis() + "ms");
        nodes.forEach(node -> node.start(List.of(), application, settings, Map.of()));
        return nodes;
    }

    /** A hosts file for the clients, because a certificate names its node's ID. */
    static String hosts() {
        return IntStream.rangeClosed(1, MAX_HOSTS).mapToObj(n -> SUBNET + n + " kv-" + n + "\n").collect(Collectors.joining());
    }

    /** Does not wait for readiness. */
    void start(List<String> launcher, List<String> application, List<String> settings, Map<String, String> environment) {
        List<String> command = new ArrayList<>(launcher);
        command.add(Repository.java());
        command.addAll(application);
        command.addAll(settings);
        command.addAll(List.of(
                "--server.address=" + address,
                "--server.port=" + HTTP_PORT,
                "--kv.node.id=" + id,
                "--kv.data-dir=" + data(),
                "--kv.cluster.form-delay=0s",
                "--kv.cluster.voters=" + voters));
        startProgram(command, environment);
    }

    /** Starts any server as this host's node. */
    public void startProgram(List<String> command, Map<String, String> environment) {
        assertThat(isRunning()).as("%s is already running", id).isFalse();
        lastStart = () -> startProgram(command, environment);
        ProcessBuilder node = entering(command).redirectErrorStream(true);
        node.environment().putAll(environment);
        try {
            Files.createDirectories(folder());
            pipeline = ProcessBuilder.startPipeline(
                    List.of(node, new ProcessBuilder("cat").redirectOutput(ProcessBuilder.Redirect.appendTo(Path.of(id + ".log").toFile()))));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Repeats the last start, without waiting for readiness. */
    public void startAgain() {
        lastStart.run();
    }

    /** Starts a program in the node's namespace, which runs until {@link #stopHelpers}. */
    public void startHelper(String... command) {
        try {
            helpers.add(entering(List.of(command)).inheritIO().start());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void stopHelpers() {
        helpers.forEach(helper -> helper.destroyForcibly().onExit().join());
        helpers.clear();
    }

    /** From 1. */
    public int number() {
        return number;
    }

    /** Relative to this JVM's working directory, so that a script needs no quotes. */
    public Path folder() {
        return Path.of(id);
    }

    public Path data() {
        return folder().resolve("data");
    }

    public boolean isRunning() {
        return !pipeline.isEmpty() && pipeline.getFirst().isAlive();
    }

    public long pid() {
        return pipeline.getFirst().pid();
    }

    public long logReaderPid() {
        return pipeline.getLast().pid();
    }

    public String id() {
        return id;
    }

    public String address() {
        return address;
    }

    public String url() {
        return (access.tls() == null ? "http://" + address : "https://" + id) + ":" + HTTP_PORT;
    }

    public Health health() {
        assertThat(isRunning()).as("%s is running", id).isTrue();
        return Health.of(http.get(url() + Health.PATH));
    }

    public JsonNode get(String path) {
        return http.get(url() + path).json();
    }

    /** Sends a request as an admin. The body may be empty. */
    public Http.Reply send(String method, String path, String body) {
        return http.send(method, url() + path, body);
    }

    /** An index of the node's log from its health report, such as {@code lastIndex}. */
    public long logIndex(String name) {
        return get(Health.PATH).requiredAt("/details/log/" + name).asLong();
    }

    /** The sum of the Prometheus series that begin with this text. There must be one. */
    public double metric(String prefix) {
        return send("GET", "/actuator/prometheus", "").body().lines()
                .filter(line -> line.startsWith(prefix))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .reduce(Double::sum)
                .orElseThrow(() -> new AssertionError(id + " has no metric " + prefix));
    }

    /** The metrics with etcd's names, of a node with TLS. */
    public String etcdMetrics() {
        return http.get("https://" + id + ":" + ZonedCluster.ETCD_PORT + "/metrics").body();
    }

    public Http.Reply put(String key, byte[] value) {
        return http.put(url() + "/v1/kv/" + key, value);
    }

    public boolean acceptsAWrite() {
        return http.put(url() + "/v1/kv/" + id, "v").isSuccess();
    }

    /** Adds an nftables rule for incoming packets. A rule for outgoing ones would report errors to the sending process. */
    public void filter(String rule) {
        shell(inside("nft 'add table ip faults; add chain ip faults incoming { type filter hook input priority 0; };"
                + " add rule ip faults incoming " + rule + "'"));
    }

    /** The number of packets that the rules with a counter have matched. */
    public long filteredPackets() {
        return Pattern.compile("packets (\\d+)").matcher(shell(inside("nft list ruleset"))).results()
                .mapToLong(found -> Long.parseLong(found.group(1)))
                .sum();
    }

    public void removeFilters() {
        shell(inside("nft flush ruleset"));
    }

    /** The connections that peers have open to this node, each as its two addresses. */
    public Set<String> incomingConnections() {
        return shell(inside("ss -Htn state established sport = :" + PEER_PORT)).lines()
                .map(line -> line.strip().replaceFirst("^\\d+ +\\d+ +", "").replaceAll(" +", " "))
                .collect(Collectors.toSet());
    }

    /** Resets the connections that match a filter of {@code ss}, on all these nodes at the same time. */
    public static void reset(List<NamespacedNode> nodes, String filter) {
        shell(nodes.stream().map(node -> node.inside("ss -HKtn state established " + filter) + " & ").collect(Collectors.joining()) + "wait");
    }

    /** One shell sends both signals, so that starting a process does not lengthen the pause. */
    public void pause(Duration length) {
        shell("kill -STOP %1$s && { read -rt %2$s <> <(:); kill -CONT %1$s; }".formatted(pid(), length.toMillis() / 1e3));
    }

    public void kill() {
        pipeline.getFirst().destroyForcibly().onExit().join();
    }

    /** Sends SIGTERM, and waits for the exit. */
    public void stop() {
        pipeline.getFirst().destroy();
        await("the exit of " + id).atMost(LocalNode.START_LIMIT).until(() -> !isRunning());
    }

    public String logTail() throws IOException {
        List<String> lines = Files.readAllLines(Path.of(id + ".log"));
        return "---- the end of the log of " + id + " ----\n" + String.join("\n", lines.subList(Math.max(0, lines.size() - 60), lines.size()));
    }

    @Override
    public String toString() {
        return id;
    }

    /** The shell command that runs this one in the node's namespace. */
    public String inside(String command) {
        return "nsenter --net=/run/netns/" + id + " " + command;
    }

    private ProcessBuilder entering(List<String> command) {
        ProcessBuilder builder = new ProcessBuilder("nsenter", "--net=/run/netns/" + id);
        builder.command().addAll(command);
        return builder;
    }
}
