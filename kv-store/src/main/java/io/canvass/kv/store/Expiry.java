package io.canvass.kv.store;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.StoreException;
import io.canvass.proto.kv.v1.DueLease;
import io.canvass.proto.kv.v1.LeaseEnded;
import io.canvass.proto.kv.v1.LeaseExpire;
import io.canvass.proto.kv.v1.LeasesExpired;
import io.canvass.proto.kv.v1.Result;
import org.rocksdb.RocksDBException;

/**
 * Revokes and expires leases. If a lease has more attachments than one entry may delete, it is marked as ending and the
 * leader deletes the rest in later entries.
 */
final class Expiry {
    private static final int ROWS_PER_READ = 256;

    private final ApplyBatch batch;
    private final Leases leases;
    private final Locks locks;
    /** The size of the keys that the current command has deleted. */
    private long keyBytes;

    Expiry(ApplyBatch batch, Leases leases, Locks locks) {
        this.batch = batch;
        this.leases = leases;
        this.locks = locks;
    }

    Result.Builder revoke(long id) throws RocksDBException {
        Optional<LeaseRecord> lease = leases.find(id);
        if (lease.isEmpty()) {
            return Result.newBuilder().setRefused(Leases.notFound(id));
        }
        keyBytes = 0;
        int removed = end(id, lease.get(), ApplyLimits.MAX_DELETED_KEYS);
        return Result.newBuilder()
                .setLeaseEnded(LeaseEnded.newBuilder()
                        .setLease(id)
                        .setRemoved(removed)
                        .setMore(leases.stored(id).isPresent()));
    }

    /**
     * Ignores a command from another epoch, because a former leader may have missed renewals. Also skips any lease that
     * was renewed after the leader saw it expire.
     */
    Result.Builder expire(LeaseExpire expire, long entryEpoch) throws RocksDBException {
        LeasesExpired.Builder expired = LeasesExpired.newBuilder();
        if (expire.getEpoch() != entryEpoch) {
            return Result.newBuilder().setLeasesExpired(expired);
        }
        keyBytes = 0;
        int left = ApplyLimits.MAX_DELETED_KEYS;
        for (DueLease due : expire.getDueList()) {
            Optional<LeaseRecord> lease =
                    leases.stored(due.getLease()).filter(found -> found.renewals() == due.getRenewals());
            if (lease.isEmpty()) {
                continue;
            }
            boolean wouldSplit = left < ApplyLimits.MAX_DELETED_KEYS && lease.get().attached() > left;
            if (left == 0 || keyBytes >= ApplyLimits.MAX_TOUCHED_KEY_BYTES || (expire.getSeparately() && wouldSplit)) {
                expired.setMore(true);
                break;
            }
            // The keys of earlier leases must not split this one's revision.
            long earlierBytes = expire.getSeparately() ? keyBytes : 0;
            keyBytes -= earlierBytes;
            left -= end(due.getLease(), lease.get(), left);
            keyBytes += earlierBytes;
            if (expire.getSeparately()) {
                batch.seal();
            }
            if (leases.stored(due.getLease()).isPresent()) {
                expired.setMore(true);
            } else {
                expired.addLease(due.getLease());
            }
        }
        return Result.newBuilder().setLeasesExpired(expired.setRemoved(ApplyLimits.MAX_DELETED_KEYS - left));
    }

    /** Deletes up to {@code limit} attachments, and the lease itself if none remain. Returns the number deleted. */
    private int end(long id, LeaseRecord lease, int limit) throws RocksDBException {
        leases.beginToEnd(id, lease);
        // Asking only for rows that exist saves the search for a further one, which would step over deleted attachments.
        List<byte[]> attached = attachments(id, (int) Math.min(limit, lease.attached()));
        for (byte[] row : attached) {
            byte kind = SystemLayout.attachmentKind(row);
            byte[] what = SystemLayout.attached(row);
            leases.detach(id, kind, what);
            if (kind == SystemLayout.ATTACHED_KEY) {
                batch.delete(what);
            } else {
                locks.remove(SystemLayout.lockOf(what), SystemLayout.lastNumber(what));
            }
        }
        if (lease.attached() == attached.size()) {
            leases.end(id);
        }
        return attached.size();
    }

    /** Returns fewer than expected once the command has enough bytes of keys. */
    private List<byte[]> attachments(long id, int expected) {
        List<byte[]> found = new ArrayList<>();
        KeySpan rest = Leases.attachments(id);
        while (found.size() < expected) {
            List<byte[]> rows = batch.rowsIn(rest, Math.min(ROWS_PER_READ, expected - found.size()));
            if (rows.isEmpty()) {
                throw StoreException.damaged("a lease has fewer attachments than its count: " + Long.toHexString(id));
            }
            for (byte[] row : rows) {
                found.add(row);
                keyBytes += SystemLayout.attachmentKind(row) == SystemLayout.ATTACHED_KEY ? SystemLayout.attached(row).length : 0;
                if (keyBytes >= ApplyLimits.MAX_TOUCHED_KEY_BYTES) {
                    return found;
                }
            }
            rest = rest.startingAt(KeySpan.after(rows.getLast()));
        }
        return found;
    }
}
