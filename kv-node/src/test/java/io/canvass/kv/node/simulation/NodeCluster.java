package io.canvass.kv.node.simulation;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntToLongFunction;

import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.maintenance.state.HistoryLimit;
import io.canvass.kv.node.service.Refusal;
import io.canvass.kv.node.service.Repeat;
import io.canvass.kv.store.model.Commands;
import io.canvass.raft.core.LogPosition;
import io.canvass.raft.simulation.Application;
import io.canvass.raft.simulation.ClusterRun;
import io.canvass.raft.simulation.Server;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

/** Whole nodes on a {@link ClusterRun}, and what their clients know about them. */
final class NodeCluster implements Application, AutoCloseable {
    static final int NEWEST = Commands.NEWEST_VERSION;
    /** As with the default settings, this is a hundred times the least that a replica keeps. */
    static final int MANY_HELD_ENTRIES = 10_000;
    static final long DISK_BYTES = 100L << 30;

    private static final long UNSOUND = Long.MAX_VALUE;

    final ClusterRun run;
    final History history;
    final Map<String, Long> counts = new TreeMap<>();
    /** The applied index of each state that a process has left behind. */
    final Map<Path, Long> keptStates = new HashMap<>();
    final Path folder = Folders.create();
    /** The version with which each server starts next. */
    final int[] versions;
    /** How long each server has waited for a processor, and has used none. */
    final long[] starvedNanos;
    final BitSet withoutDetours = new BitSet();
    /** Applies to the nodes that start from now on. So few force a second snapshot now and then. */
    int heldEntries = 10;
    /** The used disk space of each server. */
    IntToLongFunction usedBytes = _ -> DISK_BYTES / 2;
    private final Map<String, String> settings = new TreeMap<>();
    private final Map<Integer, NodeProcess> processes = new TreeMap<>();
    private final long[] soundSinceNanos;
    private final Map<Integer, Long> readySinceNanos = new HashMap<>();
    private final Map<Integer, Long> failedWhileReadyNanos = new HashMap<>();
    private boolean closing;

    NodeCluster(Function<Application, ClusterRun> simulator) {
        run = simulator.apply(this);
        history = new History(run);
        versions = new int[run.servers()];
        Arrays.fill(versions, NEWEST);
        starvedNanos = new long[run.servers()];
        soundSinceNanos = new long[run.servers()];
        Arrays.fill(soundSinceNanos, UNSOUND);
        // It reads RocksDB's files at a limited rate, in real time.
        set("check.scrub-interval", "0s");
    }

    /** @param name without {@code kv.}; it applies to the nodes that start from now on */
    void set(String name, Object value) {
        settings.put("kv." + name, value.toString());
    }

    void count(String what) {
        counts.merge(what, 1L, Long::sum);
    }

    // ---- processes

    @Override
    public int versionOf(int server, boolean hasNewDisk) {
        return hasNewDisk ? NEWEST : versions[server];
    }

    @Override
    public boolean takesDetours(int server) {
        return versions[server] == NEWEST && !withoutDetours.get(server);
    }

    @Override
    public int heldEntries() {
        return heldEntries;
    }

    @Override
    public void start(Server server) {
        Path data = folder.resolve(server.config().self().directoryId().toString());
        try {
            Files.createDirectories(data);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        set("node.id", server.config().self().nodeId());
        set("data-dir", data);
        set("raft.protocol-version", server.version());
        set("read.lease.enabled", server.config().leaseReads());
        Binder binder = new Binder(new MapConfigurationPropertySource(settings));
        KvProperties bound = binder.bindOrCreate(KvProperties.PREFIX, KvProperties.class);
        processes.put(server.number(), new NodeProcess(this, server, bound, HistoryLimit.of(bound.history(), binder)));
        count("node started");
    }

    void ended(int server) {
        NodeProcess ended = processes.get(server);
        if (ended != null && !closing) {
            processes.values().forEach(process -> process.channels.values()
                    .forEach(channel -> channel.connection().ifPresent(connection -> connection.ended(ended))));
            processes.remove(server);
            Refusal lost = Refusal.unknown("The connection to the node was lost.", Repeat.SAFE);
            ended.requests.values().forEach(request -> request.completeExceptionally(lost));
        }
    }

    @Override
    public void reset(int from, int to) {
        process(from).map(process -> process.channels.get(to)).flatMap(SimulatedChannel::connection).ifPresent(Connection::reset);
    }

    Optional<NodeProcess> process(int server) {
        return Optional.ofNullable(processes.get(server));
    }

    Collection<NodeProcess> processes() {
        return processes.values();
    }

    boolean isReady(int server) {
        return process(server).filter(NodeProcess::isReady).isPresent();
    }

    long freeBytes(Server server) {
        return server.isDiskFull() ? 0 : DISK_BYTES - usedBytes.applyAsLong(server.number());
    }

    Path snapshot(LogPosition position) {
        return folder.resolve("snapshot-" + position.index());
    }

    // ---- what the guarantees cover

    /** From now on, this node's clients may get no error. */
    void declareSound(int server) {
        soundSinceNanos[server] = run.now();
    }

    void declareUnsound(int server) {
        soundSinceNanos[server] = UNSOUND;
    }

    boolean isSoundSince(int server, long nanos) {
        return soundSinceNanos[server] < nanos;
    }

    boolean isSound(int server) {
        return soundSinceNanos[server] != UNSOUND;
    }

    /** Call this often for a faulty node that must either serve or stop being ready. */
    void observeReadiness(int server) {
        if (isReady(server)) {
            readySinceNanos.putIfAbsent(server, run.now());
        } else {
            readySinceNanos.remove(server);
            failedWhileReadyNanos.remove(server);
        }
    }

    /** The first requests may time out before the node has handed over, or has noticed that it is behind. */
    void failed(int server, long begunNanos) {
        if (readySinceNanos.getOrDefault(server, Long.MAX_VALUE) < begunNanos) {
            long firstNanos = failedWhileReadyNanos.computeIfAbsent(server, _ -> run.now());
            Checks.require(begunNanos <= firstNanos || !isReady(server), "ReadyNodesServe",
                    () -> "n" + server + " stays ready, although it keeps failing requests");
        }
    }

    boolean beganFailingAfter(int server, long nanos) {
        return failedWhileReadyNanos.getOrDefault(server, Long.MIN_VALUE) > nanos;
    }

    boolean isClosing() {
        return closing;
    }

    @Override
    public void close() {
        closing = true;
        try {
            run.close();
        } finally {
            Folders.delete(folder);
        }
    }
}
