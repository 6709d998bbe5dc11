package io.canvass.kv.http.request;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;

import io.canvass.raft.core.Bytes;

/** Names a key in a cursor, which must fit into a URL. A short key is its own mark. That of a long key is its start and its hash. */
public final class KeyMarks {
    private static final int START_BYTES = KeyPath.MAX_KEY_BYTES;

    private KeyMarks() {}

    public static Bytes of(Bytes key) {
        if (!isLong(key)) {
            return key;
        }
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(key.array());
            return Bytes.wrap(ByteBuffer.allocate(START_BYTES + hash.length).put(key.array(), 0, START_BYTES).put(hash).array());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available", e);
        }
    }

    private static boolean isLong(Bytes keyOrMark) {
        return keyOrMark.size() > START_BYTES;
    }

    /**
     * Searches the keys that have the mark's start. If the key is gone, returns that start, so that no later key is skipped.
     *
     * @param following returns some of the keys that directly follow a position, in ascending order; none at the end
     */
    public static Bytes keyOf(Bytes mark, Function<Bytes, List<Bytes>> following) {
        if (!isLong(mark)) {
            return mark;
        }
        Bytes start = Bytes.wrap(Arrays.copyOf(mark.array(), START_BYTES));
        for (List<Bytes> keys = following.apply(start); !keys.isEmpty(); keys = following.apply(keys.getLast())) {
            for (Bytes key : keys) {
                if (Arrays.mismatch(key.array(), start.array()) < START_BYTES) {
                    return start;
                }
                if (of(key).equals(mark)) {
                    return key;
                }
            }
        }
        return start;
    }
}
