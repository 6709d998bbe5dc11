package io.canvass.raft.runtime;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.RaftConfig;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.storage.Formation;
import io.canvass.raft.storage.RaftStore;
import io.canvass.raft.storage.RocksRaftStore;
import io.canvass.raft.transport.GrpcTransport;
import io.canvass.raft.transport.PatientTransports;
import io.canvass.raft.transport.Ports;
import io.canvass.raft.transport.TransportConfig;

import static org.awaitility.Awaitility.await;

/**
 * Real nodes in this process, with RocksDB and gRPC on loopback. Once a test has awaited a leader, the nodes' clock runs
 * slowly, so that a busy machine causes no election.
 */
final class LocalGroup implements AutoCloseable {
    static final long ELECTION_TIMEOUT_NANOS = 500_000_000;
    /** The election timeout of tests in which a leader must stay while the clock runs at full speed. */
    static final long STEADY_NANOS = 2_000_000_000;
    static final Duration PATIENCE = Duration.ofSeconds(60);

    private final UUID clusterId = UUID.randomUUID();
    private final SlowableHost host = new SlowableHost();
    private final Path directory;
    private final Configuration configuration;
    private final long electionTimeoutNanos;
    private final Map<String, Integer> ports = new HashMap<>();
    private final Map<String, RaftNode<Integer>> nodes = new ConcurrentHashMap<>();
    private final Map<String, GrpcTransport> transports = new ConcurrentHashMap<>();
    private final Map<String, RecordingMachine> machines = new HashMap<>();
    private final Map<String, RecordingMachine> kept = new HashMap<>();

    LocalGroup(Path directory, int voters) {
        this(directory, voters, ELECTION_TIMEOUT_NANOS);
    }

    LocalGroup(Path directory, int voters, long electionTimeoutNanos) {
        this.electionTimeoutNanos = electionTimeoutNanos;
        this.directory = directory;
        List<Configuration.Member> members = new ArrayList<>();
        for (int i = 1; i <= voters; i++) {
            members.add(member("n" + i));
        }
        this.configuration = Configuration.ofVoters(members);
    }

    /** A member with this node's port and no directory ID. */
    Configuration.Member member(String id) {
        return new Configuration.Member(ReplicaKey.ofNode(id), "127.0.0.1:" + portOf(id));
    }

    /** The identity of a running node. */
    ReplicaKey key(String id) {
        return node(id).status().self();
    }

    UUID clusterId() {
        return clusterId;
    }

    Configuration configuration() {
        return configuration;
    }

    List<String> ids() {
        return configuration.voters().stream().map(member -> member.key().nodeId()).toList();
    }

    void startAll() {
        ids().forEach(this::start);
    }

    RaftNode<Integer> start(String id) {
        return start(id, store -> store, settings -> settings);
    }

    RaftNode<Integer> start(String id, RaftListener listener) {
        return start(id, store -> store, settings -> settings, listener);
    }

    RaftNode<Integer> start(String id, UnaryOperator<RaftStore> wrap, UnaryOperator<RaftNodeConfig> settings) {
        return start(id, wrap, settings, RaftListener.NONE);
    }

    /** Starts or restarts a node that joins a cluster with these members. */
    RaftNode<Integer> join(String id, Configuration known) {
        return join(id, known, settings -> settings, RaftListener.NONE);
    }

    RaftNode<Integer> join(
            String id, Configuration known, UnaryOperator<RaftNodeConfig> settings, RaftListener listener) {
        return start(Formation.joining(id, clusterId, known), store -> store, settings, listener);
    }

    RaftNode<Integer> startAgain(String id, UnaryOperator<RaftNodeConfig> settings, RaftListener listener) {
        return start(Formation.existing(id, Optional.of(clusterId)), store -> store, settings, listener);
    }

    private RaftNode<Integer> start(
            String id, UnaryOperator<RaftStore> wrap, UnaryOperator<RaftNodeConfig> settings, RaftListener listener) {
        return start(Formation.founding(id, clusterId, true, configuration), wrap, settings, listener);
    }

