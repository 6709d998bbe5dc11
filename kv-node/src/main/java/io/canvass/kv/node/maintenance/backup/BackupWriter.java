package io.canvass.kv.node.maintenance.backup;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.DigestOutputStream;
import java.security.MessageDigest;

import io.canvass.raft.core.Bytes;

/** Writes a snapshot (see {@link SnapshotFormat}) from the files of an immutable copy. */
final class BackupWriter {
    private static final int CHUNK_BYTES = 256 << 10;

    private final SnapshotHeader header;
    private final Path directory;
    private final Pace pace;

    /** Called before each read to limit the rate. It may throw to cancel the snapshot. */
    interface Pace {
        Pace NONE = bytes -> {};

        void await(int bytes) throws IOException, InterruptedException;

        /** Called before a file is read. */
        default void begin(Path file) throws IOException {}
    }

    /** @param directory holds the files that the header names */
    BackupWriter(SnapshotHeader header, Path directory, Pace pace) {
        this.header = header;
        this.directory = directory;
        this.pace = pace;
    }

    /**
     * Writes the snapshot. Every call produces the same bytes.
     *
     * @param filesRead runs after the files are read and before the last bytes are written, so it has finished by the
     *     time the client has the whole snapshot
     * @return the SHA-256 of all bytes written
     */
    Bytes write(OutputStream target, Runnable filesRead) throws IOException, InterruptedException {
        MessageDigest all = SnapshotFormat.sha256();
        DigestOutputStream out = new DigestOutputStream(target, all);
        byte[] encoded = header.encode();
        if (encoded.length > SnapshotFormat.MAX_HEADER_BYTES) {
            throw new IOException("The snapshot header would be " + encoded.length + " bytes long, but at most "
                    + SnapshotFormat.MAX_HEADER_BYTES + " are allowed");
        }
        out.write(SnapshotFormat.magic());
        out.write(ByteBuffer.allocate(2 * Integer.BYTES)
                .putInt(SnapshotFormat.VERSION)
                .putInt(encoded.length)
                .array());
        out.write(encoded);
        out.write(SnapshotFormat.soFar(all));
        byte[] chunk = new byte[CHUNK_BYTES];
        for (SnapshotHeader.File file : header.files()) {
            writeFile(file, out, chunk);
        }
        filesRead.run();
        out.write(SnapshotFormat.soFar(all));
        return Bytes.wrap(all.digest());
    }

    private void writeFile(SnapshotHeader.File file, OutputStream out, byte[] chunk)
            throws IOException, InterruptedException {
        MessageDigest digest = SnapshotFormat.sha256();
        long left = file.size();
        pace.begin(directory.resolve(file.path()));
        try (InputStream in = Files.newInputStream(
                directory.resolve(file.path()), StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS)) {
            while (left > 0) {
                int wanted = (int) Math.min(chunk.length, left);
                pace.await(wanted);
                int read = in.readNBytes(chunk, 0, wanted);
                if (read < wanted) {
                    throw new EOFException("The file " + file.path() + " in the copy of the state is shorter than " + file.size()
                            + " bytes");
                }
                digest.update(chunk, 0, read);
                out.write(chunk, 0, read);
                left -= read;
            }
        }
        out.write(digest.digest());
    }
}
