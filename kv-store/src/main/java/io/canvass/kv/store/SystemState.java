package io.canvass.kv.store;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

import io.canvass.kv.store.model.ClockRaise;
import io.canvass.kv.store.model.ClockRaise.Rule;
import io.canvass.kv.store.model.StoreException;

/**
 * Replicated counters in addition to {@link StoreState}. They are stored as one row, in the same batch as the data.
 * Mutable and not thread-safe.
 */
final class SystemState {
    /** The row size in format 2. */
    private static final int BYTES = 8 * Long.BYTES;

    private static final int BYTES_WITH_AUTH = BYTES + Long.BYTES;
    private static final int BYTES_WITH_RESULTS = BYTES_WITH_AUTH + ResultCounters.BYTES;
    private static final List<Integer> SIZES = List.of(BYTES, BYTES_WITH_AUTH, BYTES_WITH_RESULTS);
    private static final int RAISE_BYTES = 2 * Long.BYTES;
    /** One more byte marks {@link Rule#SHORT_IF_POSSIBLE}. */
    private static final int SHORT_RAISE_BYTES = RAISE_BYTES + 1;

    /** The log time: the highest entry timestamp so far, in milliseconds since 1970. */
    long timeMillis;
    /** The log time of the last revision sample. */
    long sampledMillis;
    long lastLease;
    long leases;
    /** The stored results have sequence numbers from this one up to, but not including, {@code nextReceipt}. */
    long firstReceipt;
    long nextReceipt;
    long receipts;
    long receiptBytes;
    /** How many commands changed roles or principals. */
    long authRevision;
    /** Whether the row includes the auth revision, as it does from format 3. */
    boolean withAuth;

    final ResultCounters results = new ResultCounters();
    /** Whether the row includes {@link #results}, as it does from format 6. */
    boolean withResults;

    /**
     * The raise of the revision that waits for a leader's first entry. In every format, it is stored at the end of the
     * row. An older release refuses the row because of its length, but can open the store again once the raise is done.
     */
    Optional<ClockRaise> pendingRaise = Optional.empty();

    byte[] encode() {
        int size = withResults ? BYTES_WITH_RESULTS : withAuth ? BYTES_WITH_AUTH : BYTES;
        ByteBuffer row = ByteBuffer.allocate(size + pendingRaise.map(raise -> bytesOf(raise.rule())).orElse(0))
                .putLong(timeMillis)
                .putLong(sampledMillis)
                .putLong(lastLease)
                .putLong(leases)
                .putLong(firstReceipt)
                .putLong(nextReceipt)
                .putLong(receipts)
                .putLong(receiptBytes);
        if (withAuth) {
            row.putLong(authRevision);
        }
        if (withResults) {
            results.writeTo(row);
        }
        pendingRaise.ifPresent(raise -> row.putLong(raise.by()).putLong(raise.sinceMillis()));
        return row.array();
    }

    private static int bytesOf(Rule rule) {
        return rule == Rule.MICROSECONDS ? RAISE_BYTES : SHORT_RAISE_BYTES;
    }

    static SystemState decode(byte[] row) {
        Rule rule = SIZES.contains(row.length - SHORT_RAISE_BYTES) ? Rule.SHORT_IF_POSSIBLE : Rule.MICROSECONDS;
        int size = SIZES.contains(row.length) ? row.length : row.length - bytesOf(rule);
        if (!SIZES.contains(size)) {
            throw StoreException.damaged("its system state row is " + row.length + " bytes long instead of " + BYTES);
        }
        ByteBuffer in = ByteBuffer.wrap(row);
        SystemState state = new SystemState();
        state.timeMillis = in.getLong();
        state.sampledMillis = in.getLong();
        state.lastLease = in.getLong();
        state.leases = in.getLong();
        state.firstReceipt = in.getLong();
        state.nextReceipt = in.getLong();
        state.receipts = in.getLong();
        state.receiptBytes = in.getLong();
        state.withAuth = size >= BYTES_WITH_AUTH;
        state.authRevision = state.withAuth ? in.getLong() : 0;
        state.withResults = size == BYTES_WITH_RESULTS;
        if (state.withResults) {
            state.results.readFrom(in);
        }
        if (size < row.length) {
            state.pendingRaise = Optional.of(new ClockRaise(in.getLong(), in.getLong(), rule));
        }
        return state;
    }
}
