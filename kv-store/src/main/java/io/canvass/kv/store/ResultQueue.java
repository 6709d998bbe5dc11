package io.canvass.kv.store;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Optional;

import com.google.protobuf.ByteString;
import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.kv.store.model.StoreException;
import io.canvass.proto.kv.v1.Command;
import org.rocksdb.RocksDBException;

/**
 * Small rows that are evicted in the order in which they were added: the results of commands, and the progress of series.
 * No row is evicted before {@link ApplyLimits#MIN_RESULT_MILLIS}. After that, a row stays until it expires or there are too
 * many results. An expired row is ignored even while it exists.
 *
 * <p>A row holds its sequence number, its time, whether it was renewed (1 byte), and the caller's content.
 */
final class ResultQueue {
    private static final byte RESULT = 1;
    private static final byte SERIES = 2;
    private static final int ID_BYTES = 1 + 16;
    private static final int HEADER_BYTES = 2 * Long.BYTES + 1;

    private final ApplyBatch batch;
    private final ResultCounters counters;

    /** @param renewed whether the row was written again after it got its sequence number */
    private record Row(long sequence, long timeMillis, boolean renewed, ByteString content) {}

    /** The place of one row, which may be empty. It is valid for one command. */
    final class Slot {
        private final byte[] id;
        private final Optional<Row> row;

        private Slot(byte[] id) {
            this.id = id;
            this.row = read(id);
        }

        Optional<ByteString> content() {
            return row.filter(found -> !hasExpired(found.timeMillis())).map(Row::content);
        }
    }

    ResultQueue(ApplyBatch batch) {
        this.batch = batch;
        this.counters = batch.system().results;
    }

    /** @param principal empty if the command has none */
    Slot result(ByteString principal, ByteString key) {
        return new Slot(id(RESULT, principal, key));
    }

    /** The key of the row that holds the command's result, if one is stored. */
    static byte[] rowOf(Command command) {
        ByteString principal = command.getAuthority().getPrincipalBytes();
        return SystemLayout.queued(id(RESULT, principal, command.getIdempotency().getKey()));
    }

    /** Like {@link #result}, for a series. */
    Slot series(ByteString principal, ByteString key) {
        return new Slot(id(SERIES, principal, key));
    }

    /** A hash keeps the rows small, however long the key is. */
    private static byte[] id(byte kind, ByteString principal, ByteString key) {
        MessageDigest sha256;
        try {
            sha256 = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new StoreException("SHA-256 is not available", e);
        }
        sha256.update((byte) principal.size());
        sha256.update(principal.asReadOnlyByteBuffer());
        sha256.update(key.asReadOnlyByteBuffer());
        return ByteBuffer.allocate(ID_BYTES).put(kind).put(sha256.digest(), 0, ID_BYTES - 1).array();
    }

    /** @param slot a result's slot without content */
    void add(Slot slot, ByteString content) throws RocksDBException {
        if (slot.row.isPresent()) {
            drop(slot.id, slot.row.get().sequence());
        }
        counters.stored++;
        enqueue(slot.id, batch.system().timeMillis, content);
    }

    /**
     * Writes the row of a series. The row outlives all results that were added before: when it reaches the head of the queue,
     * it moves to the tail.
     */
    void renew(Slot slot, ByteString content) throws RocksDBException {
        long now = batch.system().timeMillis;
        if (slot.row.isPresent()) {
            write(slot.id, new Row(slot.row.get().sequence(), now, true, content));
        } else {
            enqueue(slot.id, now, content);
        }
        batch.fold(HashChain.Event.SERIES_RENEWED, content.toByteArray(), now, 0);
    }

    private void enqueue(byte[] id, long timeMillis, ByteString content) throws RocksDBException {
        long sequence = counters.next++;
        write(id, new Row(sequence, timeMillis, false, content));
        batch.putRow(
                SystemLayout.queueOrder(sequence),
                ByteBuffer.allocate(Long.BYTES + ID_BYTES).putLong(batch.system().timeMillis).put(id).array());
        batch.fold(HashChain.Event.RECEIPT_KEPT, id, sequence, content.size());
    }

    /** Evicts up to {@link ApplyLimits#MAX_EVICTED_RESULTS} rows that are due. */
    void evict() throws RocksDBException {
        for (int i = 0; i < ApplyLimits.MAX_EVICTED_RESULTS && counters.first < counters.next && isOldestDue(); i++) {
            // An expired result that was replaced has left a gap.
            Optional<byte[]> order = batch.row(SystemLayout.queueOrder(counters.first));
            if (order.isPresent()) {
                if (order.get().length != Long.BYTES + ID_BYTES) {
                    throw StoreException.damaged("a row in the queue of stored results has " + order.get().length + " bytes");
                }
                counters.oldestMillis = ByteBuffer.wrap(order.get()).getLong();
                if (!isOldestDue()) {
                    return;
                }
                evictOldest(Arrays.copyOfRange(order.get(), Long.BYTES, order.get().length));
            }
            counters.first++;
        }
    }

    private boolean isOldestDue() {
        return hasExpired(counters.oldestMillis)
                || (counters.stored > ApplyLimits.MAX_RECEIPTS
                        && counters.oldestMillis + ApplyLimits.MIN_RESULT_MILLIS < batch.system().timeMillis);
    }

    private void evictOldest(byte[] id) throws RocksDBException {
        Optional<Row> renewed = id[0] == SERIES ? read(id).filter(Row::renewed) : Optional.empty();
        drop(id, counters.first);
        if (renewed.isPresent() && !hasExpired(renewed.get().timeMillis())) {
            enqueue(id, renewed.get().timeMillis(), renewed.get().content());
        }
    }

    private void drop(byte[] id, long sequence) throws RocksDBException {
        batch.deleteRow(SystemLayout.queued(id));
        batch.deleteRow(SystemLayout.queueOrder(sequence));
        if (id[0] == RESULT) {
            counters.stored--;
            counters.evicted++;
        }
        batch.fold(HashChain.Event.RECEIPT_DROPPED, id, sequence, 0);
    }

    private boolean hasExpired(long timeMillis) {
        return timeMillis + ApplyLimits.RECEIPT_MILLIS < batch.system().timeMillis;
    }

    private void write(byte[] id, Row row) throws RocksDBException {
        ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + row.content().size());
        bytes.putLong(row.sequence()).putLong(row.timeMillis()).put((byte) (row.renewed() ? 1 : 0));
        row.content().copyTo(bytes);
        batch.putRow(SystemLayout.queued(id), bytes.array());
    }

    private Optional<Row> read(byte[] id) {
        return batch.row(SystemLayout.queued(id)).map(bytes -> {
            if (bytes.length < HEADER_BYTES) {
                throw StoreException.damaged("the row of an idempotency key has " + bytes.length + " bytes");
            }
            ByteBuffer in = ByteBuffer.wrap(bytes);
            return new Row(in.getLong(), in.getLong(), in.get() != 0, ByteString.copyFrom(in));
        });
    }
}
