package io.canvass.kv.store;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import io.canvass.kv.store.model.StoreException;

/**
 * A lock owner's ticket, and the requests that have claimed it. A client can retry at a second node while its request is
 * still waiting at the first node, so several requests can share a ticket. Only the last request to withdraw removes the
 * ticket. A request that reported success never withdraws, so a holder cannot lose its lock in this way.
 *
 * @param claims the IDs of the requests, oldest first. Empty if not all of them are known: then no withdrawal removes the ticket
 */
record OwnerRecord(long token, List<Long> claims) {
    /** Affects the replicated state, so changing this value requires a new protocol version. */
    static final int MAX_CLAIMS = 8;

    /** @param claim 0 for a request without an ID */
    static OwnerRecord first(long token, long claim) {
        return new OwnerRecord(token, claim == 0 ? List.of() : List.of(claim));
    }

    /** @param claim 0 for a request without an ID */
    OwnerRecord with(long claim) {
        if (claims.isEmpty() || claims.contains(claim)) {
            return this;
        }
        return claim == 0 || claims.size() == MAX_CLAIMS
                ? new OwnerRecord(token, List.of())
                : new OwnerRecord(token, Stream.concat(claims.stream(), Stream.of(claim)).toList());
    }

    OwnerRecord without(long claim) {
        return new OwnerRecord(token, claims.stream().filter(other -> other != claim).toList());
    }

    boolean isLatest(long claim) {
        return !claims.isEmpty() && claims.getLast() == claim;
    }

    boolean isClaimedOnlyBy(long claim) {
        return claims.equals(List.of(claim));
    }

    byte[] encode() {
        ByteBuffer row = ByteBuffer.allocate((1 + claims.size()) * Long.BYTES).putLong(token);
        claims.forEach(row::putLong);
        return row.array();
    }

    static OwnerRecord decode(byte[] row) {
        if (row.length == 0 || row.length % Long.BYTES != 0) {
            throw StoreException.damaged("a lock owner's row has an invalid length of " + row.length + " bytes");
        }
        ByteBuffer in = ByteBuffer.wrap(row);
        long token = in.getLong();
        List<Long> claims = new ArrayList<>();
        while (in.hasRemaining()) {
            claims.add(in.getLong());
        }
        return new OwnerRecord(token, List.copyOf(claims));
    }
}
