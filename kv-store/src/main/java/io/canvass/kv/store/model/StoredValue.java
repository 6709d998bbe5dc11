package io.canvass.kv.store.model;

import com.google.protobuf.UnsafeByteOperations;
import io.canvass.proto.kv.v1.KeyValue;
import io.canvass.raft.core.Bytes;

/**
 * A key and its value at one revision, as in etcd's data model.
 *
 * @param createRevision the revision that created the key
 * @param modRevision the revision of its last write, which is also its ETag
 * @param version the number of writes since it was created, starting at 1
 * @param lease the lease ID; 0 for none
 */
public record StoredValue(Bytes key, Bytes value, long createRevision, long modRevision, long version, long lease) {
    /** The entry as results carry it. Copies no bytes. */
    public KeyValue message() {
        return KeyValue.newBuilder()
                .setKey(UnsafeByteOperations.unsafeWrap(key.array()))
                .setValue(UnsafeByteOperations.unsafeWrap(value.array()))
                .setCreateRevision(createRevision)
                .setModRevision(modRevision)
                .setVersion(version)
                .setLease(lease)
                .build();
    }

    public StoredValue withoutValue() {
        return new StoredValue(key, Bytes.EMPTY, createRevision, modRevision, version, lease);
    }
}
