package io.canvass.raft.runtime;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

import io.canvass.raft.core.Bytes;

/**
 * The payload of a {@code SnapshotRequest}. The big-endian encoding is a CRC32C of the rest, a format byte, a kind byte
 * and the fields of that kind. Pieces are sent in manifest order, without gaps. An empty file has no pieces.
 */
sealed interface SnapshotPart {
    int PIECE_HEADER_BYTES = Integer.BYTES + 1 + 1 + Integer.BYTES + Long.BYTES;

    byte FORMAT = 1;
    byte KIND_MANIFEST = 1;
    byte KIND_PIECE = 2;
    byte KIND_END = 3;

    /** The first part. */
    record Manifest(SnapshotManifest manifest) implements SnapshotPart {}

    /**
     * A range of bytes from one file.
     *
     * @param file the file's zero-based position in the manifest
     * @param offset the offset in that file
     */
    record Piece(int file, long offset, ByteBuffer data) implements SnapshotPart {}

    /** The last part: everything was sent. */
    record End() implements SnapshotPart {}

    static Bytes encode(SnapshotManifest manifest) {
        ByteBuffer out = ByteBuffer.allocate(Integer.BYTES + 1 + 1 + manifest.encodedBytes());
        out.position(Integer.BYTES).put(FORMAT).put(KIND_MANIFEST);
        manifest.encode(out);
        return sealed(out.array());
    }

    /**
     * @param framed the data, preceded by {@link #PIECE_HEADER_BYTES} free bytes; the array is modified and not copied
     */
    static Bytes encodePiece(int file, long offset, byte[] framed) {
        ByteBuffer.wrap(framed)
                .position(Integer.BYTES)
                .put(FORMAT)
                .put(KIND_PIECE)
                .putInt(file)
                .putLong(offset);
        return sealed(framed);
    }

    static Bytes encodeEnd() {
        byte[] out = new byte[Integer.BYTES + 1 + 1];
        ByteBuffer.wrap(out).position(Integer.BYTES).put(FORMAT).put(KIND_END);
        return sealed(out);
    }

    private static Bytes sealed(byte[] part) {
        ByteBuffer.wrap(part).putInt(checksum(part));
        return Bytes.wrap(part);
    }

    private static int checksum(byte[] part) {
        CRC32C crc = new CRC32C();
        crc.update(part, Integer.BYTES, part.length - Integer.BYTES);
        return (int) crc.getValue();
    }

    /** @throws BrokenSnapshotException if the bytes are malformed or fail the checksum */
    static SnapshotPart decode(Bytes bytes) throws BrokenSnapshotException {
        ByteBuffer in = bytes.asReadOnlyBuffer();
        try {
            if (in.getInt() != checksum(bytes.array())) {
                throw new BrokenSnapshotException("A snapshot chunk does not match its checksum");
            }
            byte format = in.get();
            if (format != FORMAT) {
                throw new BrokenSnapshotException("Unknown snapshot format: " + format);
            }
            byte kind = in.get();
            return switch (kind) {
                case KIND_MANIFEST -> new Manifest(SnapshotManifest.decode(in));
                case KIND_PIECE -> new Piece(in.getInt(), in.getLong(), in.slice());
                case KIND_END -> new End();
                default -> throw new BrokenSnapshotException("Unknown kind of snapshot chunk: " + kind);
            };
        } catch (BufferUnderflowException e) {
            throw new BrokenSnapshotException("A snapshot chunk is truncated", e);
        }
    }
}
