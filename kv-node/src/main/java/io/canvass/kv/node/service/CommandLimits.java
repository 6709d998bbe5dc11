package io.canvass.kv.node.service;

import java.util.List;

import com.google.protobuf.ByteString;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.kv.store.model.Branches;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Compare;
import io.canvass.proto.kv.v1.KeyRange;
import io.canvass.proto.kv.v1.MigratedKey;
import io.canvass.proto.kv.v1.MigrationStep;
import io.canvass.proto.kv.v1.Operation;
import io.canvass.proto.kv.v1.Put;
import io.canvass.proto.kv.v1.Txn;

/** The limits on the size of a command. Parsers call the same checks, so that they can stop early. Thread-safe. */
public final class CommandLimits {
    public static final String VALUE_PROPERTY = "kv.value.max-size";

    private static final String OPERATIONS_PROPERTY = "kv.txn.max-ops";
    private static final String BYTES_PROPERTY = "kv.request.max-size";

    private final int maxValueBytes;
    private final int maxOperations;
    private final long maxBytes;

    CommandLimits(KvProperties settings) {
        maxValueBytes = settings.value().maxBytes();
        // Each API also checks its own limit.
        maxOperations = Math.max(settings.txn().maxOps(), settings.etcd().isOn() ? settings.etcdTxnEntries() : 0);
        // A transaction with one write of the largest key and value is always allowed, because imports need it.
        maxBytes = Math.max(settings.request().maxSize().toBytes(), maxValueBytes + (long) ApplyLimits.MAX_KEY_BYTES);
    }

    /** @throws Refusal if the command exceeds a limit */
    void check(Command command) {
        switch (command.getKindCase()) {
            case PUT -> put(command.getPut());
            case ADD -> {
                writtenKey(command.getAdd().getKey());
                FolderLimits.checkCounter(command.getAdd().getKey());
            }
            case TXN -> txn(command.getTxn());
            case MIGRATION -> migration(command.getMigration());
            default -> {}
        }
    }

    /** Leaves room for the metadata of the largest key and value. */
    int maxStepBytes() {
        return Math.toIntExact(maxBytes + ApplyLimits.MAX_KEY_BYTES);
    }

    private void migration(MigrationStep step) {
        requireBytes(step.getSerializedSize(), maxStepBytes());
        for (MigratedKey key : step.hasLoad() ? step.getLoad().getKeyList() : step.getFollow().getEventList()) {
            if (key.getValue().size() > maxValueBytes) {
                throw valueTooLarge("A value", maxValueBytes, key.getValue().size());
            }
        }
    }

    private void txn(Txn txn) {
        List<Operation> operations = Branches.everyOperation(txn);
        List<Compare> comparisons = Branches.everyComparison(txn);
        requireOperations(comparisons.size() + operations.size(), maxOperations);
        long bytes = bytesOf(operations);
        for (Compare compare : comparisons) {
            bytes += compare.getKey().size() + bytesOf(compare.getRange()) + compare.getValue().size();
        }
        requireBytes(bytes, maxBytes);
    }

    private long bytesOf(List<Operation> operations) {
        long bytes = 0;
        for (Operation operation : operations) {
            bytes += switch (operation.getKindCase()) {
                case PUT -> put(operation.getPut());
                case DELETE -> operation.getDelete().getKey().size();
                case GET -> operation.getGet().getKey().size();
                case DELETE_RANGE -> bytesOf(operation.getDeleteRange());
                case TAKE_RANGE -> bytesOf(operation.getTakeRange());
                case RANGE -> bytesOf(operation.getRange().getRange());
                case TXN, KIND_NOT_SET -> 0;
            };
        }
        return bytes;
    }

    private static long bytesOf(KeyRange range) {
        return (long) range.getStart().size() + range.getEnd().size();
    }

    private long put(Put put) {
        writtenKey(put.getKey());
        FolderLimits.check(put);
        if (put.getValue().size() > maxValueBytes) {
            throw valueTooLarge("The value", maxValueBytes, put.getValue().size());
        }
        return (long) put.getKey().size() + put.getValue().size();
    }

    private static void writtenKey(ByteString key) {
        if (key.size() > ApplyLimits.MAX_KEY_BYTES) {
            throw Refusal.of(Refusal.Kind.KEY_TOO_LARGE, "The key is " + key.size() + " bytes long, but at most "
                    + ApplyLimits.MAX_KEY_BYTES + " are allowed. Nothing was written.").ofLimit("key-size", ApplyLimits.MAX_KEY_BYTES);
        }
    }

    /**
     * @param subject names the value in the message
     * @param actual the value's size, or -1 if it is unknown
     */
    public static Refusal valueTooLarge(String subject, long limit, long actual) {
        String size = actual < 0
                ? " is longer than the limit of " + limit + " bytes."
                : " is " + actual + " bytes long, but at most " + limit + " are allowed.";
        Refusal refusal = Refusal.of(Refusal.Kind.VALUE_TOO_LARGE,
                subject + size + " Nothing was written. Store less, or raise " + VALUE_PROPERTY + " on every node.");
        return actual < 0 ? refusal.ofLimit(VALUE_PROPERTY, limit) : sized(refusal, VALUE_PROPERTY, limit, actual);
    }

    /** @throws Refusal if a transaction has too many comparisons and operations */
    public static void requireOperations(int operations, int limit) {
        if (operations > limit) {
            throw tooLarge("The request has more than " + limit + " comparisons and operations.", OPERATIONS_PROPERTY,
                    limit, operations);
        }
    }

    /** @throws Refusal if a transaction has too many bytes of keys and values */
    public static void requireBytes(long bytes, long limit) {
        if (bytes > limit) {
            throw tooLarge("The request has " + bytes + " or more decoded bytes of keys and values, but at most " + limit
                    + " are allowed.", BYTES_PROPERTY, limit, bytes);
        }
    }

    private static Refusal tooLarge(String what, String property, long limit, long actual) {
        return sized(Refusal.of(Refusal.Kind.TRANSACTION_TOO_LARGE, what + " Nothing was done. Send several requests, or raise "
                + property + " on every node."), property, limit, actual);
    }

    private static Refusal sized(Refusal refusal, String property, long limit, long actual) {
        return refusal.with("limit", limit).with("actual", actual).ofLimit(property, limit);
    }
}
