package io.canvass.raft.embed;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.canvass.raft.bootstrap.NodeReport;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.RaftConfig;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.progress.HandoverSettings;
import io.canvass.raft.runtime.Host;
import io.canvass.raft.runtime.LogPolicy;
import io.canvass.raft.runtime.RaftListener;
import io.canvass.raft.runtime.RaftNode;
import io.canvass.raft.runtime.RaftNodeConfig;
import io.canvass.raft.runtime.RaftStatus;
import io.canvass.raft.runtime.StateMachine;
import io.canvass.raft.storage.Directories;
import io.canvass.raft.storage.Formation;
import io.canvass.raft.storage.RaftStore;
import io.canvass.raft.storage.RocksRaftStore;
import io.canvass.raft.transport.GrpcTransport;
import io.canvass.raft.transport.PeerAddress;
import io.canvass.raft.transport.PeerSecurity;
import io.canvass.raft.transport.TransportConfig;
import io.grpc.BindableService;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * The settings of a {@link Replica}. An invalid value causes an {@link IllegalArgumentException}. Timeouts range from
 * 10 ms to one day.
 */
public final class ReplicaBuilder {
    private final String nodeId;
    private final Path directory;
    private final Map<String, PeerAddress> voters = new TreeMap<>();
    private Optional<PeerAddress> listen = Optional.empty();
    private PeerSecurity security = PeerSecurity.plain();
    private RaftListener listener = RaftListener.NONE;
    private Duration electionTimeout = Duration.ofSeconds(1);
    private boolean crashDetection = true;
    private boolean detours = true;
    private HandoverSettings handovers = HandoverSettings.DEFAULT;
    private Duration requestTimeout = Duration.ofSeconds(10);
    private Duration firstStartTimeout = Duration.ofMinutes(5);
    private LogPolicy log;

    ReplicaBuilder(String nodeId, Path directory) {
        this.nodeId = nodeId;
        this.directory = directory;
        this.log = LogPolicy.of(directory.resolve("snapshots"));
    }

    /**
     * Adds a voter. List every member, including this replica, and keep the list current when members change: if all
     * listed replicas have empty directories, they form a new cluster.
     *
     * @param address {@code host:port}; an IPv6 address in brackets
     */
    public ReplicaBuilder voter(String id, String address) {
        if (id.isBlank() || id.length() > TransportConfig.MAX_NODE_ID_LENGTH) {
            throw new IllegalArgumentException("A voter's id must be 1 to " + TransportConfig.MAX_NODE_ID_LENGTH
                    + " characters long");
        }
        PeerAddress parsed = PeerAddress.parse(address);
        if (voters.containsKey(id) || voters.containsValue(parsed)) {
            throw new IllegalArgumentException("Voter " + id + " at " + address
                    + " has the same id or address as a voter that was already added: " + voters);
        }
        voters.put(id, parsed);
        return this;
    }

    /** The local {@code host:port} to listen on. Default: this replica's address among the voters. */
    public ReplicaBuilder listenOn(String address) {
        listen = Optional.of(PeerAddress.parse(address));
        return this;
    }

    /**
     * Sets how peer connections are secured. The default is plaintext, which lets any program that can reach the port
     * propose commands.
     */
    public ReplicaBuilder security(PeerSecurity peers) {
        security = peers;
        return this;
    }

    /** Receives the node's events, such as a halt. Default: none. */
    public ReplicaBuilder listener(RaftListener events) {
        listener = events;
        return this;
    }

    /**
     * Sets the election timeout. The followers replace a leader that has been silent for this long. Default: 1 s.
     */
    public ReplicaBuilder electionTimeout(Duration timeout) {
        electionTimeout = checked("electionTimeout", timeout);
        return this;
    }

    /**
     * Sets whether the followers replace a leader at once if its port refuses connections or it has restarted. Default:
     * true.
     */
    public ReplicaBuilder crashDetection(boolean enabled) {
        crashDetection = enabled;
        return this;
    }

    /** Sets whether this replica takes and relays detours around broken links. Default: true. */
    public ReplicaBuilder detours(boolean enabled) {
        detours = enabled;
        return this;
    }

    /** Sets this replica's priority, and whether it hands over as a slow leader. Default: {@link HandoverSettings#DEFAULT}. */
    public ReplicaBuilder handovers(HandoverSettings settings) {
        handovers = settings;
        return this;
    }

    /** How long a command or a read may wait for its result. Default: 10 s. */
    public ReplicaBuilder requestTimeout(Duration timeout) {
        requestTimeout = checked("requestTimeout", timeout);
        return this;
    }

    /** How long a replica that starts with an empty directory waits for the other voters. Default: 5 minutes. */
    public ReplicaBuilder firstStartTimeout(Duration timeout) {
        firstStartTimeout = checked("firstStartTimeout", timeout);
        return this;
    }

    /** When snapshots are saved and old log entries deleted. Default: {@link LogPolicy#of}. */
    public ReplicaBuilder logPolicy(LogPolicy policy) {
        log = policy;
        return this;
    }

    private static Duration checked(String name, Duration timeout) {
        if (timeout.compareTo(Duration.ofMillis(10)) < 0 || timeout.compareTo(Duration.ofDays(1)) > 0) {
            throw new IllegalArgumentException(name + " is " + timeout + "; it must be from 10 ms to one day");
        }
        return timeout;
    }

    /**
     * Starts the replica. On an empty directory this blocks until all other voters have answered, or one of them reports an existing
     * cluster.
     *
     * @param state a new, empty state; the replica restores its snapshot into it and applies the log
     * @throws IllegalStateException if the other voters do not answer in time, or contradict these settings
     * @throws RuntimeException if the directory or the port cannot be used; the message says why
     */
    public Replica start(ReplicatedState state) throws InterruptedException {
        return start(() -> new MemoryMachine(state, directory), Files.exists(directory.resolve(MemoryMachine.FILE)));
    }

