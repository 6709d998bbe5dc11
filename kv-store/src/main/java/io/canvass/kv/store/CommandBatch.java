package io.canvass.kv.store;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;

import com.google.protobuf.ByteString;
import io.canvass.kv.store.model.AuthState;
import io.canvass.kv.store.model.CommandRefusals;
import io.canvass.kv.store.model.Commands;
import io.canvass.kv.store.model.EmptyStartState;
import io.canvass.kv.store.model.EntryFaultException;
import io.canvass.kv.store.model.KeyState;
import io.canvass.kv.store.model.StoreException;
import io.canvass.kv.store.model.StoreState;
import io.canvass.kv.store.model.Validity;
import io.canvass.proto.kv.v1.Authority;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Compact;
import io.canvass.proto.kv.v1.Compacted;
import io.canvass.proto.kv.v1.Delete;
import io.canvass.proto.kv.v1.Deleted;
import io.canvass.proto.kv.v1.LeaseCheckpoint;
import io.canvass.proto.kv.v1.LeaseGrant;
import io.canvass.proto.kv.v1.LeasesRenew;
import io.canvass.proto.kv.v1.LeasesRenewed;
import io.canvass.proto.kv.v1.MigrationStep;
import io.canvass.proto.kv.v1.PreconditionFailed;
import io.canvass.proto.kv.v1.Put;
import io.canvass.proto.kv.v1.Refused;
import io.canvass.proto.kv.v1.Result;
import io.canvass.proto.kv.v1.Ticket;
import io.canvass.proto.kv.v1.Written;
import io.canvass.raft.core.Entry;
import org.rocksdb.RocksDBException;

/**
 * Applies consecutive entries to an {@link ApplyBatch}, so that they share one write. Each command sees the effects of
 * earlier ones. The store is unchanged until the batch is committed. Not thread-safe.
 *
 * <p>The result must depend only on the store and the entries, or replicas would diverge.
 */
final class CommandBatch implements AutoCloseable {
    /**
     * A batch takes no more entries once its results and writes reach this size. An entry's size does not predict them: a small
     * one can return megabytes, or delete thousands of keys.
     */
    private static final long MAX_BYTES = 8L << 20;

    /** A batch also ends once its scans have stepped over this many of its own deletions, which each further scan would repeat. */
    private static final long MAX_SKIPPED_DELETIONS = 1024;

    private final StateSamples samples;
    private final ApplyBatch batch;
    private final Leases leases;
    private final Keys keys;
    private final Locks locks;
    private final Expiry expiry;
    private final Txns txns;
    private final Counters counters;
    private final AtMostOnce once;
    private final Auth auth;
    private final Migration migration;
    private final Restarts restarts;
    /** A step of a migration ends its batch. It may discard rows, and observers must see the start and the end of a migration. */
    private boolean complete;

    private long appliedIndex;
    private long appliedEpoch;

    CommandBatch(Database database, StoreState before, AuthState authBefore, StateSamples samples) {
        this.samples = samples;
        batch = new ApplyBatch(database, before);
        leases = new Leases(batch);
        keys = new Keys(batch, leases);
        locks = new Locks(batch, leases);
        expiry = new Expiry(batch, leases, locks);
        txns = new Txns(batch, leases, keys);
        counters = new Counters(batch, leases, keys);
        once = new AtMostOnce(batch);
        auth = new Auth(batch, authBefore);
        migration = new Migration(batch, leases);
        restarts = new Restarts(batch, leases, migration);
        appliedIndex = before.appliedIndex();
        appliedEpoch = before.appliedEpoch();
    }

    /**
     * @param awaited whether a caller is waiting for the result at an index; other results are empty
     * @return the results of the leading entries that fit in the batch; at least one
     * @throws StoreException if an entry is out of order, its command is unknown to this release, or the state is damaged
     * @throws EntryFaultException if a bug prevents this release from applying an entry; discard the batch
     */
    List<Result> fill(List<Entry> entries, LongPredicate awaited) throws EntryFaultException {
        List<Result> results = new ArrayList<>();
        long resultBytes = 0;
        for (Entry entry : entries) {
            Result result = apply(entry, awaited.test(entry.index()));
            results.add(result);
            resultBytes += result.getSerializedSize();
            if (complete || resultBytes + batch.writtenBytes() >= MAX_BYTES || batch.skippedDeletions() >= MAX_SKIPPED_DELETIONS) {
                break;
            }
        }
        return results;
    }

