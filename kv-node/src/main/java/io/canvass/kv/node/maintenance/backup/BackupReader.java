package io.canvass.kv.node.maintenance.backup;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Set;
import java.util.TreeSet;

import io.canvass.kv.node.support.tasks.Progress;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.storage.Directories;

/**
 * Streams one snapshot (see {@link SnapshotFormat}) and rejects any changed, missing or trailing byte. Single use and
 * not thread-safe.
 */
final class BackupReader {
    private static final int CHUNK_BYTES = 256 << 10;

    private final InputStream source;
    private final long maxBytes;
    private final MessageDigest digest = SnapshotFormat.sha256();
    private long position;
    private Bytes contentDigest = Bytes.EMPTY;

    /** @param maxBytes maximum size of the whole snapshot */
    BackupReader(InputStream source, long maxBytes) {
        this.source = source;
        this.maxBytes = maxBytes;
    }

    /** The SHA-256 at the end of the snapshot, which identifies it. Available after {@link #extract}. */
    Bytes contentDigest() {
        return contentDigest;
    }

    /** The SHA-256 of the whole snapshot. Available after {@link #extract}. */
    Bytes sha256() {
        return Bytes.wrap(SnapshotFormat.soFar(digest));
    }

    /**
     * Reads the whole snapshot and durably writes its files.
     *
     * @param directory an existing, empty directory
     * @throws InvalidSnapshotException if the snapshot is corrupt
     * @throws SnapshotTooLargeException if the snapshot exceeds the size limit
     * @throws IOException if the stream or the disk fails
     */
    SnapshotHeader extract(Path directory, Progress progress)
            throws IOException, InvalidSnapshotException, SnapshotTooLargeException {
        SnapshotHeader header = header();
        long totalBytes = header.totalBytes();
        if (totalBytes > maxBytes) {
            throw new SnapshotTooLargeException(totalBytes, maxBytes);
        }
        Set<Path> directories = new TreeSet<>();
        byte[] chunk = new byte[CHUNK_BYTES];
        for (SnapshotHeader.File file : header.files()) {
            Path target = directory.resolve(file.path());
            makeDirectories(directory, target, directories);
            extract(file, target, chunk, () -> progress.report("Unpacking", position, totalBytes));
        }
        byte[] expected = SnapshotFormat.soFar(digest);
        byte[] found = read(SnapshotFormat.DIGEST_BYTES, "the digest at its end");
        if (!MessageDigest.isEqual(expected, found)) {
            throw new InvalidSnapshotException("its content does not match the digest at its end");
        }
        contentDigest = Bytes.wrap(found);
        if (source.read() >= 0) {
            throw new InvalidSnapshotException("it has extra data after " + position + " bytes");
        }
        for (Path made : directories) {
            Directories.sync(made);
        }
        Directories.sync(directory);
        return header;
    }

    /** Reads the header. Nothing else may have been read yet. */
    SnapshotHeader header() throws IOException, InvalidSnapshotException {
        byte[] magic = source.readNBytes(SnapshotFormat.magic().length);
        took(magic, magic.length);
        if (!Arrays.equals(magic, SnapshotFormat.magic())) {
            throw new InvalidSnapshotException(new String(magic, StandardCharsets.US_ASCII).startsWith("age-encr")
                    ? "it is encrypted, so it needs kvctl with --identity"
                    : "it is not a Canvass snapshot");
        }
        ByteBuffer fixed = ByteBuffer.wrap(read(2 * Integer.BYTES, "its version"));
        int version = fixed.getInt();
        if (version != SnapshotFormat.VERSION) {
            throw new InvalidSnapshotException("it has format " + version + "; this version of Canvass reads format "
                    + SnapshotFormat.VERSION + " only");
        }
        int length = fixed.getInt();
        if (length < 0 || length > SnapshotFormat.MAX_HEADER_BYTES) {
            throw new InvalidSnapshotException("it declares a header of " + Integer.toUnsignedString(length)
                    + " bytes; at most " + SnapshotFormat.MAX_HEADER_BYTES + " are allowed");
        }
        byte[] header = read(length, "its header");
        byte[] expected = SnapshotFormat.soFar(digest);
        if (!MessageDigest.isEqual(expected, read(SnapshotFormat.DIGEST_BYTES, "the digest of its header"))) {
            throw new InvalidSnapshotException("its header does not match the digest after it");
        }
        return SnapshotHeader.decode(header);
    }

    private void extract(SnapshotHeader.File file, Path target, byte[] chunk, Runnable advanced)
            throws IOException, InvalidSnapshotException {
        String where = "the file " + file.path();
        MessageDigest own = SnapshotFormat.sha256();
        try (FileChannel channel = FileChannel.open(
                target, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
            long left = file.size();
            while (left > 0) {
                int read = source.readNBytes(chunk, 0, (int) Math.min(chunk.length, left));
                if (read == 0) {
                    throw endsIn(where);
                }
                took(chunk, read);
                own.update(chunk, 0, read);
                ByteBuffer data = ByteBuffer.wrap(chunk, 0, read);
                while (data.hasRemaining()) {
                    channel.write(data);
                }
                left -= read;
                advanced.run();
            }
            channel.force(true);
        }
        if (!MessageDigest.isEqual(own.digest(), read(SnapshotFormat.DIGEST_BYTES, "the digest of " + where))) {
            throw new InvalidSnapshotException(where + " does not match its digest");
        }
    }

    private byte[] read(int length, String what) throws IOException, InvalidSnapshotException {
        byte[] bytes = source.readNBytes(length);
        took(bytes, bytes.length);
        if (bytes.length < length) {
            throw endsIn(what);
        }
        return bytes;
    }

    private InvalidSnapshotException endsIn(String what) {
        return new InvalidSnapshotException("it ends after " + position + " bytes, in the middle of " + what);
    }

    private void took(byte[] bytes, int length) {
        digest.update(bytes, 0, length);
        position += length;
    }

    /** The path has been validated and cannot escape the root. */
    private static void makeDirectories(Path root, Path file, Set<Path> made) throws IOException {
        Path parent = file.getParent();
        if (parent != null && !parent.equals(root) && made.add(parent)) {
            makeDirectories(root, parent, made);
            Files.createDirectory(parent);
        }
    }
}
