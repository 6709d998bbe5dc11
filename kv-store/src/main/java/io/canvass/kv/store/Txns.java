package io.canvass.kv.store;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.kv.store.model.Branches;
import io.canvass.kv.store.model.CommandRefusals;
import io.canvass.kv.store.model.KeyState;
import io.canvass.kv.store.model.Validity;
import io.canvass.proto.kv.v1.Delete;
import io.canvass.proto.kv.v1.DeleteRange;
import io.canvass.proto.kv.v1.Deleted;
import io.canvass.proto.kv.v1.Got;
import io.canvass.proto.kv.v1.Operation;
import io.canvass.proto.kv.v1.OperationResult;
import io.canvass.proto.kv.v1.Put;
import io.canvass.proto.kv.v1.Range;
import io.canvass.proto.kv.v1.Ranged;
import io.canvass.proto.kv.v1.Refused;
import io.canvass.proto.kv.v1.Result;
import io.canvass.proto.kv.v1.Txn;
import io.canvass.proto.kv.v1.Written;
import org.rocksdb.RocksDBException;

/** Transactions: comparisons, then one of two lists of operations, in one revision. */
final class Txns {
    private final ApplyBatch batch;
    private final Leases leases;
    private final Keys keys;

    Txns(ApplyBatch batch, Leases leases, Keys keys) {
        this.batch = batch;
        this.leases = leases;
        this.keys = keys;
    }

    /** @param txn a transaction that passed {@link Validity} */
    Result.Builder apply(Txn txn) throws RocksDBException {
        TxnPlan plan = new TxnPlan(batch, keys, txn.getLargeDeletes() ? ApplyLimits.MAX_LARGE_DELETE_KEYS : ApplyLimits.MAX_DELETED_KEYS);
        Branches branches;
        List<Operation> operations;
        List<TxnPlan.Step> steps = new ArrayList<>();
        try {
            branches = new Branches(txn, plan::holds);
            operations = branches.operations();
            operations.forEach(operation -> steps.add(plan.add(operation)));
        } catch (TxnPlan.RefusedException e) {
            return Result.newBuilder().setRefused(e.refused);
        }
        List<OperationResult> results = new ArrayList<>();
        leases.use(leasesOf(operations));
        for (int i = 0; i < operations.size(); i++) {
            results.add(perform(operations.get(i), steps.get(i)));
        }
        leases.useNone();
        return Result.newBuilder().setTxn(branches.done(results.iterator()));
    }

