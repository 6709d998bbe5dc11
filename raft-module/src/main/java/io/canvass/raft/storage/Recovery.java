package io.canvass.raft.storage;

import java.nio.file.Path;
import java.util.List;

import io.canvass.raft.core.Effect;
import io.canvass.raft.core.Entry;
import io.canvass.raft.core.HardState;
import io.canvass.raft.core.LogBase;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.core.StoredState;
import io.canvass.raft.core.Token;
import org.jspecify.annotations.Nullable;

/**
 * Reconciles the stored log with the state machine at startup. It resolves an interrupted snapshot installation, using
 * the applied index to tell whether the state was replaced. Not thread-safe.
 */
final class Recovery {
    private static final String OTHER_TIME = "One of the two directories was replaced or restored from a different"
            + " point in time.";

    private final Path directory;
    private final BatchWriter writer;
    private StoredState found;
    private @Nullable LogBase interrupted;

    /** @param interrupted the installation marker found when the store was opened, if any */
    Recovery(Path directory, BatchWriter writer, StoredState found, @Nullable LogBase interrupted) {
        this.directory = directory;
        this.writer = writer;
        this.found = found;
        this.interrupted = interrupted;
    }

    /** @throws StorageException if an interrupted installation is still unresolved */
    void requireSettled() {
        if (interrupted != null) {
            throw new StorageException("Nothing was written to " + directory + ", because a snapshot installation was"
                    + " interrupted and recovered() has not yet resolved it. This is a bug in Canvass; please report it.");
        }
    }

    /** See {@link RaftStore#recovered}. */
    StoredState recovered(long appliedIndex) {
        LogBase noted = interrupted;
        if (noted == null) {
            requireApplied(appliedIndex, found.lastIndex());
        } else {
            settle(noted, appliedIndex);
            interrupted = null;
        }
        return new StoredState(found.boot(), found.hardState(), found.base(), found.epochs(), found.lastIndex(),
                found.configurations(), appliedIndex, found.joined());
    }

    private void settle(LogBase noted, long appliedIndex) {
        long index = noted.position().index();
        if (appliedIndex < index) {
            requireApplied(appliedIndex, found.lastIndex());
            writer.forgetInstalling();
        } else if (writer.shape().holds(noted.position())) {
            // Keep the entries after the snapshot, which may have been acknowledged.
            requireApplied(appliedIndex, found.lastIndex());
            begin(noted, new Effect.LogWrite(0, List.of(), noted));
        } else {
            requireApplied(appliedIndex, index);
            begin(noted, new Effect.LogWrite(1, List.of(), noted));
        }
    }

    private void begin(LogBase base, Effect.LogWrite write) {
        HardState state = found.hardState();
        // The crash may have happened before the new epoch was durable. Clearing the vote is safe, because a vote is
        // sent only after it is durable.
        if (state.epoch() < base.position().epoch()) {
            state = new HardState(base.position().epoch(), ReplicaKey.NONE, ReplicaKey.NONE);
        }
        writer.write(List.of(new Effect.Persist(Token.NOTHING, state, write)));
        List<Entry> left = found.configurations().stream()
                .filter(entry -> entry.index() > writer.shape().base().index())
                .filter(entry -> entry.index() <= writer.shape().lastIndex())
                .toList();
        found = new StoredState(found.boot(), state, base, writer.shape().epochs(), writer.shape().lastIndex(), left,
                found.appliedIndex(), found.joined());
    }

    private void requireApplied(long appliedIndex, long lastIndex) {
        LogBase base = found.base();
        long dropped = base == null ? 0 : base.position().index();
        if (appliedIndex < dropped) {
            throw DirectoryErrors.damaged(directory, "a log that begins after index " + dropped,
                    "a log that begins at index " + (appliedIndex + 1) + " or earlier, because this node's state"
                            + " machine has applied the log only up to index " + appliedIndex,
                    "The state is missing or outdated, and the log entries needed to rebuild it were compacted. If the"
                            + " state's directory was moved, put it back. If not, " + remedy());
        }
        if (appliedIndex < 0 || appliedIndex > lastIndex) {
            throw DirectoryErrors.of(directory, "a log that ends at index " + lastIndex,
                    "a log that contains index " + appliedIndex + ", the last index that this node's state machine applied",
                    OTHER_TIME + " " + UnreadableException.REPLACE);
        }
    }

    /**
     * Returns the advice for the operator. The log is intact, so rebuilding the state machine is enough, unless an
     * interrupted snapshot installation makes the log base uncertain.
     */
    private String remedy() {
        return interrupted == null
                ? "run: kvctl heal --data-dir " + directory.getParent() + " - then start this node while another member"
                        + " is running. This node then fetches the state from that member and keeps its log, epoch and vote."
                : "replace this node as if it had lost its disk, because a snapshot installation was interrupted. "
                        + UnreadableException.REPLACE;
    }
}
