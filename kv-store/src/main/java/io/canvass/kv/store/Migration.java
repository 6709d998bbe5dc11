package io.canvass.kv.store;

import java.util.List;
import java.util.Optional;

import com.google.protobuf.InvalidProtocolBufferException;
import io.canvass.kv.store.model.CommandRefusals;
import io.canvass.kv.store.model.MigratingException;
import io.canvass.kv.store.model.MigrationValidity;
import io.canvass.kv.store.model.StoreException;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.MigratedKey;
import io.canvass.proto.kv.v1.MigrationState;
import io.canvass.proto.kv.v1.MigrationState.Phase;
import io.canvass.proto.kv.v1.MigrationStep;
import io.canvass.proto.kv.v1.Refused;
import io.canvass.proto.kv.v1.Result;
import org.rocksdb.RocksDBException;

/**
 * Decides which steps of a migration may run, and records its progress. {@link MigratedData} writes the rows.
 *
 * <p>The data goes straight into the store's rows, under the source's revisions. But the store's own revision stays where it
 * was, and reads are refused, until the last step reveals everything at once. So no reader sees a part of the copy or of a
 * revision, and a migration can start again or be abandoned without lowering the revision.
 */
final class Migration {
    private final ApplyBatch batch;
    private final MigratedData data;

    Migration(ApplyBatch batch, Leases leases) {
        this.batch = batch;
        data = new MigratedData(batch, leases);
    }

    static MigrationState decode(Optional<byte[]> row) {
        try {
            return row.isPresent() ? MigrationState.parseFrom(row.get()) : MigrationState.getDefaultInstance();
        } catch (InvalidProtocolBufferException _) {
            throw StoreException.damaged("its migration row cannot be read");
        }
    }

    /** Why a migration does not let the command run; empty if it does, or if there is none. */
    Optional<Refused> blocks(Command command) {
        if (!batch.isMigrating()) {
            return Optional.empty();
        }
        // A compaction cannot pass the store's own revision, which is not above the copy's.
        return switch (command.getKindCase()) {
            case MIGRATION, RAISE_REVISION, FIRST_REVISION, COMPACT, ROLE_PUT, ROLE_DELETE, PRINCIPAL_PUT, PRINCIPAL_DELETE,
                    TOKEN_ROTATE, AUTH_EDIT, EMPTY_START ->
                Optional.empty();
            case PUT, DELETE, DELETE_RANGE, TXN, ADD, LEASE_GRANT, LEASE_RENEW, LEASES_RENEW, LEASE_REVOKE, LEASE_EXPIRE,
                    LOCK_ACQUIRE, LOCK_RELEASE, LEASE_CHECKPOINT, KIND_NOT_SET ->
                Optional.of(CommandRefusals.of(Refused.Reason.MIGRATING, MigratingException.IN_PROGRESS + ".").build());
        };
    }

    /**
     * Defers a raise of the revision, for a backup that was taken during a migration. The source's revisions must stay
     * unused until the migration ends.
     */
    void raiseAtEnd(long by) throws RocksDBException {
        MigrationState state = stored();
        store(state.toBuilder().setRaise(Math.addExact(state.getRaise(), by)));
    }

    /** The store's revision if the migration ended now. */
    long revisionAtEnd() {
        MigrationState state = stored();
        return Math.max(batch.revision(), state.getRevision()) + state.getRaise();
    }

    /** @param step a step that passed {@link Validity} */
    Result.Builder apply(MigrationStep step, long entryIndex) throws RocksDBException {
        MigrationState state = stored();
        if (step.getSession() == state.getSession() && step.getSequence() == state.getSequence()) {
            return Result.newBuilder().setMigration(state);
        }
        Optional<Refused> refused = whyNot(step, state)
                .map(why -> CommandRefusals.of(Refused.Reason.MIGRATION_CONFLICT, why).build())
                .or(() -> data.whyNoRoom(step));
        if (refused.isPresent()) {
            return Result.newBuilder().setRefused(refused.get());
        }
        MigrationState.Builder next = state.toBuilder().setSession(step.getSession()).setSequence(step.getSequence());
        switch (step.getKindCase()) {
            case CLAIM -> claim(step.getClaim(), next);
            case COPY -> copy(step.getCopy().getRevision(), next);
            case LOAD -> data.load(step.getLoad(), next);
            case FOLLOW -> data.follow(step.getFollow(), next);
            case LEASES -> data.setLeases(step.getLeases().getLeaseList(), entryIndex, next);
            case FINISH -> finish(next);
            case ABANDON -> abandon(next);
            case KIND_NOT_SET -> throw new AssertionError("A step without a kind passed validation");
        }
        return Result.newBuilder().setMigration(store(next.setKeys(batch.keyCount()).setLeases(batch.system().leases)));
    }

    private Optional<String> whyNot(MigrationStep step, MigrationState state) {
        if (step.hasClaim()) {
            return whyNotClaimed(step.getClaim(), state);
        }
        if (!batch.isMigrating()) {
            return Optional.of("No migration is in progress.");
        }
        if (!step.hasAbandon() && (step.getSession() != state.getSession() || step.getSequence() != state.getSequence() + 1)) {
            return Optional.of("Another kvctl has taken over the migration, or the step is out of order.");
        }
        Optional<String> unlessFollowing = unless(state.getPhase() == Phase.FOLLOWING, "The copy is not complete.");
        return switch (step.getKindCase()) {
            case COPY -> whyNotAt(step.getCopy().getRevision(), Math.max(batch.revision(), state.getRevision()));
            case LOAD -> whyNotLoaded(step.getLoad().getKeyList(), state);
            case FOLLOW -> unlessFollowing.or(() -> whyNotFollowed(step.getFollow().getEventList(), state));
            case LEASES -> unlessFollowing.or(() -> data.whyNotDeleted(step.getLeases().getLeaseList()));
            case FINISH -> unlessFollowing.or(() -> whyNotFinished(step.getFinish(), state));
            case ABANDON -> whyOutdated(step.getAbandon().getGeneration(), state);
            case CLAIM, KIND_NOT_SET -> throw new AssertionError(step.getKindCase());
        };
    }