    private static SortedSet<Long> leasesOf(List<Operation> operations) {
        return operations.stream()
                .filter(operation -> operation.hasPut() && operation.getPut().hasLease())
                .map(operation -> operation.getPut().getLease())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private OperationResult perform(Operation operation, TxnPlan.Step step) throws RocksDBException {
        OperationResult.Builder result = OperationResult.newBuilder();
        switch (operation.getKindCase()) {
            case PUT -> result.setWritten(put(operation.getPut(), step.before()));
            case DELETE -> result.setDeleted(delete(operation.getDelete()));
            case DELETE_RANGE -> result.setDeleted(deleteAll(step.keys(), false));
            case TAKE_RANGE -> result.setDeleted(deleteAll(step.keys(), true));
            case RANGE -> result.setRanged(read(operation.getRange(), step));
            case GET -> result.setGot(get(operation.getGet().getKey()));
            case TXN, KIND_NOT_SET -> throw new AssertionError("An operation of the kind " + operation.getKindCase() + " was run");
        }
        return result.build();
    }

    private Written put(Put put, KeyState before) throws RocksDBException {
        byte[] key = put.getKey().toByteArray();
        Written.Builder written = Written.newBuilder();
        if (put.getReturnPrevious() && before.exists()) {
            written.setPrevious(keys.shown(put.getKey(), key, before));
        }
        return written.setEntry(Keys.withoutValue(put.getKey(), keys.put(put, key, before))).build();
    }

    private Deleted delete(Delete delete) throws RocksDBException {
        byte[] key = delete.getKey().toByteArray();
        KeyState before = batch.key(key);
        Deleted.Builder deleted = Deleted.newBuilder();
        if (before.exists()) {
            deleted.setDeleted(1);
            if (delete.getReturnPrevious()) {
                deleted.setPrevious(keys.shown(delete.getKey(), key, before));
            }
            keys.delete(key, before);
        }
        return deleted.build();
    }

    Result.Builder deleteRange(DeleteRange delete) throws RocksDBException {
        int limit = ApplyLimits.MAX_DELETED_KEYS;
        List<byte[]> found = batch.keysIn(Validity.span(delete.getRange()), limit + 1, ApplyLimits.MAX_TOUCHED_KEY_BYTES);
        Optional<Refused> tooMany = tooManyKeys(found.size(), limit, bytesOf(found));
        if (tooMany.isPresent() && !delete.getPartial()) {
            return Result.newBuilder().setRefused(tooMany.get());
        }
        List<byte[]> part = tooMany.isPresent() ? found.subList(0, found.size() - 1) : found;
        long bytes = 0;
        for (byte[] key : delete.getReturnPrevious() ? part : List.<byte[]>of()) {
            bytes += (long) key.length + keys.value(key, batch.key(key)).size();
            if (bytes > ApplyLimits.MAX_RESULT_BYTES) {
                return Result.newBuilder().setRefused(resultTooLarge(bytes));
            }
        }
        return Result.newBuilder().setDeleted(deleteAll(part, delete.getReturnPrevious()).setMore(part.size() < found.size()));
    }

    private Deleted.Builder deleteAll(List<byte[]> range, boolean returnsEntries) throws RocksDBException {
        Deleted.Builder deleted = Deleted.newBuilder().setDeleted(range.size());
        for (byte[] key : range) {
            KeyState before = batch.key(key);
            if (returnsEntries) {
                deleted.addTaken(keys.shown(UnsafeByteOperations.unsafeWrap(key), key, before));
            }
            keys.delete(key, before);
        }
        return deleted;
    }

    private Ranged read(Range range, TxnPlan.Step step) {
        Ranged.Builder ranged = step.ranged().toBuilder();
        for (byte[] key : step.keys()) {
            ByteString name = UnsafeByteOperations.unsafeWrap(key);
            KeyState state = batch.key(key);
            ranged.addEntries(range.getContent() == Range.Content.KEYS ? Keys.withoutValue(name, state) : keys.shown(name, key, state));
        }
        return ranged.build();
    }

    private Got get(ByteString name) {
        byte[] key = name.toByteArray();
        KeyState state = batch.key(key);
        return state.exists()
                ? Got.newBuilder().setEntry(keys.shown(name, key, state)).build()
                : Got.getDefaultInstance();
    }

    static Refused resultTooLarge(long bytes) {
        return CommandRefusals.bound(
                Refused.Reason.RESULT_TOO_LARGE, ApplyLimits.MAX_RESULT_BYTES, bytes,
                "What the transaction reads has more bytes than one result may.");
    }

    static long bytesOf(Collection<byte[]> keys) {
        return keys.stream().mapToLong(key -> key.length).sum();
    }

    /** Empty if so many keys, with so many bytes, may be deleted. */
    static Optional<Refused> tooManyKeys(long found, int limit, long bytes) {
        if (found > limit) {
            return Optional.of(CommandRefusals.bound(Refused.Reason.TOO_MANY_KEYS, limit, found,
                    "More keys would be deleted at once than may. Delete smaller ranges, or in parts."));
        }
        return bytes <= ApplyLimits.MAX_TOUCHED_KEY_BYTES ? Optional.empty() : Optional.of(CommandRefusals.bound(
                Refused.Reason.TOO_MANY_KEYS, found - 1, found,
                "One write can delete 10 MiB of keys, so fewer of these long ones. Delete smaller ranges, or in parts."));
    }
}
