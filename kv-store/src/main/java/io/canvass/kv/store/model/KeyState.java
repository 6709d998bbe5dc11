package io.canvass.kv.store.model;

import java.nio.ByteBuffer;

import com.google.protobuf.ByteString;
import io.canvass.proto.kv.v1.Precondition;
import io.canvass.proto.kv.v1.Revisions;
import io.canvass.raft.core.Bytes;

/**
 * A key's metadata, as stored in the index.
 *
 * @param modRevision 0 only for {@link #ABSENT}
 */
public record KeyState(long createRevision, long modRevision, long version, long lease) {
    public static final KeyState ABSENT = new KeyState(0, 0, 0, 0);
    public static final int BYTES = 4 * Long.BYTES;

    public boolean exists() {
        return modRevision != 0;
    }

    /** The key's state after a write at {@code revision}, which creates it or increments its version. */
    public KeyState written(long revision, long withLease) {
        return new KeyState(exists() ? createRevision : revision, revision, version + 1, withLease);
    }

    public StoredValue entry(byte[] key, ByteString value) {
        return new StoredValue(Bytes.wrap(key), Bytes.wrap(value.toByteArray()), createRevision, modRevision, version, lease);
    }

    public byte[] encode() {
        return ByteBuffer.allocate(BYTES)
                .putLong(createRevision)
                .putLong(modRevision)
                .putLong(version)
                .putLong(lease)
                .array();
    }

    public static KeyState decode(byte[] row) {
        if (row.length != BYTES) {
            throw StoreException.damaged("a row in the 'index' column family is " + row.length
                    + " bytes long instead of " + BYTES);
        }
        ByteBuffer in = ByteBuffer.wrap(row);
        return new KeyState(in.getLong(), in.getLong(), in.getLong(), in.getLong());
    }

    /** Evaluates If-Match and If-None-Match (RFC 9110, section 13.1). {@link Commands} has already rejected unknown kinds. */
    public boolean satisfies(Precondition precondition) {
        return switch (precondition.getKindCase()) {
            case MUST_EXIST -> !precondition.getMustExist() || exists();
            case MUST_NOT_EXIST -> !precondition.getMustNotExist() || !exists();
            case ANY_OF -> exists() && contains(precondition.getAnyOf(), modRevision);
            case NONE_OF -> !exists() || !contains(precondition.getNoneOf(), modRevision);
            case KIND_NOT_SET -> true;
        };
    }

    private static boolean contains(Revisions revisions, long modRevision) {
        for (int i = 0; i < revisions.getModRevisionCount(); i++) {
            if (revisions.getModRevision(i) == modRevision) {
                return true;
            }
        }
        return false;
    }
}
