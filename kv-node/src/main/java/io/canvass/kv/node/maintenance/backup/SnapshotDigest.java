package io.canvass.kv.node.maintenance.backup;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Optional;

import static io.canvass.kv.node.maintenance.backup.SnapshotFormat.DIGEST_BYTES;

/** Checks a snapshot of unknown length against the digest at its end, as it passes by. Not thread-safe. */
public final class SnapshotDigest {
    private final MessageDigest digest = SnapshotFormat.sha256();
    /** The newest bytes, which are not hashed yet because they may be the last. */
    private final byte[] tail = new byte[DIGEST_BYTES];
    private int tailBytes;
    private final ByteBuffer start = ByteBuffer.allocate(SnapshotFormat.magic().length + 2 * Integer.BYTES);
    private long bytes;

    /** Takes the first {@code length} bytes of the chunk. */
    public void update(byte[] chunk, int length) {
        start.put(chunk, 0, Math.min(length, start.remaining()));
        bytes += length;
        int keptOfChunk = Math.min(length, DIGEST_BYTES);
        int keptOfTail = Math.min(tailBytes, DIGEST_BYTES - keptOfChunk);
        digest.update(tail, 0, tailBytes - keptOfTail);
        digest.update(chunk, 0, length - keptOfChunk);
        System.arraycopy(tail, tailBytes - keptOfTail, tail, 0, keptOfTail);
        System.arraycopy(chunk, length - keptOfChunk, tail, keptOfTail, keptOfChunk);
        tailBytes = keptOfTail + keptOfChunk;
    }

    /** The SHA-256 of all bytes; empty if the snapshot is damaged or cut short. Call it once. */
    public Optional<byte[]> finish() {
        // The header also ends with a digest of all bytes before it.
        long headerBytes = Integer.toUnsignedLong(start.getInt(start.capacity() - Integer.BYTES));
        boolean pastHeader = bytes > start.capacity() + headerBytes + DIGEST_BYTES;
        boolean intact = pastHeader && MessageDigest.isEqual(SnapshotFormat.soFar(digest), tail);
        return intact ? Optional.of(digest.digest(tail)) : Optional.empty();
    }
}
