package io.canvass.kv.store;

import java.nio.ByteBuffer;
import java.util.Optional;

import com.google.protobuf.ByteString;
import io.canvass.kv.store.ResultSummaries.Summary;
import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.kv.store.model.CommandRefusals;
import io.canvass.kv.store.model.StoreException;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Idempotency;
import io.canvass.proto.kv.v1.Refused;
import io.canvass.proto.kv.v1.Result;
import org.rocksdb.RocksDBException;

/**
 * Stores command results by idempotency key in the formats before 6. The oldest are evicted when they exceed the age,
 * count or size in {@link ApplyLimits}. An expired result is ignored even while its row exists, so behaviour does not
 * depend on when it is evicted. From format 6 on, {@link AtMostOnce} only replays these results until they expire.
 */
final class StoredResults {
    private static final int FIXED_BYTES = 2 * Long.BYTES + 1;

    private final ApplyBatch batch;
    private final ResultSummaries summaries;

    private record StoredResult(Summary summary, ByteString digest, ByteString result) {}

    interface Execution {
        Result run() throws RocksDBException;
    }

    StoredResults(ApplyBatch batch) {
        this.batch = batch;
        this.summaries = batch.database().resultSummaries();
    }

    /** Runs the command and stores its result, unless its idempotency key already has one. */
    Result runOnce(Command command, Execution execution) throws RocksDBException {
        byte[] key = rowKey(command);
        Optional<StoredResult> stored = find(key);
        Optional<Result> replay = replay(command.getIdempotency(), stored);
        if (replay.isPresent()) {
            return replay.get();
        }
        Result result = execution.run();
        if (stored.isPresent()) {
            // It has expired, or it would have been replayed.
            drop(key, stored.get().summary());
        }
        keep(key, command, result);
        return result;
    }

    /** Like {@link #runOnce}, but returns empty instead of running the command. */
    Optional<Result> replay(Command command) {
        return batch.system().receipts == 0 ? Optional.empty() : replay(command.getIdempotency(), find(rowKey(command)));
    }

    /** Returns the stored result, or a refusal if the key was used for another request. Empty if the key is new. */
    private Optional<Result> replay(Idempotency idempotency, Optional<StoredResult> stored) {
        Optional<StoredResult> receipt = stored.filter(this::isValid);
        if (receipt.isEmpty() && idempotency.getOfPrincipal()) {
            // Older releases did not scope keys by principal. A result with a different digest may belong to another principal.
            receipt = find(idempotency.getKey().toByteArray())
                    .filter(found -> isValid(found) && found.digest().equals(idempotency.getDigest()));
        }
        return receipt.map(found -> found.digest().equals(idempotency.getDigest())
                ? ResultRecord.parse(found.result()).toBuilder().setReplayed(true).build()
                : Result.newBuilder()
                        .setRevision(batch.revision())
                        .setRefused(CommandRefusals.of(
                                Refused.Reason.IDEMPOTENCY_KEY_REUSED,
                                "The idempotency key was already used for a different request."))
                        .build());
    }

    /**
     * The key under which a command's result is stored. Scoped keys start with a zero byte, which clients cannot send.
     * The scope is the principal's name, so changing its roles does not hide its results.
     */
    private static byte[] rowKey(Command command) {
        byte[] key = command.getIdempotency().getKey().toByteArray();
        if (!command.getIdempotency().getOfPrincipal()) {
            return key;
        }
        byte[] name = command.getAuthority().getPrincipalBytes().toByteArray();
        return ByteBuffer.allocate(2 + name.length + key.length)
                .put((byte) 0)
                .put(name)
                .put((byte) 0)
                .put(key)
                .array();
    }

    private boolean isValid(StoredResult receipt) {
        return receipt.summary().timeMillis() + ApplyLimits.RECEIPT_MILLIS >= batch.system().timeMillis;
    }

    private void keep(byte[] key, Command command, Result result) throws RocksDBException {
        SystemState system = batch.system();
        long sequence = system.nextReceipt++;
        byte[] row = encode(sequence, system.timeMillis, command.getIdempotency().getDigest(), result.toByteString());
        batch.putRow(SystemLayout.receipt(key), row);
        batch.putRow(SystemLayout.receiptTurn(sequence), key);
        summaries.put(new Summary(sequence, system.timeMillis, row.length));
        system.receipts++;
        system.receiptBytes += (long) key.length + row.length;
        batch.fold(HashChain.Event.RECEIPT_KEPT, key, sequence, result.getRevision());
        // Never evicts the newest result.
        dropOld(sequence);
    }

    /** Evicts the oldest results that are due, up to but not including the sequence number {@code end}. */
    void dropOld(long end) throws RocksDBException {
        SystemState system = batch.system();
        for (int i = 0; i < ApplyLimits.MAX_DROPPED_RECEIPTS && system.firstReceipt < end; i++) {
            Optional<Summary> cached = summaries.get(system.firstReceipt);
            // Only expired results are removed out of order, so one that has not expired is still stored.
            if (cached.isPresent() && !mustEvict(cached.get())) {
                return;
            }
            Optional<byte[]> key = batch.row(SystemLayout.receiptTurn(system.firstReceipt));
            if (key.isPresent()) {
                Summary oldest = cached.or(() -> find(key.get()).map(StoredResult::summary))
                        .orElseThrow(() -> StoreException.damaged("an idempotency key is listed for eviction but has no result"));
                if (!mustEvict(oldest)) {
                    summaries.put(oldest);
                    return;
                }
                drop(key.get(), oldest);
            }
            system.firstReceipt++;
        }
    }

    private boolean mustEvict(Summary oldest) {
        SystemState system = batch.system();
        return system.receipts > ApplyLimits.MAX_RECEIPTS
                || system.receiptBytes > ApplyLimits.MAX_RECEIPT_BYTES
                || oldest.timeMillis() + ApplyLimits.RECEIPT_MILLIS < system.timeMillis;
    }

    private void drop(byte[] key, Summary receipt) throws RocksDBException {
        batch.deleteRow(SystemLayout.receipt(key));
        batch.deleteRow(SystemLayout.receiptTurn(receipt.sequence()));
        batch.system().receipts--;
        batch.system().receiptBytes -= key.length + receipt.rowBytes();
        batch.fold(HashChain.Event.RECEIPT_DROPPED, key, receipt.sequence(), 0);
    }

    private Optional<StoredResult> find(byte[] key) {
        return batch.row(SystemLayout.receipt(key)).map(StoredResults::decode);
    }

    private static byte[] encode(long sequence, long timeMillis, ByteString digest, ByteString result) {
        ByteBuffer row = ByteBuffer.allocate(FIXED_BYTES + digest.size() + result.size());
        row.putLong(sequence).putLong(timeMillis).put((byte) digest.size());
        digest.copyTo(row);
        result.copyTo(row);
        return row.array();
    }

    private static StoredResult decode(byte[] row) {
        ByteBuffer in = ByteBuffer.wrap(row);
        if (row.length < FIXED_BYTES || row.length < FIXED_BYTES + row[FIXED_BYTES - 1]) {
            throw StoreException.damaged("the stored result of an idempotency key has " + row.length + " bytes");
        }
        long sequence = in.getLong();
        long timeMillis = in.getLong();
        int digestBytes = in.get();
        ByteString digest = ByteString.copyFrom(row, FIXED_BYTES, digestBytes);
        int at = FIXED_BYTES + digestBytes;
        return new StoredResult(new Summary(sequence, timeMillis, row.length), digest, ByteString.copyFrom(row, at, row.length - at));
    }
}
