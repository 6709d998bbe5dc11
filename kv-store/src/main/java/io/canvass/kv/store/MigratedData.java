package io.canvass.kv.store;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;

import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.kv.store.model.CommandRefusals;
import io.canvass.kv.store.model.KeyState;
import io.canvass.kv.store.model.StoreException;
import io.canvass.proto.kv.v1.MigratedKey;
import io.canvass.proto.kv.v1.MigratedLease;
import io.canvass.proto.kv.v1.MigrationState;
import io.canvass.proto.kv.v1.MigrationStep;
import io.canvass.proto.kv.v1.Refused;
import org.rocksdb.RocksDBException;

/**
 * Writes the keys, history and leases of a {@link Migration} to an {@link ApplyBatch}. A lease is anonymous until it gets its
 * TTL, so it disappears with its last key. No lease is reported to the {@code LeaseClock}, which loads them all at the end.
 */
final class MigratedData {
    private final ApplyBatch batch;
    private final Leases leases;

    MigratedData(ApplyBatch batch, Leases leases) {
        this.batch = batch;
        this.leases = leases;
    }

    /** The IDs of the leases that must exist after the step. */
    static LongStream leasesOf(MigrationStep step) {
        LongStream ofKeys = (step.hasLoad() ? step.getLoad().getKeyList() : step.getFollow().getEventList())
                .stream().mapToLong(MigratedKey::getLease);
        LongStream granted = step.getLeases().getLeaseList().stream()
                .filter(lease -> lease.getTtlMillis() != 0)
                .mapToLong(MigratedLease::getId);
        return LongStream.concat(ofKeys, granted).filter(id -> id != 0).distinct();
    }

    /** Why the store cannot take the step's new leases; empty if it can. */
    Optional<Refused> whyNoRoom(MigrationStep step) {
        long all = batch.system().leases + leasesOf(step).filter(id -> leases.stored(id).isEmpty()).count();
        return all <= ApplyLimits.MAX_LEASES
                ? Optional.empty()
                : Optional.of(CommandRefusals.bound(Refused.Reason.TOO_MANY_LEASES, ApplyLimits.MAX_LEASES, all,
                        "A cluster can have at most " + ApplyLimits.MAX_LEASES + " leases."));
    }

    Optional<String> whyNotDeleted(List<MigratedLease> wanted) {
        return wanted.stream()
                .filter(lease -> lease.getTtlMillis() == 0)
                .filter(lease -> leases.stored(lease.getId()).filter(stored -> stored.attached() > 0).isPresent())
                .findFirst()
                .map(lease -> "The lease " + Long.toHexString(lease.getId()) + " still has keys.");
    }

    void load(MigrationStep.Load load, MigrationState.Builder state) throws RocksDBException {
        for (MigratedKey key : load.getKeyList()) {
            put(key, key.getKey().toByteArray(), KeyState.ABSENT);
            state.setLastKey(key.getKey());
        }
        if (load.getLast()) {
            state.setPhase(MigrationState.Phase.FOLLOWING).clearLastKey();
        }
    }

    void follow(MigrationStep.Follow follow, MigrationState.Builder state) throws RocksDBException {
        ByteArrayOutputStream changes = new ByteArrayOutputStream();
        for (MigratedKey event : follow.getEventList()) {
            completeThrough(event.getModRevision() - 1, changes, state);
            state.setOpenRevision(event.getModRevision()).setOpenEvents(state.getOpenEvents() + 1);
            byte[] key = event.getKey().toByteArray();
            KeyState before = batch.key(key);
            if (event.getVersion() != 0) {
                put(event, key, before);
                changes.writeBytes(KeyLayout.change(KeyLayout.PUT, key));
            } else if (before.exists()) {
                detach(key, before);
                batch.deleteAt(key, event.getModRevision());
                changes.writeBytes(KeyLayout.change(KeyLayout.DELETE, key));
            }
        }
        completeThrough(follow.getThrough(), changes, state);
        if (changes.size() > 0) {
            // Appending to the revision's row would copy it again for each step.
            batch.putRow(SystemLayout.migratedPart(state.getOpenParts()), changes.toByteArray());
            state.setOpenParts(state.getOpenParts() + 1);
        }
    }

