package io.canvass.kv.store;

import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.BiPredicate;

import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.kv.store.model.CommandRefusals;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.StoreException;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.IdleLease;
import io.canvass.proto.kv.v1.LeaseCheckpoint;
import io.canvass.proto.kv.v1.Refused;
import io.canvass.raft.core.Bytes;
import org.rocksdb.RocksDBException;

/** Reads and writes leases and their attachments in an {@link ApplyBatch}. */
final class Leases {
    private static final byte[] NOTHING = new byte[0];
    /**
     * The renewal count of a lease whose ID a client chose starts at this value plus the entry's index. The count of a
     * lease with a generated ID starts at 0, and never reaches this value.
     */
    static final long CHOSEN_RENEWALS = 1L << 62;

    private final ApplyBatch batch;
    /** Leases to which the current transaction attaches a key. */
    private SortedSet<Long> inUse = Collections.emptySortedSet();

    private long entryIndex;
    private Author author = Author.ANYBODY;
    private long maxLeases = ApplyLimits.MAX_LEASES;

    /**
     * The principal that a command runs as.
     *
     * @param name the owner of any lease that the command grants; empty for no owner
     * @param uses whether the command may use a lease, given with its ID
     */
    record Author(String name, BiPredicate<Long, LeaseRecord> uses) {
        /** Used when authentication is off, and for a node's own commands. */
        static final Author ANYBODY = new Author("", (_, _) -> true);
    }

    Leases(ApplyBatch batch) {
        this.batch = batch;
    }

    /** @param index the index of the entry being applied, from which lease IDs are derived */
    void at(long index, Author onBehalfOf) {
        entryIndex = index;
        author = onBehalfOf;
    }

    /** Sets the limit on leases for the command that is being applied. */
    void limitFor(Command command) {
        maxLeases = ApplyLimits.MAX_LEASES + (command.getUsesLeaseReserve() ? ApplyLimits.RESERVED_LEASES : 0);
    }

    /** Returns the lease if it is usable. One that is ending or belongs to another principal is treated as missing. */
    Optional<LeaseRecord> find(long id) {
        return stored(id).filter(lease -> !lease.ending() && author.uses().test(id, lease));
    }

    /** Whether the lease is live, but the command may not use it. */
    boolean isForbidden(long id) {
        return stored(id).filter(lease -> !lease.ending() && !author.uses().test(id, lease)).isPresent();
    }

    Optional<LeaseRecord> stored(long id) {
        return batch.row(SystemLayout.lease(id)).map(LeaseRecord::decode);
    }

    Optional<Refused> whyNotGranted() {
        long leases = batch.system().leases;
        return leases < maxLeases
                ? Optional.empty()
                : Optional.of(CommandRefusals.bound(
                        Refused.Reason.TOO_MANY_LEASES, ApplyLimits.MAX_LEASES, leases,
                        "There are as many leases as there may be: " + leases + "."));
    }

    static Refused notFound(long id) {
        return CommandRefusals.of(Refused.Reason.LEASE_NOT_FOUND, "There is no lease " + Long.toHexString(id)
                + ": it was never granted, was revoked, or has expired.")
                .build();
    }

    /**
     * Uses the entry's index as the lease ID, or the next free ID if that is higher, as when one entry grants several
     * leases. These IDs only grow, and are the same on every replica.
     */
    long grant(long ttlMillis, Ownership ownership) throws RocksDBException {
        SystemState system = batch.system();
        long id = Math.max(entryIndex, system.lastLease + 1);
        while (batch.hasEtcdFormat() && stored(id).isPresent()) {
            id++;
        }
        system.lastLease = id;
        create(id, ttlMillis, 0, ownership);
        return id;
    }

    /**
     * Grants a lease under an ID that is not in use. Its renewal count starts above that of every other lease with this ID, so
     * that a delayed expiry of one cannot end another.
     */
    void grantAs(long id, long ttlMillis) throws RocksDBException {
        create(id, ttlMillis, CHOSEN_RENEWALS + entryIndex, Ownership.CLIENT);
    }

    private void create(long id, long ttlMillis, long renewals, Ownership ownership) throws RocksDBException {
        batch.system().leases++;
        String owner = author.name();
        write(id, new LeaseRecord(ttlMillis, renewals, 0, ownership == Ownership.ANONYMOUS, false, owner));
        batch.fold(HashChain.Event.LEASE_GRANTED, owner.getBytes(StandardCharsets.UTF_8), id, ttlMillis);
        batch.leaseChanged(new LeaseChange.Renewed(id, ttlMillis, renewals, owner));
    }

