package io.canvass.kv.store;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

import io.canvass.kv.store.model.StoreException;
import io.canvass.proto.kv.v1.LeaseInfo;

/**
 * A stored lease. Its deadline is not stored, because the leader's {@link LeaseClock} decides it.
 *
 * @param renewals the number of keep-alives
 * @param attached the number of attached keys and tickets
 * @param anonymous whether it was created for a key or ticket, and ends with its last attachment
 * @param ending whether it is being deleted, and so cannot be renewed or attached to
 * @param owner the lease owner name of the principal that created it; empty if there was none
 */
record LeaseRecord(
        long ttlMillis, long renewals, long attached, boolean anonymous, boolean ending, String owner) {
    private static final int BYTES = 3 * Long.BYTES + 1;
    private static final int ANONYMOUS = 1;
    private static final int ENDING = 2;
    private static final int OWNED = 4;

    LeaseRecord renewed(long newTtlMillis) {
        return new LeaseRecord(newTtlMillis, renewals + 1, attached, anonymous, ending, owner);
    }

    LeaseRecord withAttached(long count) {
        return new LeaseRecord(ttlMillis, renewals, count, anonymous, ending, owner);
    }

    LeaseRecord begunToEnd() {
        return new LeaseRecord(ttlMillis, renewals, attached, anonymous, true, owner);
    }

    LeaseInfo info(long id) {
        return LeaseInfo.newBuilder()
                .setId(id)
                .setTtlMillis(ttlMillis)
                .setRenewals(renewals)
                .setAttached(attached)
                .setAnonymous(anonymous)
                .setEnding(ending)
                .setOwner(owner)
                .build();
    }

    byte[] encode() {
        byte[] name = owner.getBytes(StandardCharsets.UTF_8);
        int flags = (anonymous ? ANONYMOUS : 0) | (ending ? ENDING : 0) | (owner.isEmpty() ? 0 : OWNED);
        return ByteBuffer.allocate(BYTES + name.length)
                .putLong(ttlMillis)
                .putLong(renewals)
                .putLong(attached)
                .put((byte) flags)
                .put(name)
                .array();
    }

    static LeaseRecord decode(byte[] row) {
        if (row.length < BYTES || (row.length > BYTES) != ((row[BYTES - 1] & OWNED) != 0)) {
            throw StoreException.damaged("a lease row is " + row.length + " bytes long instead of " + BYTES);
        }
        ByteBuffer in = ByteBuffer.wrap(row);
        long ttlMillis = in.getLong();
        long renewals = in.getLong();
        long attached = in.getLong();
        byte flags = in.get();
        String owner = new String(row, BYTES, row.length - BYTES, StandardCharsets.UTF_8);
        return new LeaseRecord(ttlMillis, renewals, attached, (flags & ANONYMOUS) != 0, (flags & ENDING) != 0, owner);
    }
}
