package io.canvass.kv.store;

import java.util.List;

import com.google.protobuf.ByteString;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Operation;
import io.canvass.raft.core.Bytes;

/** Estimates the size of a command's result from the current values. Thread-safe. */
public final class ResultSizes {
    private final KvReader reader;

    /** @param reader the local store, without access checks; only sizes are revealed */
    public ResultSizes(KvReader reader) {
        this.reader = reader;
    }

    /**
     * Reads the values that the command would return and sums their sizes, up to {@link ApplyLimits#MAX_RESULT_BYTES}.
     */
    public long of(Command command) {
        return switch (command.getKindCase()) {
            case PUT -> command.getPut().getReturnPrevious() ? size(command.getPut().getKey()) : 0;
            case DELETE -> command.getDelete().getReturnPrevious() ? size(command.getDelete().getKey()) : 0;
            // A refused addition returns the current value.
            case ADD -> size(command.getAdd().getKey());
            case TXN -> Math.max(
                    of(command.getTxn().getThenList()), of(command.getTxn().getOtherwiseList()));
            case DELETE_RANGE, COMPACT, RAISE_REVISION, LEASE_GRANT, LEASE_KEEP_ALIVE, LEASE_REVOKE, LEASE_EXPIRE, LOCK_ACQUIRE,
                    LOCK_RELEASE, ROLE_PUT, ROLE_DELETE, PRINCIPAL_PUT, PRINCIPAL_DELETE, TOKEN_ROTATE, KIND_NOT_SET -> 0;
        };
    }

    private long of(List<Operation> operations) {
        long bytes = 0;
        for (Operation operation : operations) {
            bytes += switch (operation.getKindCase()) {
                case GET -> size(operation.getGet().getKey());
                case PUT -> operation.getPut().getReturnPrevious() ? size(operation.getPut().getKey()) : 0;
                case DELETE -> operation.getDelete().getReturnPrevious() ? size(operation.getDelete().getKey()) : 0;
                case DELETE_RANGE, KIND_NOT_SET -> 0;
            };
            if (bytes >= ApplyLimits.MAX_RESULT_BYTES) {
                return ApplyLimits.MAX_RESULT_BYTES;
            }
        }
        return bytes;
    }

    private long size(ByteString key) {
        try {
            return reader.get(Bytes.wrap(key.toByteArray())).value().map(found -> (long) found.value().size()).orElse(0L);
        } catch (BusyStoreException e) {
            // The size is unknown, and guessing too low could exhaust the heap.
            return ApplyLimits.MAX_RESULT_BYTES;
        } catch (StoreException e) {
            // The write will hit the same error and report it.
            return 0;
        }
    }
}