    enum Ownership {
        CLIENT,
        ANONYMOUS
    }

    /** @param lease the result of {@link #find} */
    LeaseRecord renew(long id, LeaseRecord lease, long ttlMillis) throws RocksDBException {
        LeaseRecord renewed = lease.renewed(ttlMillis);
        write(id, renewed);
        batch.fold(HashChain.Event.LEASE_RENEWED, NOTHING, id, ttlMillis);
        batch.leaseChanged(new LeaseChange.Renewed(id, ttlMillis, renewed.renewals(), renewed.owner()));
        return renewed;
    }

    /**
     * Stores the lease time, and the deadlines of the leases that were not renewed since the leader found them idle.
     * The state hash omits both, because they only advise the next leader, whose expiries are hashed.
     */
    void checkpoint(LeaseCheckpoint checkpoint) throws RocksDBException {
        write(storedTime().orElse(CheckpointTime.NONE).advancedTo(checkpoint.getTimeMillis()));
        for (IdleLease idle : checkpoint.getIdleList()) {
            Optional<LeaseRecord> lease = stored(idle.getLease()).filter(one -> one.renewals() == idle.getRenewals());
            if (lease.isPresent()) {
                write(idle.getLease(), lease.get().withDeadline(idle.getDeadlineMillis()));
                batch.leaseChanged(new LeaseChange.Checkpointed(idle.getLease(), idle.getDeadlineMillis()));
            }
        }
    }

    /** A restore or recovery may have lost renewals, so its first leader must restart every TTL. */
    void voidCheckpoints() throws RocksDBException {
        Optional<CheckpointTime> time = storedTime();
        if (time.isPresent()) {
            write(time.get().voided());
        }
    }

    private Optional<CheckpointTime> storedTime() {
        return batch.row(SystemLayout.checkpointTime()).map(CheckpointTime::decode);
    }

    private void write(CheckpointTime time) throws RocksDBException {
        batch.putRow(SystemLayout.checkpointTime(), time.encode());
        batch.leaseChanged(new LeaseChange.TimeReached(time));
    }

    /** @param id the ID of a usable lease */
    void attach(long id, byte kind, byte[] what) throws RocksDBException {
        LeaseRecord lease = existing(id);
        batch.putRow(SystemLayout.attachment(id, kind, what), NOTHING);
        write(id, lease.withAttached(lease.attached() + 1));
    }

    /**
     * Keeps these leases alive until {@link #useNone}, even with nothing attached. Otherwise a transaction that replaces
     * the last key of an anonymous lease would find no lease for the new key.
     */
    void use(SortedSet<Long> ids) {
        inUse = ids;
    }

    void useNone() {
        inUse = Collections.emptySortedSet();
    }

    /** Deletes an anonymous lease when its last attachment is removed. */
    void detach(long id, byte kind, byte[] what) throws RocksDBException {
        LeaseRecord lease = existing(id);
        batch.deleteRow(SystemLayout.attachment(id, kind, what));
        LeaseRecord left = lease.withAttached(lease.attached() - 1);
        if (left.anonymous() && left.attached() == 0 && !left.ending() && !inUse.contains(id)) {
            end(id);
        } else {
            write(id, left);
        }
    }

    void beginToEnd(long id, LeaseRecord lease) throws RocksDBException {
        if (!lease.ending()) {
            write(id, lease.begunToEnd());
            batch.fold(HashChain.Event.LEASE_ENDING, NOTHING, id, lease.renewals());
        }
        batch.leaseChanged(new LeaseChange.Ending(id, lease.renewals()));
    }

    /** Deletes a lease that has no attachments left. */
    void end(long id) throws RocksDBException {
        batch.deleteRow(SystemLayout.lease(id));
        batch.system().leases--;
        batch.fold(HashChain.Event.LEASE_ENDED, NOTHING, id, 0);
        batch.leaseChanged(new LeaseChange.Ended(id));
    }

    private LeaseRecord existing(long id) {
        return stored(id)
                .orElseThrow(() -> StoreException.damaged("something is attached to a lease that does not exist: "
                        + Long.toHexString(id)));
    }

    private void write(long id, LeaseRecord lease) throws RocksDBException {
        batch.putRow(SystemLayout.lease(id), lease.encode());
    }

    /** The range of a lease's attachment rows. */
    static KeySpan attachments(long id) {
        return KeySpan.prefix(Bytes.wrap(SystemLayout.attachments(id)));
    }
}
