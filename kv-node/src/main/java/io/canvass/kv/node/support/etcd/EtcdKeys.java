package io.canvass.kv.node.support.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.kv.store.model.Validity;
import io.canvass.proto.etcd.KeyValue;
import io.canvass.proto.kv.v1.KeyRange;

/** Converts keys, ranges and entries between etcd's notation and the store's. */
public final class EtcdKeys {
    /** As a range's end, it means that there is no upper bound. */
    public static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    private EtcdKeys() {}

    /** @param end empty for one key */
    public static KeyRange range(ByteString key, ByteString end) {
        KeyRange.Builder range = KeyRange.newBuilder().setStart(key);
        return (end.equals(ZERO) ? range.setUnbounded(true) : range.setEnd(end.isEmpty() ? key.concat(ZERO) : end)).build();
    }

    /** Like {@link #range}. */
    public static KeySpan span(ByteString key, ByteString end) {
        return Validity.span(range(key, end));
    }

    public static KeyValue entry(StoredValue stored) {
        return KeyValue.newBuilder()
                .setKey(UnsafeByteOperations.unsafeWrap(stored.key().array()))
                .setValue(UnsafeByteOperations.unsafeWrap(stored.value().array()))
                .setCreateRevision(stored.createRevision())
                .setModRevision(stored.modRevision())
                .setVersion(stored.version())
                .setLease(stored.lease())
                .build();
    }

    public static KeyValue entry(io.canvass.proto.kv.v1.KeyValue stored) {
        return KeyValue.newBuilder()
                .setKey(stored.getKey())
                .setValue(stored.getValue())
                .setCreateRevision(stored.getCreateRevision())
                .setModRevision(stored.getModRevision())
                .setVersion(stored.getVersion())
                .setLease(stored.getLease())
                .build();
    }
}
