package io.canvass.kv.node.service;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.store.model.Comparisons;
import io.canvass.kv.store.model.FolderKeys;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.Validity;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.KeyRange;
import io.canvass.proto.kv.v1.Operation;
import io.canvass.proto.kv.v1.Txn;
import io.canvass.raft.core.Bytes;

/** Refuses unconditional writes to the prefixes that the operator has protected. Thread-safe. */
final class ProtectedPrefixes {
    private static final String PROPERTY = "kv.require-precondition-prefixes";

    private final List<KeySpan> prefixes;

    ProtectedPrefixes(KvProperties settings) {
        this.prefixes = settings.requirePreconditionPrefixes().stream()
                .map(prefix -> KeySpan.prefix(Bytes.ofUtf8(prefix)))
                .toList();
    }

    /** @throws Refusal if the command could overwrite or delete a protected key without a condition */
    void check(Command command) {
        if (prefixes.isEmpty()) {
            return;
        }
        // No default branch, so that a new kind of command cannot be forgotten.
        Optional<Refusal> refusal = switch (command.getKindCase()) {
            case PUT -> command.getPut().hasPrecondition() ? Optional.empty() : ofKey(command.getPut().getKey());
            case DELETE -> command.getDelete().hasPrecondition() ? Optional.empty() : ofKey(command.getDelete().getKey());
            case DELETE_RANGE -> ofRange(command.getDeleteRange().getRange());
            case TXN -> ofTxn(command.getTxn(), List.of());
            // An addition is atomic and changes only a number. A lease ends only keys that a checked write attached to it.
            case ADD, LEASE_GRANT, LEASE_RENEW, LEASE_REVOKE, LEASE_EXPIRE, LOCK_ACQUIRE, LOCK_RELEASE, COMPACT,
                    RAISE_REVISION, FIRST_REVISION, LEASES_RENEW, ROLE_PUT, ROLE_DELETE, PRINCIPAL_PUT, PRINCIPAL_DELETE,
                    TOKEN_ROTATE, AUTH_EDIT, MIGRATION, LEASE_CHECKPOINT, EMPTY_START, KIND_NOT_SET ->
                Optional.empty();
        };
        if (refusal.isPresent()) {
            throw refusal.get();
        }
    }

    /** A transaction may write a protected key only if it, or a transaction around it, also compares that key. */
    private Optional<Refusal> ofTxn(Txn txn, List<KeySpan> comparedOutside) {
        List<KeySpan> compared = Stream.concat(comparedOutside.stream(), txn.getCompareList().stream().map(Comparisons::span)).toList();
        return Stream.concat(txn.getThenList().stream(), txn.getOtherwiseList().stream())
                .flatMap(operation -> ofOperation(operation, compared).stream())
                .findFirst();
    }

    private Optional<Refusal> ofOperation(Operation operation, List<KeySpan> compared) {
        return switch (operation.getKindCase()) {
            case PUT -> ofKey(operation.getPut().getKey(), compared);
            case DELETE -> ofKey(operation.getDelete().getKey(), compared);
            case DELETE_RANGE -> ofRange(operation.getDeleteRange());
            case TAKE_RANGE -> ofRange(operation.getTakeRange());
            case TXN -> ofTxn(operation.getTxn(), compared);
            case GET, RANGE, KIND_NOT_SET -> Optional.empty();
        };
    }

    private Optional<Refusal> ofKey(ByteString name, List<KeySpan> compared) {
        Bytes key = Bytes.wrap(name.toByteArray());
        return ofKey(name).filter(_ -> compared.stream().noneMatch(span -> span.contains(key)));
    }

    private Optional<Refusal> ofKey(ByteString name) {
        Bytes key = Bytes.wrap(name.toByteArray());
        return prefixes.stream().anyMatch(prefix -> prefix.contains(key)) && FolderKeys.kindOf(key).isEmpty()
                ? Optional.of(refusal(Refusal.Kind.PROTECTED_KEY, "The key has"))
                : Optional.empty();
    }

    /** A range delete is unconditional, so it must not overlap a protected prefix. */
    private Optional<Refusal> ofRange(KeyRange range) {
        KeySpan span = Validity.span(range);
        return prefixes.stream().anyMatch(prefix -> prefix.contains(span.start()) || span.contains(prefix.start()))
                ? Optional.of(refusal(Refusal.Kind.PROTECTED_RANGE, "The range overlaps"))
                : Optional.empty();
    }

    private static Refusal refusal(Refusal.Kind kind, String what) {
        return Refusal.of(kind, what + " a prefix that " + PROPERTY + " lists. Writing or deleting such keys requires a"
                + " precondition. Nothing was done.").with("property", PROPERTY);
    }
}
