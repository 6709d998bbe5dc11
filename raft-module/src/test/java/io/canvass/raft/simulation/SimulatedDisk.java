package io.canvass.raft.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.Effect;
import io.canvass.raft.core.Entry;
import io.canvass.raft.core.StoredState;

/** A disk that can be slow or fail. A batch interrupted by a crash is stored completely or not at all. */
final class SimulatedDisk extends DiskModel {
    /** The longest sync on a healthy disk. */
    private static final long SLOWEST_SYNC_NANOS = RunOptions.TIMEOUT_NANOS / 5;

    private final Tally tally;
    private final RandomGenerator random;
    private long fastestSyncNanos;
    private long slowestSyncNanos;
    private long slowestReadNanos;
    private final List<Effect.Persist> syncing = new ArrayList<>();
    private long syncs;
    private long stalledUntil;
    private boolean failing;
    private boolean failed;

    SimulatedDisk(Simulation simulation, RandomGenerator random, Entry bootstrap) {
        super(base -> simulation.snapshot(base.position()), bootstrap);
        this.tally = simulation.tally();
        this.random = random;
        this.slowestSyncNanos = simulation.options().pace().slowestSyncNanos();
        this.slowestReadNanos = simulation.options().pace().slowestReadNanos();
    }

    /** An empty disk, formatted to join a cluster with these members. */
    SimulatedDisk(Simulation simulation, RandomGenerator random, Configuration known) {
        super(base -> simulation.snapshot(base.position()), known);
        this.tally = simulation.tally();
        this.random = random;
        this.slowestSyncNanos = simulation.options().pace().slowestSyncNanos();
        this.slowestReadNanos = simulation.options().pace().slowestReadNanos();
    }

    @Override
    public StoredState open(long appliedIndex) {
        if (isInstalling()) {
            tally.count(Tally.Count.INSTALLATION_CUT_SHORT);
        }
        return super.open(appliedIndex);
    }

    /** Whether a write has failed, which must halt the node. */
    boolean isBroken() {
        return failed;
    }

    /** Starts syncing a batch. Its outcome is undecided until {@link #finish}. */
    void begin(List<Effect.Persist> batch) {
        syncing.addAll(batch);
        syncs++;
    }

    long syncs() {
        return syncs;
    }

    long drawSyncNanos() {
        return Math.max(fastestSyncNanos, 1 + random.nextLong(slowestSyncNanos));
    }

    void everySyncTakes(long nanos) {
        fastestSyncNanos = nanos;
    }

    void readsTakeUpTo(long nanos) {
        slowestReadNanos = nanos;
    }

    long drawReadNanos() {
        return 1 + random.nextLong(slowestReadNanos);
    }

    long stalledUntil() {
        return stalledUntil;
    }

    /** Returns true if the batch is durable, or false if the disk has failed. */
    boolean finish() {
        if (failing) {
            failing = false;
            failed = true;
            keepAllOrNothing();
            return false;
        }
        write(syncing);
        syncing.clear();
        return true;
    }

    void stallUntil(long nanos) {
        stalledUntil = Math.max(stalledUntil, nanos);
    }

    /** Makes the disk healthy again. */
    void mend() {
        failing = false;
        stalledUntil = 0;
        fastestSyncNanos = 0;
        slowestSyncNanos = Math.min(slowestSyncNanos, SLOWEST_SYNC_NANOS);
        slowestReadNanos = RunOptions.QUICK_READ_NANOS;
    }

    /** Makes the next sync fail with an unknown outcome. */
    void failNext() {
        failing = true;
    }

    void crash() {
        keepAllOrNothing();
        failing = false;
        failed = false;
    }

    /** Randomly keeps or discards the batch being synced. A batch is atomic, so it is never kept in part. */
    private void keepAllOrNothing() {
        if (syncing.isEmpty()) {
            return;
        }
        if (random.nextBoolean()) {
            tally.count(Tally.Count.UNSYNCED_KEPT);
            write(syncing);
        } else {
            tally.count(Tally.Count.UNSYNCED_LOST);
        }
        syncing.clear();
    }
}