    private Result apply(Entry entry, boolean awaited) throws EntryFaultException {
        requireNext(entry);
        Result result = switch (entry.kind()) {
            case LEADER_CHANGE -> leaderChanged(entry);
            case CONFIGURATION -> Result.getDefaultInstance();
            case COMMAND -> command(entry, awaited);
        };
        applied(entry);
        return awaited ? result : Result.getDefaultInstance();
    }

    /**
     * Skips an entry that no replica of this release can apply. The skip changes the state hash, which exposes any
     * replica that did apply the entry.
     */
    void refuse(Entry entry) {
        requireNext(entry);
        batch.fold(HashChain.Event.ENTRY_REFUSED, new byte[0], entry.index(), 0);
        applied(entry);
    }

    private void applied(Entry entry) {
        appliedIndex = entry.index();
        appliedEpoch = entry.epoch();
        samples.applied(appliedIndex, batch.stateHash());
    }

    private void requireNext(Entry entry) {
        if (entry.index() != appliedIndex + 1) {
            throw new StoreException("The state store has applied the log up to index " + appliedIndex
                    + " and was given index " + entry.index() + " instead of " + (appliedIndex + 1)
                    + ". Nothing of this batch was applied.");
        }
        if (entry.epoch() < appliedEpoch) {
            throw new StoreException("The entry at index " + entry.index() + " has epoch " + entry.epoch()
                    + ", but the previous entry has epoch " + appliedEpoch + ". Nothing of this batch was applied.");
        }
    }

    private Result leaderChanged(Entry entry) {
        try {
            restarts.leaderChanged(entry);
            return Result.getDefaultInstance();
        } catch (RocksDBException e) {
            throw unprepared(entry, e);
        }
    }

    private static StoreException unprepared(Entry entry, RocksDBException e) {
        return new StoreException("The entry at index " + entry.index() + " could not be prepared for the state"
                + " store: " + e.getMessage() + ". Nothing of this batch was applied.", e);
    }

    private Result command(Entry entry, boolean awaited) throws EntryFaultException {
        Command command;
        try {
            command = Commands.parse(entry.data());
        } catch (IllegalArgumentException e) {
            throw new StoreException("The entry at index " + entry.index() + " of epoch " + entry.epoch()
                    + " cannot be applied: " + e.getMessage() + ". This node runs an older version than the node that"
                    + " wrote it, or the entry is damaged. Nothing of this batch was applied. Start this node with the"
                    + " newer version.", e);
        }
        // The result of a command with an idempotency key is stored, so it is needed in full.
        keys.show(awaited || command.hasIdempotency() ? Keys.Shown.VALUES : Keys.Shown.VERSIONS);
        try {
            raiseFormat(Formats.neededBy(command));
            batch.reach(entry.timestampMillis());
            return answered(command, entry);
        } catch (RocksDBException e) {
            throw unprepared(entry, e);
        } catch (StoreException e) {
            // The other replicas may have intact rows and apply the entry, so this one must halt instead of skipping it.
            throw e;
        } catch (RuntimeException | AssertionError e) {
            throw new EntryFaultException(entry, e);
        }
    }

    private void raiseFormat(long format) throws RocksDBException {
        if (format >= Formats.RESULTS) {
            once.raiseFormat();
        }
        if (format > Formats.FIRST) {
            batch.raiseFormat(format);
        }
    }

    private Result answered(Command command, Entry entry) throws RocksDBException {
        once.evict();
        // Authorise before looking up stored results, which could reveal another client's response.
        Optional<Refused> problem = Validity.problem(command).or(() -> auth.problem(command)).or(() -> migration.blocks(command));
        if (problem.isPresent()) {
            return answer(Result.newBuilder().setRefused(problem.get()));
        }
        leases.at(entry.index(), auth.leaseAuthor(command));
        leases.limitFor(command);
        batch.writeAs(command);
        if (command.hasCompact() && command.hasAuthorship()) {
            // The last writes before a pause may have no sample, so their age would be unknown after a restart.
            batch.sample();
        }
        if (!command.hasIdempotency()) {
            return answer(perform(command, entry));
        }
        return once.run(command, () -> answer(perform(command, entry)));
    }

