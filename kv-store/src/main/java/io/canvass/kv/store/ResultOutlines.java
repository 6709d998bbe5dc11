package io.canvass.kv.store;

import java.util.List;
import java.util.Optional;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Deleted;
import io.canvass.proto.kv.v1.KeyValue;
import io.canvass.proto.kv.v1.Operation;
import io.canvass.proto.kv.v1.OperationResult;
import io.canvass.proto.kv.v1.Result;
import io.canvass.proto.kv.v1.Txn;
import io.canvass.proto.kv.v1.TxnDone;
import io.canvass.proto.kv.v1.Written;
import io.canvass.raft.core.Bytes;

/** An outline is a result without its keys and values. A retry brings the keys again, and history has the values. */
final class ResultOutlines {
    private ResultOutlines() {}

    /** Replaces one entry of a result. */
    private interface Rewrite {
        KeyValue of(KeyValue entry, ByteString key, Keys.Shown shown);
    }

    static Result of(Command command, Result result) {
        return rewritten(command, result, (entry, _, _) -> entry.toBuilder().clearKey().clearValue().build());
    }

    /**
     * Returns the whole result, or empty if compaction may have deleted one of its values. The outline must come from an
     * earlier {@link ApplyBatch}, because old versions are read from the database.
     */
    static Optional<Result> restore(Command command, Result outline, ApplyBatch batch) {
        FromHistory history = new FromHistory(batch, outline.getRevision());
        Result whole = rewritten(command, outline, history);
        return history.complete ? Optional.of(whole) : Optional.empty();
    }

    private static final class FromHistory implements Rewrite {
        private final ApplyBatch batch;
        private final long revision;
        private boolean complete = true;

        FromHistory(ApplyBatch batch, long revision) {
            this.batch = batch;
            this.revision = revision;
        }

        @Override
        public KeyValue of(KeyValue entry, ByteString key, Keys.Shown shown) {
            KeyValue.Builder whole = entry.toBuilder().setKey(key);
            if (shown == Keys.Shown.VERSIONS) {
                return whole.build();
            }
            // Each value was current at the result's revision or the one before. The compact revision decides, not the
            // rows, because replicas delete compacted rows at different times.
            byte[] name = key.toByteArray();
            complete &= batch.compactRevision() < revision || batch.key(name).modRevision() == entry.getModRevision();
            if (complete) {
                Database database = batch.database();
                StoredValue version = Reads.version(database, database.latest(), Bytes.wrap(name), entry.getModRevision());
                whole.setValue(UnsafeByteOperations.unsafeWrap(version.value().array()));
            }
            return whole.build();
        }
    }

    private static Result rewritten(Command command, Result result, Rewrite rewrite) {
        Result.Builder out = result.toBuilder();
        ByteString key = command.hasPut() ? command.getPut().getKey()
                : command.hasDelete() ? command.getDelete().getKey() : command.getAdd().getKey();
        if (result.hasWritten()) {
            out.setWritten(written(result.getWritten(), key, rewrite));
        } else if (result.hasDeleted()) {
            out.setDeleted(deleted(result.getDeleted(), key, rewrite));
        } else if (result.hasTxn()) {
            out.setTxn(txn(command.getTxn(), result.getTxn(), rewrite));
        } else if (result.hasAdded()) {
            out.getAddedBuilder().setEntry(rewrite.of(result.getAdded().getEntry(), key, Keys.Shown.VERSIONS));
        } else if (result.getRefused().hasCurrent()) {
            out.getRefusedBuilder().setCurrent(rewrite.of(result.getRefused().getCurrent(), key, Keys.Shown.VALUES));
        } else if (result.getPreconditionFailed().hasCurrent()) {
            boolean withValue = command.getPut().getReturnPrevious() || command.getDelete().getReturnPrevious();
            out.getPreconditionFailedBuilder().setCurrent(rewrite.of(
                    result.getPreconditionFailed().getCurrent(), key, withValue ? Keys.Shown.VALUES : Keys.Shown.VERSIONS));
        }
        return out.build();
    }

    private static TxnDone txn(Txn txn, TxnDone done, Rewrite rewrite) {
        List<Operation> operations = done.getSucceeded() ? txn.getThenList() : txn.getOtherwiseList();
        TxnDone.Builder out = done.toBuilder();
        for (int i = 0; i < Math.min(operations.size(), done.getResultsCount()); i++) {
            Operation operation = operations.get(i);
            OperationResult.Builder result = done.getResults(i).toBuilder();
            if (result.hasWritten()) {
                result.setWritten(written(result.getWritten(), operation.getPut().getKey(), rewrite));
            } else if (result.hasDeleted()) {
                result.setDeleted(deleted(result.getDeleted(), operation.getDelete().getKey(), rewrite));
            } else if (result.getGot().hasEntry()) {
                KeyValue entry = rewrite.of(result.getGot().getEntry(), operation.getGet().getKey(), Keys.Shown.VALUES);
                result.getGotBuilder().setEntry(entry);
            }
            out.setResults(i, result);
        }
        return out.build();
    }

    private static Written written(Written written, ByteString key, Rewrite rewrite) {
        Written.Builder out = written.toBuilder().setEntry(rewrite.of(written.getEntry(), key, Keys.Shown.VERSIONS));
        return (written.hasPrevious() ? out.setPrevious(rewrite.of(written.getPrevious(), key, Keys.Shown.VALUES)) : out).build();
    }

    private static Deleted deleted(Deleted deleted, ByteString key, Rewrite rewrite) {
        return deleted.hasPrevious()
                ? deleted.toBuilder().setPrevious(rewrite.of(deleted.getPrevious(), key, Keys.Shown.VALUES)).build()
                : deleted;
    }
}
