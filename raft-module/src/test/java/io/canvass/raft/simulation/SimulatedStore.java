package io.canvass.raft.simulation;

import java.util.List;
import java.util.random.RandomGenerator;

import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.Effect;
import io.canvass.raft.core.Entry;
import io.canvass.raft.core.LogBase;
import io.canvass.raft.core.StoredState;
import io.canvass.raft.storage.RaftStore;
import io.canvass.raft.storage.StorageException;
import io.canvass.raft.storage.StorageIdentity;

/** One process's handle on the Raft store. Operations take virtual time, and a crash can interrupt them. */
final class SimulatedStore implements RaftStore {
    private final SimulatedProcess process;
    private final SimulatedReplica replica;
    private final SimulatedDisk disk;
    private final RandomGenerator random;
    private final Simulation simulation;

    SimulatedStore(Simulation simulation, SimulatedReplica replica, SimulatedProcess process, RandomGenerator random) {
        this.simulation = simulation;
        this.process = process;
        this.replica = replica;
        this.disk = replica.disk();
        this.random = random;
    }

    @Override
    public StorageIdentity identity() {
        return new StorageIdentity(RunOptions.CLUSTER, replica.key().nodeId(), replica.key().directoryId());
    }

    @Override
    public Configuration bootstrap() {
        return disk.formattedWith();
    }

    @Override
    public boolean formed() {
        return disk.log().size() > 1;
    }

    @Override
    public StoredState recovered(long appliedIndex) {
        return disk.open(appliedIndex);
    }

    @Override
    public void write(List<Effect.Persist> batch) {
        disk.begin(batch);
        long done = simulation.now() + disk.drawSyncNanos();
        process.busyUntil(() -> Math.max(done, disk.stalledUntil()));
        if (!simulation.judged(disk::finish)) {
            throw new StorageException("The disk failed, as planned by the run");
        }
    }

    @Override
    public void installing(LogBase base) {
        pause();
        disk.installing(base);
        pause();
    }

    private void pause() {
        process.busyFor(1 + random.nextLong(RunOptions.TIMEOUT_NANOS / (random.nextBoolean() ? 100 : 3)));
    }

    @Override
    public List<Entry> read(long from, long to, int maxBytes) {
        long done = simulation.now() + disk.drawReadNanos();
        process.busyUntil(() -> Math.max(done, disk.stalledUntil()));
        return disk.read(from, to, maxBytes);
    }

    @Override
    public long sizeBytes() {
        return 0;
    }

    @Override
    public void close() {}
}
