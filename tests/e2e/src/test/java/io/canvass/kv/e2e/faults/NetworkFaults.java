package io.canvass.kv.e2e.faults;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

import io.canvass.kv.e2e.harness.Access;
import io.canvass.kv.e2e.harness.Client;
import io.canvass.kv.e2e.harness.Health;
import io.canvass.kv.e2e.harness.Http;
import io.canvass.kv.e2e.harness.Keys;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.e2e.harness.NamespacedNode;
import io.canvass.kv.e2e.harness.NextOnFailure;
import io.canvass.kv.e2e.harness.Route;
import io.canvass.kv.e2e.harness.Threads;
import io.canvass.kv.e2e.load.CreatingWriter;
import io.canvass.kv.e2e.load.Writer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The scenario of {@link NetworkFaultsIT}: faults that must cause no election, and then two that must. A client writes throughout. */
final class NetworkFaults {
    private static final int RESETS = 20;
    private static final Duration POLL = Duration.ofMillis(250);
    private static final String TO_PEER_PORT = "sport = :" + NamespacedNode.PEER_PORT;

    private final List<NamespacedNode> nodes;
    private final Duration timeout;
    private final Duration faultLength;
    private final Writer writer = new CreatingWriter("writer");
    private final AtomicInteger acknowledged = new AtomicInteger();
    private final long startedAtNanos = System.nanoTime();
    private volatile boolean stopped;

    private NetworkFaults(List<NamespacedNode> nodes, Duration timeout, Duration faultLength) {
        this.nodes = nodes;
        this.timeout = timeout;
        this.faultLength = faultLength;
    }

    /** @param args the election timeout, the minimum length of a lasting fault, and the JVM arguments of a node */
    public static void main(String[] args) throws IOException {
        Duration timeout = Duration.parse(args[0]);
        List<NamespacedNode> nodes = NamespacedNode.startCluster(List.of(args).subList(2, args.length), timeout);
        try {
            new NetworkFaults(nodes, timeout, Duration.parse(args[1])).run();
        } catch (AssertionError | RuntimeException | InterruptedException e) {
            e.printStackTrace();
            for (NamespacedNode node : nodes) {
                System.out.println(node.logTail());
            }
            System.exit(1);
        }
        System.exit(0);
    }

    private void run() throws InterruptedException {
        NamespacedNode leader = awaitLeader(nodes);
        long epoch = leader.health().epoch();
        Threads threads = new Threads();
        threads.start("writer", this::write);
        requireUnchanged(leader, epoch, "The cluster started");
        // The first and the last in the order of turns.
        NamespacedNode first = nodes.get((nodes.indexOf(leader) + 1) % nodes.size());
        NamespacedNode last = nodes.get((nodes.indexOf(leader) + 2) % nodes.size());

        reject(first, leader);
        holdFault();
        requireUnchanged(leader, epoch, "The leader's port rejected " + first + " for " + faultLength.toSeconds() + " s");
        rejectBothWays(first, leader);
        requireUnchanged(leader, epoch, "The ports of the leader and " + first + " rejected each other");
        for (int i = 0; i < RESETS; i++) {
            resetAll();
        }
        requireUnchanged(leader, epoch, "All peer connections were reset " + RESETS + " times");
        isolateFollower(last);
        requireUnchanged(leader, epoch, last + " was isolated and returned");
        leader.pause(timeout.multipliedBy(7).dividedBy(10));
        requireUnchanged(leader, epoch, "The leader paused for 0.7 T");

        NamespacedNode survivor = kill(cutOff(leader));
        stopped = true;
        threads.join();
        threads.assertEndedNormally();
        try (Keys keys = new Keys(survivor.url(), Access.OPEN)) {
            assertThat(writer.violations(keys)).isEmpty();
        }
        print("All " + acknowledged + " acknowledged writes are stored");
    }

    /** Returns when a new connection has been refused. */
    private static void reject(NamespacedNode from, NamespacedNode to) {
        String connections = "ip saddr " + from.address() + " tcp dport " + NamespacedNode.PEER_PORT;
        to.filter(connections + " tcp flags syn counter");
        to.filter(connections + " reject with tcp reset");
        NamespacedNode.reset(List.of(to), TO_PEER_PORT + " dst " + from.address());
        until(to + " refuses " + from, () -> to.filteredPackets() > 0);
    }

    /** To the follower, this looks exactly like a dead leader. */
    private void rejectBothWays(NamespacedNode follower, NamespacedNode leader) throws InterruptedException {
        long before = preVotes(follower);
        reject(follower, leader);
        reject(leader, follower);
        until(follower + " sends pre-vote requests", () -> preVotes(follower) > before);
        holdFault();
    }

    private void resetAll() {
        Set<String> before = connections();
        assertThat(before).as("peer connections").hasSizeGreaterThanOrEqualTo(nodes.size() * (nodes.size() - 1));
        NamespacedNode.reset(nodes, TO_PEER_PORT);
        // A new connection can get the port of an old one, and ss reports no error if it misses a socket.
        if (connections().stream().anyMatch(before::contains)) {
            NamespacedNode.reset(nodes, TO_PEER_PORT);
            assertThat(connections()).as("peer connections after two resets").noneMatch(before::contains);
        }
        awaitLeader(nodes);
    }

