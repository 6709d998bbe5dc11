package io.canvass.kv.store.model;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

import io.canvass.proto.kv.v1.Operation;
import io.canvass.proto.kv.v1.Txn;
import io.canvass.raft.core.Bytes;
import org.jspecify.annotations.Nullable;

/** The keys that a part of a transaction may put or delete. It finds keys that would be written twice. Not thread-safe. */
final class TxnFootprint {
    private final boolean deletesMayOverlap;
    private final NavigableSet<byte[]> puts = new TreeSet<>(Arrays::compareUnsigned);
    /** By start. The spans do not overlap. */
    private final NavigableMap<byte[], KeySpan> deletes = new TreeMap<>(Arrays::compareUnsigned);

    private TxnFootprint(boolean deletesMayOverlap) {
        this.deletesMayOverlap = deletesMayOverlap;
    }

    /** @param txn a transaction whose operations are valid by themselves */
    static boolean writesKeyTwice(Txn txn) {
        return !new TxnFootprint(txn.getDeletesMayOverlap()).add(txn);
    }

    /** Only one of the two branches runs, so they may write the same keys. */
    private boolean add(Txn txn) {
        TxnFootprint then = new TxnFootprint(deletesMayOverlap);
        TxnFootprint otherwise = new TxnFootprint(deletesMayOverlap);
        if (!then.add(txn.getThenList()) || !otherwise.add(txn.getOtherwiseList()) || !hasRoomFor(then) || !hasRoomFor(otherwise)) {
            return false;
        }
        for (TxnFootprint branch : List.of(then, otherwise)) {
            puts.addAll(branch.puts);
            branch.deletes.values().forEach(this::merge);
        }
        return true;
    }

    /** Returns false at the first conflict. */
    private boolean add(List<Operation> operations) {
        return operations.stream().allMatch(operation -> switch (operation.getKindCase()) {
            case PUT -> put(operation.getPut().getKey().toByteArray());
            case DELETE -> delete(KeySpan.only(Bytes.wrap(operation.getDelete().getKey().toByteArray())));
            case DELETE_RANGE -> delete(Validity.span(operation.getDeleteRange()));
            case TAKE_RANGE -> delete(Validity.span(operation.getTakeRange()));
            case TXN -> add(operation.getTxn());
            case GET, RANGE, KIND_NOT_SET -> true;
        });
    }

    private boolean put(byte[] key) {
        return mayPut(key) && puts.add(key);
    }

    private boolean delete(KeySpan span) {
        if (span.isEmpty()) {
            return true;
        }
        boolean allowed = mayDelete(span);
        merge(span);
        return allowed;
    }

    private boolean hasRoomFor(TxnFootprint other) {
        return other.puts.stream().allMatch(this::mayPut) && other.deletes.values().stream().allMatch(this::mayDelete);
    }

    private boolean mayPut(byte[] key) {
        return !puts.contains(key) && deleting(key).isEmpty();
    }

    private boolean mayDelete(KeySpan span) {
        byte[] start = span.start().array();
        return !reaches(span, puts.ceiling(start))
                && (deletesMayOverlap || (deleting(start).isEmpty() && !reaches(span, deletes.ceilingKey(start))));
    }

    private Optional<KeySpan> deleting(byte[] key) {
        return Optional.ofNullable(deletes.floorEntry(key)).map(Map.Entry::getValue).filter(span -> span.endsAfter(key));
    }

    private static boolean reaches(KeySpan span, byte @Nullable [] key) {
        return key != null && span.endsAfter(key);
    }

    private void merge(KeySpan span) {
        Bytes start = deleting(span.start().array()).map(KeySpan::start).orElse(span.start());
        KeySpan merged = new KeySpan(start, span.end(), 0);
        Map.Entry<byte[], KeySpan> next = deletes.ceilingEntry(start.array());
        while (next != null && merged.endsAfter(next.getKey())) {
            if (!merged.covers(next.getValue())) {
                merged = new KeySpan(start, next.getValue().end(), 0);
            }
            deletes.remove(next.getKey());
            next = deletes.ceilingEntry(start.array());
        }
        deletes.put(start.array(), merged);
    }
}
