package io.canvass.kv.node.maintenance.backup;

import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.UUID;

import io.canvass.kv.node.config.DataPaths;
import io.canvass.kv.store.StateCopies;
import io.canvass.kv.store.model.Commands;
import io.canvass.kv.store.model.StoreState;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.LogPosition;
import io.canvass.raft.storage.OfflineRaftStore;

/** Turns a stopped node into a single-node cluster, after its cluster has permanently lost its majority. */
public final class SoleSurvivor {
    private final Path dataDir;
    private final DamagedEnd damagedEnd;

    /** What to do if the log's last record is damaged. */
    public enum DamagedEnd {
        REFUSE,
        DROP
    }

    public SoleSurvivor(Path dataDir) {
        this(dataDir, DamagedEnd.REFUSE);
    }

    public SoleSurvivor(Path dataDir, DamagedEnd damagedEnd) {
        this.dataDir = dataDir;
        this.damagedEnd = damagedEnd;
    }

    /**
     * The contents of the data directory.
     *
     * @param state the durable applied state; the log may extend past it
     */
    public record Findings(OfflineRaftStore.Contents log, StoreState state) {
        /** The members that the recovery removes. */
        public List<Configuration.Member> abandoned() {
            return log.configuration().members().stream()
                    .filter(member -> !member.key().matches(log.identity().replica()))
                    .toList();
        }

        private LogPosition applied() {
            return new LogPosition(state.appliedEpoch(), state.appliedIndex());
        }

        /** The last entry that the recovery keeps. The state can hold entries that the log's damaged end has lost. */
        public LogPosition lastKept() {
            LogPosition end = log.logEnd();
            return state.appliedIndex() > end.index() || state.appliedEpoch() > end.epoch() ? applied() : end;
        }

        /** The number of entries not known to be committed. The recovery commits them. */
        public long undecidedEntries() {
            return lastKept().index() - state.appliedIndex();
        }
    }

    /**
     * Inspects both stores without changing their data.
     *
     * @throws RuntimeException if a store is missing, in use or corrupt; the message is for the operator
     */
    public Findings look() {
        Path raft = DataPaths.raft(dataDir);
        OfflineRaftStore.Contents log = damagedEnd == DamagedEnd.DROP ? OfflineRaftStore.lookBeforeDamagedEnd(raft) : OfflineRaftStore.look(raft);
        StateCopies.dropTornEnd(DataPaths.state(dataDir), log.logBegin().index());
        return new Findings(log, StateCopies.look(DataPaths.state(dataDir)));
    }

    /**
     * Makes this node the only voter of a cluster with a new ID, and appends a command that raises the revision.
     *
     * @return the new cluster ID
     * @throws IllegalArgumentException if the revision cannot be raised that far
     * @throws RuntimeException if {@link #look} fails; nothing is changed
     */
    public UUID goOn(long raise, Clock clock) {
        Findings found = look();
        // Each unapplied entry may add one revision.
        Revisions.requireRoom(found.state().revision() + found.undecidedEntries(), raise);
        UUID clusterId = UUID.randomUUID();
        if (damagedEnd == DamagedEnd.DROP) {
            OfflineRaftStore.dropDamagedEnd(DataPaths.raft(dataDir), clusterId, found.applied());
        }
        OfflineRaftStore.goOnAlone(
                DataPaths.raft(dataDir),
                clusterId,
                found.state().appliedIndex(),
                Commands.raiseRevision(raise, clock.millis()),
                clock.millis());
        return clusterId;
    }
}