    private RaftNode<Integer> start(
            Formation formation,
            UnaryOperator<RaftStore> wrap,
            UnaryOperator<RaftNodeConfig> settings,
            RaftListener listener) {
        String id = formation.nodeId();
        RaftStore store = wrap.apply(RocksRaftStore.open(directory.resolve(id), formation));
        ReplicaKey self = store.identity().replica();
        RecordingMachine machine = kept.getOrDefault(id, new RecordingMachine());
        RaftNodeConfig config =
                settings.apply(RaftNodeConfig.of(RaftConfig.of(clusterId, self, electionTimeoutNanos)));
        TransportConfig usual = PatientTransports.config(clusterId, self, "127.0.0.1", portOf(id));
        GrpcTransport transport = GrpcTransport.open(new TransportConfig(
                usual.clusterId(),
                usual.self(),
                usual.bindHost(),
                usual.bindPort(),
                usual.maxMessageBytes(),
                usual.connectTimeout(),
                usual.keepAliveInterval(),
                usual.keepAliveTimeout(),
                usual.protocolVersion()));
        RaftNode<Integer> node = RaftNode.start(config, store, transport, machine, listener, host);
        nodes.put(id, node);
        transports.put(id, transport);
        machines.put(id, machine);
        return node;
    }

    void closeTransport(String id) {
        Objects.requireNonNull(transports.get(id)).close();
    }

    int portOf(String id) {
        return ports.computeIfAbsent(id, any -> Ports.next());
    }

    /** Gives the node a new port from its next start. */
    void move(String id) {
        ports.put(id, Ports.next());
    }

    /** Deletes the node's data. */
    void wipe(String id) throws IOException {
        kept.remove(id);
        try (Stream<Path> files = Files.walk(directory.resolve(id))) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    List<String> running() {
        return nodes.keySet().stream().sorted().toList();
    }

    RaftNode<Integer> node(String id) {
        RaftNode<Integer> node = nodes.get(id);
        if (node == null) {
            throw new IllegalStateException(id + " is not running");
        }
        return node;
    }

    RecordingMachine machine(String id) {
        RecordingMachine machine = machines.get(id);
        if (machine == null) {
            throw new IllegalStateException(id + " is not running");
        }
        return machine;
    }

    /** Stops the node and keeps its state machine for the next start, as a disk would. */
    void stopKeepingState(String id) {
        kept.put(id, machine(id));
        stop(id);
    }

    void stop(String id) {
        node(id).close();
        nodes.remove(id);
        machines.remove(id);
    }

    /** Waits until all running nodes agree on a leader, and returns it. */
    String awaitLeader() {
        return awaitAndKeep("a leader that all running nodes know", this::commonLeader);
    }

    /** Waits for a leader without waiting for the other nodes, some of which may not be members. */
    String awaitLeading() {
        return awaitAndKeep("somebody that leads", this::leading);
    }

    private String awaitAndKeep(String what, Callable<String> leader) {
        return await(what).atMost(PATIENCE).until(leader, id -> {
            host.setSlow(!id.isEmpty());
            return !id.isEmpty();
        });
    }

    /** Lets the clock run at full speed until a leader is awaited again. */
    void expectTimeouts() {
        host.setSlow(false);
    }

    private String leading() {
        return nodes.values().stream()
                .map(RaftNode::status)
                .filter(RaftStatus::leads)
                .max(Comparator.comparingLong(RaftStatus::epoch))
                .map(status -> status.self().nodeId())
                .orElse("");
    }

    private String commonLeader() {
        String common = "";
        for (RaftNode<Integer> node : nodes.values()) {
            String leader = node.status().leader().nodeId();
            if (leader.isEmpty() || (!common.isEmpty() && !common.equals(leader))) {
                return "";
            }
            common = leader;
        }
        RaftNode<Integer> leader = nodes.get(common);
        return leader != null && leader.status().leads() ? common : "";
    }

    Applied<Integer> propose(String id, String command) throws Exception {
        return node(id).propose(Bytes.ofUtf8(command)).get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    @Override
    public void close() {
        List.copyOf(nodes.keySet()).forEach(this::stop);
    }
}