    private void isolateFollower(NamespacedNode follower) throws InterruptedException {
        long before = preVotes(follower);
        isolate(follower);
        holdFault();
        until(follower + " sends pre-vote requests", () -> preVotes(follower) > before);
    }

    /** Returns the next leader. */
    private NamespacedNode cutOff(NamespacedNode leader) {
        long epoch = leader.health().epoch();
        isolate(leader);
        NamespacedNode next = awaitLeader(others(leader));
        long nextEpoch = next.health().epoch();
        assertThat(nextEpoch).isGreaterThan(epoch);
        print("The leader was cut off: " + next + " leads epoch " + nextEpoch);
        until(leader + " resigns", () -> !leader.health().leads());
        requireUnchanged(next, nextEpoch, "The old leader returned");
        return next;
    }

    /** Returns the next leader. */
    private NamespacedNode kill(NamespacedNode leader) {
        leader.kill();
        NamespacedNode next = awaitLeader(others(leader));
        awaitProgress();
        JsonNode election = next.get("/actuator/raft/elections").requiredAt("/elections/0");
        assertThat(election.path("cause").asString()).as("%s", election).isEqualTo("LEADER_GONE");
        print("The leader was killed: " + election.path("story").asString());
        return next;
    }

    /** Drops the node's peer traffic in both directions. Clients still reach it. */
    private void isolate(NamespacedNode node) {
        for (NamespacedNode other : others(node)) {
            node.filter("ip saddr " + other.address() + " drop");
            other.filter("ip saddr " + node.address() + " drop");
        }
    }

    /** The majority must accept writes during the fault. */
    private void holdFault() throws InterruptedException {
        Thread.sleep(faultLength);
        awaitProgress();
    }

    /** Ends the fault, and waits until the cluster has recovered. */
    private void requireUnchanged(NamespacedNode leader, long epoch, String fault) {
        nodes.forEach(NamespacedNode::removeFilters);
        assertThat(awaitLeader(nodes)).as("%s: the leader", fault).isSameAs(leader);
        awaitProgress();
        assertThat(nodes).allSatisfy(node -> assertThat(node.health().epoch()).as("%s: the epoch of %s", fault, node).isEqualTo(epoch));
        print(fault + ": " + leader + " leads epoch " + epoch);
    }

    /** Waits until these nodes are connected to each other, follow one of them, and accept writes. */
    private NamespacedNode awaitLeader(List<NamespacedNode> some) {
        Set<String> ids = some.stream().map(NamespacedNode::id).collect(Collectors.toSet());
        Callable<List<Health>> reports = () -> some.stream().map(NamespacedNode::health).toList();
        String id = await("one leader of " + some).atMost(LocalNode.START_LIMIT).pollInterval(POLL)
                .until(reports, healths -> healths.stream().map(Health::leader).distinct().count() == 1
                        && healths.stream().allMatch(health -> ids.contains(health.leader()) && isConnected(health, ids))
                        && some.stream().allMatch(NamespacedNode::acceptsAWrite))
                .getFirst()
                .leader();
        return some.stream().filter(node -> node.id().equals(id)).findFirst().orElseThrow();
    }

    private static boolean isConnected(Health health, Set<String> ids) {
        return JsonMapper.shared().readTree(health.text()).requiredAt("/details/peers").valueStream()
                .allMatch(peer -> peer.required("connected").asBoolean() || !ids.contains(peer.required("id").asString()));
    }

    private static long preVotes(NamespacedNode node) {
        return node.get(Health.PATH).requiredAt("/details/preVote/roundsTotal").asLong();
    }

    private Set<String> connections() {
        return nodes.stream().flatMap(node -> node.incomingConnections().stream()).collect(Collectors.toSet());
    }

    private List<NamespacedNode> others(NamespacedNode node) {
        return nodes.stream().filter(other -> other != node).toList();
    }

    private void write() {
        Route route = new NextOnFailure(nodes.stream().map(NamespacedNode::url).toList(), 0);
        try (Client client = new Client(route, new Http(Duration.ofSeconds(1)), () -> !stopped)) {
            while (writer.step(client)) {
                acknowledged.incrementAndGet();
            }
        }
    }

    /** One write may have been committed before this call, so it waits for two. */
    private void awaitProgress() {
        int enough = acknowledged.get() + 2;
        until("acknowledged writes", () -> acknowledged.get() >= enough);
    }

    private static void until(String event, Callable<Boolean> condition) {
        await(event).atMost(LocalNode.START_LIMIT).pollDelay(Duration.ZERO).pollInterval(POLL).until(condition);
    }

    private void print(String text) {
        System.out.println(Duration.ofNanos(System.nanoTime() - startedAtNanos).toSeconds() + " s: " + text);
    }
}
