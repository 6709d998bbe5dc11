package io.canvass.kv.e2e;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import tools.jackson.databind.JsonNode;

import static org.assertj.core.api.Assertions.assertThat;

/** A node in its own network namespace, on a bridge in the namespace of this JVM. Only for the JVM that {@link NetworkFaultsIT} starts. */
final class NamespacedNode {
    static final int PEER_PORT = 9080;
    private static final int HTTP_PORT = 8080;
    private static final String SUBNET = "192.0.2.";
    private static final int SIZE = 3;
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private final String id;
    private final String address;
    private final Process process;
    private final Http http = new Http(Duration.ofSeconds(30));

    private NamespacedNode(int number, List<String> application, Duration timeout) throws IOException {
        id = "kv-" + number;
        address = SUBNET + number;
        shell("ip netns add %1$s && ip link add name %1$s type veth peer name eth0 netns %1$s && ip link set dev %1$s master br0 up".formatted(id));
        shell(inside("sh -c 'ip link set lo up && ip address add " + address + "/24 dev eth0 && ip link set eth0 up'"));
        List<String> command = new ArrayList<>(List.of("nsenter", "--net=/run/netns/" + id, Repository.java()));
        command.addAll(application);
        command.addAll(List.of(
                "--server.address=" + address,
                "--server.port=" + HTTP_PORT,
                "--kv.node.id=" + id,
                "--kv.data-dir=" + id,
                "--kv.security.insecure=true",
                "--kv.cluster.form-delay=0s",
                "--kv.raft.election-timeout=" + timeout.toMillis() + "ms",
                "--kv.cluster.voters=" + IntStream.rangeClosed(1, SIZE)
                        .mapToObj(n -> "kv-" + n + "@" + SUBNET + n + ":" + PEER_PORT)
                        .collect(Collectors.joining(","))));
        process = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(Path.of(id + ".log").toFile()).start();
    }

    /** Creates the network and starts three nodes in the current directory. */
    static List<NamespacedNode> startCluster(List<String> application, Duration timeout) throws IOException {
        assertThat(ProcessHandle.current().pid()).as("the process ID of a JVM that unshare started").isOne();
        shell("mount -t tmpfs none /run && ip link add br0 type bridge && ip address add " + SUBNET + "254/24 dev br0 && ip link set br0 up");
        List<NamespacedNode> nodes = new ArrayList<>();
        for (int number = 1; number <= SIZE; number++) {
            nodes.add(new NamespacedNode(number, application, timeout));
        }
        return nodes;
    }

    String id() {
        return id;
    }

    String address() {
        return address;
    }

    String url() {
        return "http://" + address + ":" + HTTP_PORT;
    }

    Health health() {
        assertThat(process.isAlive()).as("%s is running", id).isTrue();
        return Health.of(http.get(url() + Health.PATH));
    }

    JsonNode get(String path) {
        return http.get(url() + path).json();
    }

    boolean acceptsAWrite() {
        return http.put(url() + "/v1/kv/" + id, "v").isSuccess();
    }

    /** Adds an nftables rule for incoming packets. A rule for outgoing ones would report errors to the sending process. */
    void filter(String rule) {
        shell(inside("nft 'add table ip faults; add chain ip faults incoming { type filter hook input priority 0; };"
                + " add rule ip faults incoming " + rule + "'"));
    }

    /** The number of packets that the rules with a counter have matched. */
    long filteredPackets() {
        return Pattern.compile("packets (\\d+)").matcher(shell(inside("nft list ruleset"))).results()
                .mapToLong(found -> Long.parseLong(found.group(1)))
                .sum();
    }

    void removeFilters() {
        shell(inside("nft flush ruleset"));
    }

    /** The connections that peers have open to this node, each as its two addresses. */
    Set<String> incomingConnections() {
        return shell(inside("ss -Htn state established sport = :" + PEER_PORT)).lines()
                .map(line -> line.strip().replaceFirst("^\\d+ +\\d+ +", "").replaceAll(" +", " "))
                .collect(Collectors.toSet());
    }

    /** Resets the connections that match a filter of {@code ss}, on all these nodes at the same time. */
    static void reset(List<NamespacedNode> nodes, String filter) {
        shell(nodes.stream().map(node -> node.inside("ss -HKtn state established " + filter) + " & ").collect(Collectors.joining()) + "wait");
    }

    /** One shell sends both signals, so that starting a process does not lengthen the pause. */
    void pause(Duration length) {
        shell("kill -STOP %1$s && { read -rt %2$s <> <(:); kill -CONT %1$s; }".formatted(process.pid(), length.toMillis() / 1e3));
    }

    void kill() {
        process.destroyForcibly();
    }

    String logTail() throws IOException {
        List<String> lines = Files.readAllLines(Path.of(id + ".log"));
        return "---- the end of the log of " + id + " ----\n" + String.join("\n", lines.subList(Math.max(0, lines.size() - 60), lines.size()));
    }

    @Override
    public String toString() {
        return id;
    }

    private String inside(String command) {
        return "nsenter --net=/run/netns/" + id + " " + command;
    }

    /** The tools are in sbin, which is not on every user's path. */
    private static String shell(String script) {
        Shell.Result result = Shell.run(Path.of("").toAbsolutePath(), LIMIT, List.of("bash", "-c", "PATH=$PATH:/usr/sbin:/sbin; " + script));
        assertThat(result.exitValue()).as("%s: %s", script, result).isZero();
        return result.out();
    }
}
