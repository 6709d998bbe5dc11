package io.canvass.kv.store;

import java.nio.ByteBuffer;
import java.util.Optional;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.kv.store.model.StoreException;
import org.rocksdb.RocksDBException;

/**
 * Whole copies of the newest large results. They let a retry return values that history no longer has. Evicting a copy never
 * makes a retry run again, because the result's row in the {@link ResultQueue} stays.
 */
final class LargeResults {
    private final ApplyBatch batch;
    private final ResultCounters counters;

    LargeResults(ApplyBatch batch) {
        this.batch = batch;
        this.counters = batch.system().results;
    }

    /** Returns the copy's number. */
    long add(ByteString result) throws RocksDBException {
        ByteBuffer row = ByteBuffer.allocate(Long.BYTES + result.size()).putLong(batch.system().timeMillis);
        result.copyTo(row);
        batch.putRow(SystemLayout.largeResult(counters.nextLarge), row.array());
        counters.largeBytes += result.size();
        return counters.nextLarge++;
    }

    /** Empty if the copy was evicted. */
    Optional<ByteString> find(long number) {
        if (number < counters.firstLarge) {
            return Optional.empty();
        }
        byte[] row = row(number);
        return Optional.of(UnsafeByteOperations.unsafeWrap(row, Long.BYTES, row.length - Long.BYTES));
    }

    /** Evicts the oldest copies that are due, until their number or size reaches the limit for one entry. */
    void evict() throws RocksDBException {
        long end = Math.min(counters.nextLarge, counters.firstLarge + ApplyLimits.MAX_DROPPED_RECEIPTS);
        long enough = counters.largeBytes - 2 * ApplyLimits.MAX_RESULT_BYTES;
        while (counters.firstLarge < end && counters.largeBytes > enough && isOldestDue()) {
            byte[] row = row(counters.firstLarge);
            counters.oldestLargeMillis = ByteBuffer.wrap(row).getLong();
            if (isOldestDue()) {
                batch.deleteRow(SystemLayout.largeResult(counters.firstLarge));
                batch.fold(HashChain.Event.LARGE_RESULT_DROPPED, new byte[0], counters.firstLarge, row.length);
                counters.largeBytes -= row.length - Long.BYTES;
                counters.firstLarge++;
            }
        }
    }

    private boolean isOldestDue() {
        return counters.largeBytes > ApplyLimits.MAX_RECEIPT_BYTES
                || counters.oldestLargeMillis + ApplyLimits.RECEIPT_MILLIS < batch.system().timeMillis;
    }

    private byte[] row(long number) {
        return batch.row(SystemLayout.largeResult(number))
                .filter(row -> row.length >= Long.BYTES)
                .orElseThrow(() -> StoreException.damaged("the large result " + number + " is missing"));
    }
}
