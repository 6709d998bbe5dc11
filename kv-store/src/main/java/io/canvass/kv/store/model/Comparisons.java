package io.canvass.kv.store.model;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.canvass.proto.kv.v1.Compare;
import io.canvass.raft.core.Bytes;

/** Evaluates a comparison for one key. */
public final class Comparisons {
    private static final StoredValue MISSING = new StoredValue(Bytes.EMPTY, Bytes.EMPTY, 0, 0, 0, 0);

    private Comparisons() {}

    /** The keys for which the comparison must hold. If none of them exists, it must hold for a missing key. */
    public static KeySpan span(Compare compare) {
        return compare.hasRange() ? Validity.span(compare.getRange()) : KeySpan.only(Bytes.wrap(compare.getKey().toByteArray()));
    }

    public static boolean holdsIfMissing(Compare compare) {
        if (compare.getMustExist()) {
            return false;
        }
        return compare.hasValue() ? compare.getRelation() == Compare.Relation.NOT_EQUAL : holds(compare, MISSING);
    }

    /** @param entry needs its value only if the value is compared */
    public static boolean holds(Compare compare, StoredValue entry) {
        int order = switch (compare.getTargetCase()) {
            case VALUE -> ByteString.unsignedLexicographicalComparator()
                    .compare(UnsafeByteOperations.unsafeWrap(entry.value().array()), compare.getValue());
            case VERSION -> Long.compare(entry.version(), compare.getVersion());
            case MOD_REVISION -> Long.compare(entry.modRevision(), compare.getModRevision());
            case CREATE_REVISION -> Long.compare(entry.createRevision(), compare.getCreateRevision());
            case LEASE -> Long.compareUnsigned(entry.lease(), compare.getLease());
            case SIGNED_LEASE -> Long.compare(entry.lease(), compare.getSignedLease());
            case EXISTS -> Boolean.compare(entry.modRevision() != 0, compare.getExists());
            case TARGET_NOT_SET -> throw new AssertionError("A comparison without a target passed validation");
        };
        return switch (compare.getRelation()) {
            case EQUAL -> order == 0;
            case NOT_EQUAL -> order != 0;
            case GREATER -> order > 0;
            case GREATER_OR_EQUAL -> order >= 0;
            case LESS -> order < 0;
            case LESS_OR_EQUAL -> order <= 0;
            case UNKNOWN, UNRECOGNIZED -> throw new AssertionError("An unknown relation passed validation");
        };
    }
}
