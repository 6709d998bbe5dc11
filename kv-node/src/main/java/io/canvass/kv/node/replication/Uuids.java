package io.canvass.kv.node.replication;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.UUID;

import com.google.protobuf.ByteString;
import io.canvass.raft.runtime.Host;

/** Converts UUIDs to and from their wire form: 16 bytes, big-endian. */
public final class Uuids {
    private Uuids() {}

    /** An ID that is unique, but no secret. */
    public static UUID random(Host host) {
        return new UUID(host.random().nextLong(), host.random().nextLong());
    }

    public static ByteString bytes(UUID id) {
        return ByteString.copyFrom(ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(id.getMostSignificantBits())
                .putLong(id.getLeastSignificantBits())
                .array());
    }

    /** Returns empty unless there are exactly 16 bytes. */
    public static Optional<UUID> of(ByteString bytes) {
        if (bytes.size() != 2 * Long.BYTES) {
            return Optional.empty();
        }
        ByteBuffer buffer = bytes.asReadOnlyByteBuffer();
        return Optional.of(new UUID(buffer.getLong(), buffer.getLong()));
    }
}
