package io.canvass.raft.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.Effect;
import io.canvass.raft.core.Entry;
import io.canvass.raft.core.EntryKind;
import io.canvass.raft.core.HardState;
import io.canvass.raft.core.LogBase;
import io.canvass.raft.core.LogPosition;
import io.canvass.raft.core.StoredState;
import io.canvass.raft.storage.StorageException;
import org.jspecify.annotations.Nullable;

/** The synced contents of a Raft store. */
public class DiskModel {
    private final Function<LogBase, List<Entry>> snapshots;
    private final boolean joins;
    private final Configuration formattedWith;

    private HardState hardState = HardState.INITIAL;
    private final List<Entry> log = new ArrayList<>();
    /** Entries up to the base are kept for the invariant checks, but hidden from the replica. */
    private @Nullable LogBase base;
    /** The base of a snapshot that is being installed. */
    private @Nullable LogBase installing;
    private long boot;

    /**
     * A disk formatted with a cluster's first entry.
     *
     * @param snapshots returns the entries, from index 1, that a snapshot covers
     */
    public DiskModel(Function<LogBase, List<Entry>> snapshots, Entry bootstrap) {
        this(snapshots, Configuration.decode(bootstrap.data()), false);
        log.add(bootstrap);
    }

    /** An empty disk, formatted to join a cluster with these members. */
    public DiskModel(Function<LogBase, List<Entry>> snapshots, Configuration known) {
        this(snapshots, known, true);
        base = new LogBase(LogPosition.ZERO, known);
    }

    private DiskModel(Function<LogBase, List<Entry>> snapshots, Configuration formattedWith, boolean joins) {
        this.snapshots = snapshots;
        this.formattedWith = formattedWith;
        this.joins = joins;
    }

    public Configuration formattedWith() {
        return formattedWith;
    }

    public HardState hardState() {
        return hardState;
    }

    /** The durable entries, from index 1. Callers must not modify the list. */
    public List<Entry> log() {
        return log;
    }

    public boolean holds(Entry entry) {
        return entry.index() <= log.size() && log.get((int) entry.index() - 1).equals(entry);
    }

    /** Durably records a pending snapshot installation. */
    public void installing(LogBase snapshot) {
        installing = snapshot;
    }

    boolean isInstalling() {
        return installing != null;
    }

    /** The log that recovery would produce for this applied index. */
    List<Entry> afterCrash(long appliedIndex) {
        LogBase interrupted = installing;
        boolean switched = interrupted != null && appliedIndex >= interrupted.position().index();
        return interrupted != null && switched && !holds(interrupted.position()) ? snapshots.apply(interrupted) : log;
    }

    private boolean holds(LogPosition position) {
        return position.index() <= log.size() && log.get((int) position.index() - 1).epoch() == position.epoch();
    }

    private void finishInstallation(long appliedIndex) {
        LogBase interrupted = installing;
        installing = null;
        if (interrupted == null) {
            return;
        }
        if (appliedIndex < interrupted.position().index()) {
            return;
        }
        if (!holds(interrupted.position())) {
            log.clear();
            log.addAll(snapshots.apply(interrupted));
        }
        base = interrupted;
    }

    public StoredState open(long appliedIndex) {
        boot++;
        finishInstallation(appliedIndex);
        long first = base == null ? 1 : base.position().index() + 1;
        List<StoredState.EpochStart> epochs = new ArrayList<>();
        List<Entry> configurations = new ArrayList<>();
        for (Entry entry : log.subList((int) first - 1, log.size())) {
            if (epochs.isEmpty() || epochs.getLast().epoch() < entry.epoch()) {
                epochs.add(new StoredState.EpochStart(entry.epoch(), entry.index()));
            }
            if (entry.kind() == EntryKind.CONFIGURATION) {
                configurations.add(entry);
            }
        }
        return new StoredState(boot, hardState, base, epochs, log.size(), configurations, appliedIndex, joins);
    }

    public void write(List<Effect.Persist> batch) {
        batch.forEach(this::write);
    }

    private void write(Effect.Persist write) {
        HardState next = write.state();
        if (next.epoch() < hardState.epoch()) {
            throw new InvariantViolation("MonotonicEpoch", "a disk's epoch falls from " + hardState + " to " + next);
        }
        boolean sameEpoch = next.epoch() == hardState.epoch();
        if (sameEpoch && hardState.vote().isKnown() && !hardState.vote().equals(next.vote())) {
            throw new InvariantViolation("VoteOncePerEpoch", "a disk's vote changes from " + hardState + " to " + next);
        }
        hardState = next;
        change(log, write.log(), snapshots);
        LogBase later = write.log().base();
        if (later != null) {
            base = later;
            LogBase noted = installing;
            installing = noted != null && noted.position().index() <= later.position().index() ? null : noted;
        }
        if (!log.isEmpty() && log.getLast().epoch() > hardState.epoch()) {
            throw new InvariantViolation("EpochBeforeEntries", log.getLast() + " is durable before its epoch: " + hardState);
        }
    }

    /** Applies a write to a log. */
    static void change(List<Entry> log, Effect.LogWrite write, Function<LogBase, List<Entry>> snapshots) {
        if (write.base() != null && write.truncateFrom() == 1) {
            log.clear();
            log.addAll(snapshots.apply(write.base()));
            return;
        }
        if (write.truncateFrom() > 0) {
            log.subList((int) write.truncateFrom() - 1, log.size()).clear();
        }
        for (Entry entry : write.entries()) {
            if (entry.index() != log.size() + 1L) {
                throw new InvariantViolation("ContiguousLog", entry + " is written after " + log.size() + " entries");
            }
            log.add(entry);
        }
    }

    /**
     * Reads durable entries, always including the first whatever its size. Returns none if they were compacted.
     *
     * @throws StorageException if an entry is missing
     */
    public List<Entry> read(long from, long to, long maxBytes) {
        if (base != null && from <= base.position().index()) {
            return List.of();
        }
        List<Entry> entries = new ArrayList<>();
        long bytes = 0;
        for (long index = from; index <= to; index++) {
            if (index > log.size()) {
                throw new StorageException("Entry " + index + " is missing: the log ends at " + log.size());
            }
            Entry entry = log.get((int) index - 1);
            bytes += entry.sizeBytes();
            if (!entries.isEmpty() && bytes > maxBytes) {
                break;
            }
            entries.add(entry);
        }
        return entries;
    }
}