    private Result answer(Result.Builder result) throws RocksDBException {
        batch.seal();
        return result.setRevision(batch.revision()).build();
    }

    private Result.Builder perform(Command command, Entry entry) throws RocksDBException {
        return switch (command.getKindCase()) {
            case PUT -> put(command.getPut());
            case DELETE -> delete(command.getDelete());
            case RAISE_REVISION -> restarts.raise(command.getRaiseRevision());
            case EMPTY_START -> restarts.apply(command.getEmptyStart());
            case FIRST_REVISION -> firstRevision();
            case MIGRATION -> migrate(command.getMigration(), entry);
            case COMPACT -> compact(command.getCompact());
            case DELETE_RANGE -> txns.deleteRange(command.getDeleteRange());
            case TXN -> txns.apply(command.getTxn());
            case ADD -> counters.add(command.getAdd());
            case LEASE_GRANT -> grant(command.getLeaseGrant());
            case LEASE_RENEW -> renew(command.getLeaseRenew().getLease());
            case LEASES_RENEW -> renew(command.getLeasesRenew(), command.getAuthority());
            case LEASE_REVOKE -> expiry.revoke(command.getLeaseRevoke().getLease());
            case LEASE_EXPIRE -> expiry.expire(command.getLeaseExpire(), entry.epoch());
            case LEASE_CHECKPOINT -> checkpoint(command.getLeaseCheckpoint(), entry);
            case LOCK_ACQUIRE -> locks.acquire(command.getLockAcquire());
            case LOCK_RELEASE -> locks.release(command.getLockRelease());
            case ROLE_PUT -> auth.put(command.getRolePut());
            case ROLE_DELETE -> auth.deleteRole(command.getRoleDelete().getName());
            case PRINCIPAL_PUT -> auth.put(command.getPrincipalPut());
            case PRINCIPAL_DELETE -> auth.deletePrincipal(command.getPrincipalDelete().getName());
            case TOKEN_ROTATE -> auth.rotate(command.getTokenRotate());
            case AUTH_EDIT -> new AuthEdits(auth, batch).apply(command.getAuthEdit());
            case KIND_NOT_SET -> throw new AssertionError("A command without a kind passed parsing");
        };
    }

    private Result.Builder put(Put put) throws RocksDBException {
        byte[] key = put.getKey().toByteArray();
        KeyState before = batch.key(key);
        if (!before.satisfies(put.getPrecondition())) {
            return unmet(put.getKey(), key, before, put.getReturnPrevious());
        }
        Optional<Refused> refused = keys.whyNot(put).or(() -> Keys.whyNotKept(put, before))
                .or(() -> keys.whyNoSpace(put, key, before));
        if (refused.isPresent()) {
            return Result.newBuilder().setRefused(refused.get());
        }
        Written.Builder written = Written.newBuilder();
        if (put.getReturnPrevious() && before.exists()) {
            written.setPrevious(keys.shown(put.getKey(), key, before));
        }
        KeyState after = keys.put(put, key, before);
        return Result.newBuilder().setWritten(written.setEntry(Keys.withoutValue(put.getKey(), after)));
    }

    private Result.Builder delete(Delete delete) throws RocksDBException {
        byte[] key = delete.getKey().toByteArray();
        KeyState before = batch.key(key);
        if (!before.satisfies(delete.getPrecondition())) {
            return unmet(delete.getKey(), key, before, delete.getReturnPrevious());
        }
        if (!before.exists()) {
            return Result.newBuilder().setDeleted(Deleted.getDefaultInstance());
        }
        Deleted.Builder deleted = Deleted.newBuilder().setDeleted(1);
        if (delete.getReturnPrevious()) {
            deleted.setPrevious(keys.shown(delete.getKey(), key, before));
        }
        keys.delete(key, before);
        return Result.newBuilder().setDeleted(deleted);
    }

    /** A former leader may have missed renewals, so its checkpoint is ignored. */
    private Result.Builder checkpoint(LeaseCheckpoint checkpoint, Entry entry) throws RocksDBException {
        if (checkpoint.getEpoch() == entry.epoch()) {
            leases.checkpoint(checkpoint);
        }
        return Result.newBuilder();
    }