    /** @param newest the changes of the open revision that are not stored as a part; emptied if that revision is completed */
    private void completeThrough(long revision, ByteArrayOutputStream newest, MigrationState.Builder state) throws RocksDBException {
        state.setRevision(Math.max(state.getRevision(), revision));
        if (state.getOpenRevision() == 0 || state.getOpenRevision() > revision) {
            return;
        }
        List<KeyLayout.Changed> all = new ArrayList<>();
        for (long part = 0; part < state.getOpenParts(); part++) {
            byte[] row = SystemLayout.migratedPart(part);
            all.addAll(KeyLayout.changed(batch.row(row).orElseThrow(() -> StoreException.damaged("a part of a revision is missing"))));
            batch.deleteRow(row);
        }
        all.addAll(KeyLayout.changed(newest.toByteArray()));
        newest.reset();
        if (!all.isEmpty()) {
            batch.putChanges(state.getOpenRevision(), lastOfEachKey(all));
        }
        state.clearOpenRevision().clearOpenEvents().clearOpenParts();
    }

    /** A key has one version for each revision, so only its last change can be read. */
    private static byte[] lastOfEachKey(List<KeyLayout.Changed> changes) {
        Set<byte[]> seen = new TreeSet<>(Arrays::compareUnsigned);
        List<KeyLayout.Changed> kept = new ArrayList<>();
        for (KeyLayout.Changed change : changes.reversed()) {
            if (seen.add(change.key())) {
                kept.add(change);
            }
        }
        ByteArrayOutputStream row = new ByteArrayOutputStream();
        kept.reversed().forEach(change -> row.writeBytes(KeyLayout.change(change.kind(), change.key())));
        return row.toByteArray();
    }

    private void put(MigratedKey put, byte[] key, KeyState before) throws RocksDBException {
        long lease = put.getLease();
        if (lease != before.lease()) {
            if (lease != 0) {
                if (leases.stored(lease).isEmpty()) {
                    batch.system().leases++;
                    batch.putRow(SystemLayout.lease(lease), new LeaseRecord(0, 0, 0, true, false, "").encode());
                }
                leases.attach(lease, SystemLayout.ATTACHED_KEY, key);
            }
            detach(key, before);
        }
        batch.load(key, before, new KeyState(put.getCreateRevision(), put.getModRevision(), put.getVersion(), lease), put.getValue());
    }

    private void detach(byte[] key, KeyState before) throws RocksDBException {
        if (before.lease() != 0) {
            leases.detach(before.lease(), SystemLayout.ATTACHED_KEY, key);
        }
    }

    /** The renewal count starts as in {@link Leases#grantAs}. */
    void setLeases(List<MigratedLease> wanted, long entryIndex, MigrationState.Builder state) throws RocksDBException {
        for (MigratedLease lease : wanted) {
            long id = lease.getId();
            Optional<LeaseRecord> stored = leases.stored(id);
            boolean hadTtl = stored.filter(found -> !found.anonymous()).isPresent();
            if (lease.getTtlMillis() != 0) {
                long attached = stored.map(LeaseRecord::attached).orElse(0L);
                LeaseRecord timed = new LeaseRecord(lease.getTtlMillis(), Leases.CHOSEN_RENEWALS + entryIndex, attached, false, false, "");
                batch.putRow(SystemLayout.lease(id), timed.encode());
                batch.fold(HashChain.Event.LEASE_GRANTED, new byte[0], id, lease.getTtlMillis());
                batch.system().leases += stored.isPresent() ? 0 : 1;
                state.setLeasesWithTtl(state.getLeasesWithTtl() + (hadTtl ? 0 : 1));
            } else if (hadTtl) {
                leases.end(id);
                state.setLeasesWithTtl(state.getLeasesWithTtl() - 1);
            }
        }
    }
}
