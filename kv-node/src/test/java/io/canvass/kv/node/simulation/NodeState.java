package io.canvass.kv.node.simulation;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongPredicate;

import io.canvass.kv.node.replication.ObservedStore;
import io.canvass.kv.node.replication.WriteFates;
import io.canvass.kv.store.Crashes;
import io.canvass.kv.store.KvStore;
import io.canvass.kv.store.model.StoreLimits;
import io.canvass.proto.kv.v1.Result;
import io.canvass.raft.core.Entry;
import io.canvass.raft.core.LogPosition;
import io.canvass.raft.simulation.Application;
import io.canvass.raft.simulation.Server;

/**
 * The real store of one simulated process. RocksDB's own threads decide when it flushes and what its files hold, so
 * neither may reach the run: a snapshot travels by its position, and the simulator decides what a crash keeps.
 */
final class NodeState implements Application.State<Result> {
    private static final StoreLimits LIMITS = new StoreLimits(1 << 20, 4 << 20, 64 << 20);

    private final NodeCluster cluster;
    private final Server server;
    private final Path directory;
    private final KvStore store;
    private final ObservedStore machine;
    private int installs;

    NodeState(NodeCluster cluster, Server server, Path directory) {
        this.cluster = cluster;
        this.server = server;
        this.directory = directory;
        List<Entry> stored = server.stored();
        Long kept = cluster.keptStates.remove(directory);
        if (kept == null || kept != stored.size()) {
            Folders.delete(directory);
        }
        store = KvStore.open(server.host(), directory, LIMITS);
        store.apply(stored.subList((int) store.state().appliedIndex(), stored.size()));
        machine = new ObservedStore(store, new WriteFates<>(server.host().random().nextLong()));
    }

    int installs() {
        return installs;
    }

    ObservedStore machine() {
        return machine;
    }

    @Override
    public long applied() {
        return store.state().appliedIndex();
    }

    @Override
    public long hash() {
        return store.stateHash();
    }

    @Override
    public long timeMillis() {
        return machine.timeMillis();
    }

    @Override
    public boolean hasWaiters() {
        return machine.hasWaiters();
    }

    @Override
    public List<Result> apply(List<Entry> entries, LongPredicate awaited) {
        List<Result> results = machine.apply(entries, awaited);
        cluster.history.follow(store);
        return results;
    }

    @Override
    public void checkpoint(LogPosition position) {
        Path copy = cluster.snapshot(position);
        if (Files.notExists(copy)) {
            server.runBlocking(() -> machine.checkpoint(copy));
        }
    }

    @Override
    public void install(LogPosition position) {
        cluster.count("snapshot installed");
        installs++;
        Path copy = directory.resolveSibling("received");
        server.runBlocking(() -> {
            Folders.copy(cluster.snapshot(position), copy);
            machine.install(copy);
        });
    }

    @Override
    public void drop() {
        if (cluster.isClosing()) {
            Crashes.close(store);
        } else {
            cluster.keptStates.put(directory, applied());
            store.close();
        }
        cluster.ended(server.number());
    }
}