    private Result.Builder migrate(MigrationStep step, Entry entry) throws RocksDBException {
        complete = true;
        return migration.apply(step, entry.index());
    }

    private Result.Builder firstRevision() {
        batch.reachFirstRevision();
        return Result.newBuilder();
    }

    private Result.Builder unmet(ByteString name, byte[] key, KeyState current, boolean withItsValue) {
        PreconditionFailed.Builder failed = PreconditionFailed.newBuilder();
        if (current.exists()) {
            failed.setCurrent(
                    withItsValue ? keys.shown(name, key, current) : Keys.withoutValue(name, current));
        }
        return Result.newBuilder().setPreconditionFailed(failed);
    }

    private Result.Builder compact(Compact compact) throws RocksDBException {
        long asked = compact.getRevision();
        if (asked < 0 || asked > batch.revision()) {
            return Result.newBuilder().setRefused(CommandRefusals.inFuture(batch.revision(), asked));
        }
        if (compact.getMustAdvance() && asked <= batch.compactRevision() && batch.compactRevision() > 0) {
            return Result.newBuilder().setRefused(CommandRefusals.compacted(batch.compactRevision(), asked));
        }
        if (asked > batch.compactRevision()) {
            if (compact.getAutomatic()) {
                QuietCheck.beforeAutomaticCompaction(batch, asked);
            }
            batch.compact(asked);
        }
        return Result.newBuilder().setCompacted(Compacted.newBuilder().setCompactRevision(batch.compactRevision()));
    }

    private Result.Builder grant(LeaseGrant grant) throws RocksDBException {
        long id = grant.getId();
        if (id != 0 && leases.stored(id).isPresent()) {
            return Result.newBuilder().setRefused(CommandRefusals.of(Refused.Reason.LEASE_EXISTS, "A lease with this ID exists."));
        }
        Optional<Refused> refused = leases.whyNotGranted();
        if (refused.isPresent()) {
            return Result.newBuilder().setRefused(refused.get());
        }
        if (id == 0) {
            id = leases.grant(grant.getTtlMillis(), Leases.Ownership.CLIENT);
        } else {
            leases.grantAs(id, grant.getTtlMillis());
        }
        return Result.newBuilder().setLease(leases.find(id).orElseThrow().info(id));
    }

    private Result.Builder renew(long id) throws RocksDBException {
        Optional<LeaseRecord> lease = leases.find(id);
        if (lease.isEmpty()) {
            return Result.newBuilder().setRefused(Leases.notFound(id));
        }
        return Result.newBuilder()
                .setLease(leases.renew(id, lease.get(), lease.get().ttlMillis()).info(id));
    }

    private Result.Builder renew(LeasesRenew many, Authority authority) throws RocksDBException {
        LeasesRenewed.Builder renewed = LeasesRenewed.newBuilder();
        for (long id : many.getLeaseList()) {
            long ttlMillis = renew(id).getLease().getTtlMillis();
            renewed.addTtlMillis(ttlMillis);
            if (ttlMillis == 0 && authority.getSharesLeases() && leases.isForbidden(id)) {
                renewed.addForbidden(id);
            }
        }
        return Result.newBuilder().setLeasesRenewed(renewed);
    }

    BatchChanges feed() {
        return batch.feed();
    }

    /** The lease changes in this batch, in order. */
    List<LeaseChange> leaseChanges() {
        return batch.leaseChanges();
    }

    /** The waiting tickets that reached the front of their queue. */
    List<Ticket> turns() {
        return batch.turns();
    }

    List<Long> changedTickets() {
        return batch.changedTickets();
    }

    /** The roles and principals, including this batch's changes. */
    AuthState auth() {
        return auth.state();
    }

    /** The new empty-start state; empty unless this batch has changed it. */
    Optional<EmptyStartState> emptyStart() {
        return restarts.emptyStart();
    }

    /** See {@link Restarts#hasRaised}. */
    boolean hasRaised() {
        return restarts.hasRaised();
    }

    /** Atomically writes the batch together with the new applied index. */
    StoreState commit() throws RocksDBException {
        return batch.commit(appliedIndex, appliedEpoch);
    }

    @Override
    public void close() {
        batch.close();
    }
}
