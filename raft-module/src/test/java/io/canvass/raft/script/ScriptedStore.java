package io.canvass.raft.script;

import java.util.List;

import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.Effect;
import io.canvass.raft.core.Entry;
import io.canvass.raft.core.LogBase;
import io.canvass.raft.core.StoredState;
import io.canvass.raft.simulation.DiskModel;
import io.canvass.raft.storage.RaftStore;
import io.canvass.raft.storage.StorageIdentity;

/** A Raft store that syncs and reads either immediately or on command. It survives restarts. */
final class ScriptedStore implements RaftStore {
    private final StorageIdentity identity;
    private final DiskModel disk;
    private List<Effect.Persist> syncing = List.of();
    private Gate syncs = new Gate();
    private Gate reads = new Gate();
    private boolean slow;
    private boolean slowReads;

    ScriptedStore(StorageIdentity identity, DiskModel disk) {
        this.identity = identity;
        this.disk = disk;
    }

    DiskModel disk() {
        return disk;
    }

    /** From now on, the store syncs only on a script command. */
    void slow() {
        slow = true;
    }

    boolean isSlow() {
        return slow;
    }

    /** From now on, log reads for peers complete only on command. */
    void slowReads() {
        slowReads = true;
    }

    boolean hasSlowReads() {
        return slowReads;
    }

    Gate syncs() {
        return syncs;
    }

    Gate reads() {
        return reads;
    }

    /** @param kept the number of unsynced writes that survive: the whole batch in progress, or 0 */
    void crash(int kept) {
        if (kept != 0 && kept != syncing.size()) {
            throw new ScriptException("the disk syncs a batch of " + syncing.size() + " writes, and keeps all of them or none");
        }
        disk.write(syncing.subList(0, kept));
        syncing = List.of();
        syncs = new Gate();
        reads = new Gate();
    }

    @Override
    public StorageIdentity identity() {
        return identity;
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
        if (slow) {
            syncing = List.copyOf(batch);
            syncs.await();
            syncing = List.of();
        }
        disk.write(batch);
    }

    @Override
    public void installing(LogBase base) {
        disk.installing(base);
    }

    @Override
    public List<Entry> read(long from, long to, int maxBytes) {
        List<Entry> entries = disk.read(from, to, maxBytes);
        if (slowReads && ScriptedProcess.isOn("raft-log-reader")) {
            reads.await();
        }
        return entries;
    }

    @Override
    public long sizeBytes() {
        return 0;
    }

    @Override
    public void close() {}
}