    /**
     * Like {@link #start(ReplicatedState)}, for a state that keeps its own files. The replica closes the machine when
     * it stops. If the start fails, the caller must close it.
     *
     * @param machine returns a result, possibly {@link Bytes#EMPTY}, for each entry. Its files must not be in the
     *     subdirectories {@code raft} and {@code snapshots}
     */
    public Replica start(StateMachine<Bytes> machine) throws InterruptedException {
        return start(() -> machine, machine.appliedIndex() > 0);
    }

    /** @param machine called once this process holds the directory */
    private Replica start(Supplier<StateMachine<Bytes>> machine, boolean hasState) throws InterruptedException {
        PeerAddress own = voters.get(nodeId);
        if (own == null) {
            throw new IllegalArgumentException(nodeId + " is not among the voters " + voters.keySet() + ". Add it with voter(id, address).");
        }
        PeerAddress local = listen.orElse(own);
        if (hasState && !RocksRaftStore.isFormatted(directory.resolve("raft"))) {
            throw new IllegalStateException(directory + " has a saved state but no log. Restore its 'raft'"
                    + " subdirectory, or start with an empty directory and an empty state.");
        }
        RaftStore store = openStore(local);
        try {
            return startOn(store, machine.get(), local);
        } catch (RuntimeException e) {
            store.close();
            throw e;
        }
    }

    private RaftStore openStore(PeerAddress local) throws InterruptedException {
        Path raft = directory.resolve("raft");
        // The other voters may form the cluster with this directory ID, so it must survive a crash. It must never be
        // reused for another log.
        CheckedFile nextId = new CheckedFile(directory.resolve("next-directory-id"));
        Formation formation = RocksRaftStore.isFormatted(raft) ? Formation.existing(nodeId, Optional.empty()) : firstStart(nextId, local);
        RaftStore store = RocksRaftStore.open(raft, formation);
        nextId.delete();
        return store;
    }

    private Formation firstStart(CheckedFile nextId, PeerAddress local) throws InterruptedException {
        Configuration listed = Configuration.ofVoters(voters.entrySet().stream()
                .map(voter -> new Configuration.Member(ReplicaKey.ofNode(voter.getKey()), voter.getValue().toString()))
                .toList());
        try {
            boolean isNew = Files.notExists(directory);
            Directories.create(directory);
            if (isNew && directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
                // The log and the state may hold secrets.
                Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
            }
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot create " + directory, e);
        }
        if (!nextId.exists()) {
            nextId.write(UUID.randomUUID().toString().getBytes(UTF_8));
        }
        UUID directoryId = UUID.fromString(new String(nextId.read(), UTF_8));
        return new FirstStart(nodeId, listed, local, security).decide(directoryId, firstStartTimeout);
    }

    private Replica startOn(RaftStore store, StateMachine<Bytes> machine, PeerAddress local) {
        UUID clusterId = store.identity().clusterId();
        ReplicaKey self = store.identity().replica();
        CompletableFuture<RaftNode<Bytes>> started = new CompletableFuture<>();
        Forwarding forwarding = new Forwarding(clusterId, started);
        ReportService reports = new ReportService(nodeId, () -> started.isDone() ? report(store, started.join()) : new NodeReport.Unknown());
        TransportConfig port = TransportConfig.of(clusterId, self, local.host(), local.port());
        RaftNodeConfig config = RaftNodeConfig.of(RaftConfig.of(clusterId, self, electionTimeout.toNanos())).with(log);
        LeaderChanges changes = new LeaderChanges();
        Started<Bytes> parts =
                startNode(store, machine, config, port, List.of(forwarding, reports), _ -> {}, changes, Host.SYSTEM);
        started.complete(parts.node());
        return new Replica(self, parts, machine, forwarding, changes, electionTimeout, requestTimeout);
    }

    /** The result of {@link #startNode}. The node closes the transport. */
    public record Started<R>(RaftNode<R> node, GrpcTransport transport) {}

    /**
     * Opens the peer port and starts the node. Every {@code start} ends here. The Canvass server calls it directly,
     * because it forms its cluster and forwards commands by protocols of its own. It may change in any release. If it
     * fails, the caller must close the machine and the store.
     *
     * @param config used instead of this builder's voters, timeouts and log policy
     * @param port used instead of this builder's local address
     * @param services what the peer port serves besides Raft
     * @param beforeStart gets the transport before it listens
     * @param events receives each event after this builder's listener
     */
    public <R> Started<R> startNode(
            RaftStore store, StateMachine<R> machine, RaftNodeConfig config, TransportConfig port,
            List<BindableService> services, Consumer<GrpcTransport> beforeStart, RaftListener events, Host host) {
        GrpcTransport transport = GrpcTransport.open(port, services, security);
        transport.crashDetection(crashDetection);
        transport.detours(detours);
        try {
            beforeStart.accept(transport);
            RaftListener listeners = RaftListener.ofAll(List.of(listener, events));
            RaftNode<R> node = RaftNode.start(config, store, transport, machine, listeners, host);
            node.use(handovers);
            return new Started<>(node, transport);
        } catch (RuntimeException e) {
            transport.close();
            throw e;
        }
    }

    private static NodeReport report(RaftStore store, RaftNode<Bytes> node) {
        RaftStatus status = node.status();
        return store.formed()
                ? new NodeReport.Formed(status.clusterId(), status.configuration(), status.configurationIndex())
                : new NodeReport.Formatted(status.clusterId(), store.bootstrap());
    }
}
