package io.canvass.kv.store;

import java.time.Instant;
import java.util.Optional;

import io.canvass.kv.store.model.ClockRaise;
import io.canvass.kv.store.model.ClockRaise.Rule;
import io.canvass.kv.store.model.EmptyStartState;
import io.canvass.proto.kv.v1.EmptyStart;
import io.canvass.proto.kv.v1.RaiseRevision;
import io.canvass.proto.kv.v1.Result;
import io.canvass.raft.core.Entry;
import io.canvass.raft.core.LeaderChange;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies the entries with which a cluster goes on after it has lost data: a restore, a recovery or an empty start. */
final class Restarts {
    private static final Logger LOG = LoggerFactory.getLogger(Restarts.class);

    private final ApplyBatch batch;
    private final Leases leases;
    private final Migration migration;
    private Optional<EmptyStartState> changed = Optional.empty();
    private boolean raised;

    Restarts(ApplyBatch batch, Leases leases, Migration migration) {
        this.batch = batch;
        this.leases = leases;
        this.migration = migration;
    }

    Result.Builder raise(RaiseRevision raise) throws RocksDBException {
        leases.voidCheckpoints();
        if (raise.hasSinceMillis()) {
            // An earlier restore or recovery may still be pending, if this replica never heard its first leader.
            SystemState system = batch.system();
            ClockRaise first = system.pendingRaise.orElse(ClockRaise.of(raise));
            system.pendingRaise =
                    Optional.of(new ClockRaise(Math.max(raise.getBy(), first.by()), first.sinceMillis(), first.rule()));
        } else {
            raiseBy(raise.getBy());
        }
        return Result.newBuilder();
    }

    /**
     * Applies a pending raise. A leader's writes and linearizable reads wait for its first entry, and so for the raise.
     */
    void leaderChanged(Entry entry) throws RocksDBException {
        SystemState system = batch.system();
        if (system.pendingRaise.isEmpty()) {
            return;
        }
        ClockRaise raise = system.pendingRaise.get();
        long nowMillis = LeaderChange.wallClockMillis(entry.data());
        // A leader before protocol 15 recorded no clock. The raise then stays pending for the next leader.
        if (nowMillis > 0) {
            system.pendingRaise = Optional.empty();
        }
        long last = batch.isMigrating() ? migration.revisionAtEnd() : batch.revision();
        long by = raise.raised(last, nowMillis) - last;
        raiseBy(by);
        system.lastLease = raise.raised(Math.max(system.lastLease, entry.index()), nowMillis);
        if (raise.rule() == Rule.SHORT_IF_POSSIBLE) {
            // An operator computes the bump from revisions, which can be far above the lease IDs.
            system.lastLease = Math.max(system.lastLease, last + by);
        }
        raised = true;
        if (nowMillis > 0 && !raise.trusts(nowMillis)) {
            LOG.warn("The first leader's clock showed {}, which does not fit the restored data from {}. The revision is"
                            + " raised by {}. Correct the clocks, because another restore could repeat revisions",
                    Instant.ofEpochMilli(nowMillis), Instant.ofEpochMilli(raise.sinceMillis()), by);
        }
    }

    /** Whether a leader's clock has raised the revision in this batch. */
    boolean hasRaised() {
        return raised;
    }

    private void raiseBy(long by) throws RocksDBException {
        if (batch.isMigrating()) {
            migration.raiseAtEnd(by);
        } else {
            batch.raiseRevision(by);
        }
    }

    Result.Builder apply(EmptyStart start) throws RocksDBException {
        EmptyStartState next = start.getConfirmed() ? EmptyStartState.CONFIRMED : EmptyStartState.HELD;
        if (next.compareTo(decode(batch.row(SystemLayout.emptyStart()))) > 0) {
            byte[] row = {(byte) (start.getConfirmed() ? 1 : 0)};
            batch.putRow(SystemLayout.emptyStart(), row);
            batch.fold(HashChain.Event.EMPTY_START, row, 0, 0);
            changed = Optional.of(next);
        }
        return Result.newBuilder();
    }

    /** The new empty-start state; empty unless this batch has changed it. */
    Optional<EmptyStartState> emptyStart() {
        return changed;
    }

    static EmptyStartState emptyStart(Database database) {
        return decode(database.get(database.system(), database.latest(), SystemLayout.emptyStart()));
    }

    private static EmptyStartState decode(Optional<byte[]> row) {
        return row.map(bytes -> bytes[0] == 0 ? EmptyStartState.HELD : EmptyStartState.CONFIRMED)
                .orElse(EmptyStartState.NONE);
    }
}
