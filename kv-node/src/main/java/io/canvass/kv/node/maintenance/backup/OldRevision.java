package io.canvass.kv.node.maintenance.backup;

import java.nio.file.Path;
import java.util.Optional;

import io.canvass.kv.node.config.DataPaths;
import io.canvass.kv.store.StateCopies;
import io.canvass.kv.store.model.ClockRaise;
import io.canvass.kv.store.model.Commands;
import io.canvass.kv.store.model.StoreException;
import io.canvass.kv.store.model.StoreState;
import io.canvass.proto.kv.v1.RaiseRevision;
import io.canvass.raft.core.Entry;
import io.canvass.raft.core.EntryKind;
import io.canvass.raft.core.LeaderChange;
import io.canvass.raft.storage.OfflineRaftStore;
import io.canvass.raft.storage.StorageException;

/**
 * Finds the revision that a stopped node has reached. After a crash, its state can lack an earlier restore's raise of
 * the revision, so the log is read too. Missing or damaged data is skipped, because it is a reason to restore.
 */
final class OldRevision {
    private long revision;
    private Optional<ClockRaise> pending = Optional.empty();

    private OldRevision() {}

    static ReachedRevision in(Path data) {
        OldRevision old = new OldRevision();
        long appliedIndex = 0;
        try {
            StoreState state = StateCopies.look(DataPaths.state(data));
            old.revision = state.revision();
            appliedIndex = state.appliedIndex();
        } catch (StoreException _) {
            // The log may still have the entry that raised the revision.
        }
        try {
            OfflineRaftStore.read(DataPaths.raft(data), appliedIndex, old::pass);
        } catch (StorageException | IllegalArgumentException _) {
            // The entries before the damage still count.
        }
        return new ReachedRevision(old.revision, "The data in " + data);
    }

    /** Applies only the raises. Writes are ignored, because the clock-based revision grows faster than they do. */
    private void pass(Entry entry) {
        if (entry.kind() == EntryKind.COMMAND) {
            RaiseRevision raise = Commands.parse(entry.data()).getRaiseRevision();
            if (raise.hasSinceMillis() && pending.isEmpty()) {
                pending = Optional.of(ClockRaise.of(raise));
            }
        } else if (entry.kind() == EntryKind.LEADER_CHANGE && pending.isPresent()) {
            revision = pending.get().raised(revision, LeaderChange.wallClockMillis(entry.data()));
            pending = Optional.empty();
        }
    }
}