    private Optional<String> whyNotClaimed(MigrationStep.Claim claim, MigrationState state) {
        if (batch.isMigrating()) {
            return unless(claim.getSource() == state.getSource(), "The migration in progress is from the etcd cluster "
                            + Long.toHexString(state.getSource()) + ", not from " + Long.toHexString(claim.getSource()) + ".")
                    .or(() -> whyOutdated(claim.getGeneration(), state));
        }
        // Every lock has a lease.
        long leases = batch.system().leases;
        return unless(batch.keyCount() == 0 && leases == 0, "A migration needs an empty cluster, but this one has "
                        + batch.keyCount() + " keys and " + leases + " leases.")
                .or(() -> whyOutdated(claim.getGeneration(), state))
                .or(() -> whyNotAt(claim.getRevision(), batch.revision() > 1 ? batch.revision() + 1 : 1));
    }

    private static Optional<String> whyOutdated(long generation, MigrationState state) {
        return unless(generation == state.getGeneration(), "Another kvctl has changed the migration meanwhile.");
    }

    private static Optional<String> whyNotAt(long revision, long least) {
        return unless(revision >= least, "etcd is at revision " + revision + ", but this cluster needs at least " + least
                + ", because a revision never goes back.");
    }

    private static Optional<String> whyNotLoaded(List<MigratedKey> keys, MigrationState state) {
        return unless(state.getPhase() == Phase.COPYING && state.getCopyRevision() != 0, "No copy is in progress.")
                .or(() -> unless(
                        keys.isEmpty() || MigrationValidity.isAscending(state.getLastKey(), keys.getFirst().getKey()),
                        "The copy has already passed these keys."))
                .or(() -> unless(
                        keys.stream().allMatch(key -> key.getModRevision() <= state.getCopyRevision()),
                        "A key is newer than the copy."));
    }

    private static Optional<String> whyNotFollowed(List<MigratedKey> events, MigrationState state) {
        return unless(
                events.isEmpty() || events.getFirst().getModRevision() > state.getRevision(),
                "Revision " + state.getRevision() + " is already complete.");
    }

    private static Optional<String> whyNotFinished(MigrationStep.Finish finish, MigrationState state) {
        return unless(state.getOpenRevision() == 0, "Revision " + state.getOpenRevision() + " is not complete.")
                .or(() -> unless(state.getLeasesWithTtl() == state.getLeases(), "Some leases have no TTL yet."))
                .or(() -> unless(
                        finish.getRevision() == state.getRevision()
                                && finish.getKeys() == state.getKeys()
                                && finish.getLeases() == state.getLeases(),
                        "The copy has " + state.getKeys() + " keys and " + state.getLeases() + " leases at revision "
                                + state.getRevision() + ", not " + finish.getKeys() + " and " + finish.getLeases() + " at "
                                + finish.getRevision() + "."));
    }

    private static Optional<String> unless(boolean holds, String why) {
        return holds ? Optional.empty() : Optional.of(why);
    }

    private void claim(MigrationStep.Claim claim, MigrationState.Builder state) {
        state.setGeneration(state.getGeneration() + 1);
        if (batch.isMigrating()) {
            return;
        }
        forgetCopy(state).setPhase(Phase.COPYING).setSource(claim.getSource());
        if (batch.revision() != 1) {
            // A store that has been used has history, which must count as compacted before the copy replaces it.
            batch.raiseRevision(1);
        }
        batch.beginMigration();
    }

    private void copy(long revision, MigrationState.Builder state) throws RocksDBException {
        if (state.getCopyRevision() != 0 || batch.revision() > 1) {
            batch.discardData();
        }
        forgetCopy(state).setPhase(Phase.COPYING).setCopyRevision(revision).setRevision(revision);
    }

    private void finish(MigrationState.Builder state) throws RocksDBException {
        if (state.getCopyRevision() > 1) {
            batch.putChanges(state.getCopyRevision(), KeyLayout.unknownChanges());
        }
        batch.endMigration(state.getCopyRevision(), state.getRevision());
        end(state.setPhase(Phase.FINISHED).clearLastKey());
    }

    private void abandon(MigrationState.Builder state) throws RocksDBException {
        batch.discardData();
        batch.endMigration(batch.compactRevision(), batch.revision());
        end(forgetCopy(state).setPhase(Phase.NONE).clearSource());
    }

    private void end(MigrationState.Builder state) {
        if (state.getRaise() > 0) {
            batch.raiseRevision(state.getRaise());
        }
        state.clearRaise().setGeneration(state.getGeneration() + 1);
    }

    private static MigrationState.Builder forgetCopy(MigrationState.Builder state) {
        return state.clearCopyRevision()
                .clearLastKey()
                .clearRevision()
                .clearOpenRevision()
                .clearOpenEvents()
                .clearOpenParts()
                .clearLeasesWithTtl();
    }

    private MigrationState stored() {
        return decode(batch.row(SystemLayout.migration()));
    }

    private MigrationState store(MigrationState.Builder next) throws RocksDBException {
        MigrationState state = next.build();
        byte[] row = state.toByteArray();
        batch.putRow(SystemLayout.migration(), row);
        batch.fold(HashChain.Event.MIGRATION_CHANGED, row, 0, 0);
        return state;
    }
}
