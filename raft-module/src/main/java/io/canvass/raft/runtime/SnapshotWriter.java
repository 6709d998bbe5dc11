package io.canvass.raft.runtime;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.TreeSet;
import java.util.zip.CRC32C;

import io.canvass.raft.runtime.SnapshotManifest.FileEntry;
import io.canvass.raft.storage.Directories;
import org.jspecify.annotations.Nullable;

/**
 * Writes the files of one snapshot and verifies their sizes and checksums against the manifest. Each file is synced
 * when it is complete. Not thread-safe.
 */
final class SnapshotWriter implements Closeable {
    private final Path directory;
    private final SnapshotManifest manifest;
    private final Set<Path> directories = new TreeSet<>();
    private final CRC32C crc = new CRC32C();
    private @Nullable FileChannel channel;
    private int file;
    private long offset;
    private long received;

    /**
     * @param directory the directory to create
     * @throws IOException if it exists or cannot be created
     */
    SnapshotWriter(Path directory, SnapshotManifest manifest) throws IOException {
        this.directory = directory;
        this.manifest = manifest;
        Files.createDirectory(directory);
        directories.add(directory);
        finishEmptyFiles();
    }

    SnapshotManifest manifest() {
        return manifest;
    }

    /** The number of bytes written across all files, which is where a transfer resumes. */
    long received() {
        return received;
    }

    /**
     * @throws BrokenSnapshotException if the piece is not the expected one; nothing is written
     * @throws CorruptFileException if the piece completes a file whose checksum is wrong
     */
    void take(SnapshotPart.Piece piece) throws IOException, BrokenSnapshotException, CorruptFileException {
        int length = piece.data().remaining();
        if (file == manifest.files().size()) {
            throw new BrokenSnapshotException("Received data after the end of the snapshot");
        }
        FileEntry entry = manifest.files().get(file);
        if (piece.file() != file || piece.offset() != offset) {
            throw new BrokenSnapshotException("Received data for file " + piece.file() + " at offset " + piece.offset()
                    + ", but file " + file + " at offset " + offset + " is next");
        }
        if (length == 0 || length > entry.size() - offset) {
            throw new BrokenSnapshotException("Invalid chunk of " + length + " bytes at offset " + offset + " of "
                    + entry.path() + ", whose size is " + entry.size());
        }
        ByteBuffer data = piece.data().duplicate();
        crc.update(data.duplicate());
        FileChannel out = opened(entry);
        while (data.hasRemaining()) {
            out.write(data);
        }
        offset += length;
        received += length;
        if (offset == entry.size()) {
            finishFile(entry);
            finishEmptyFiles();
        }
    }

    private void finishEmptyFiles() throws IOException {
        while (file < manifest.files().size() && manifest.files().get(file).size() == 0) {
            FileEntry entry = manifest.files().get(file);
            opened(entry);
            try {
                finishFile(entry);
            } catch (CorruptFileException e) {
                throw new IllegalStateException("The manifest lists a wrong checksum for an empty file", e);
            }
        }
    }

    private FileChannel opened(FileEntry entry) throws IOException {
        FileChannel open = channel;
        if (open == null) {
            Path path = directory.resolve(entry.path());
            makeDirectories(path);
            open = FileChannel.open(
                    path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
            channel = open;
        }
        return open;
    }

    private void makeDirectories(Path path) throws IOException {
        Path made = directory;
        for (Path name : directory.relativize(path).normalize()) {
            if (!directories.contains(made)) {
                Files.createDirectory(made);
                directories.add(made);
            }
            made = made.resolve(name);
        }
        if (!made.equals(path)) {
            throw new IOException("The path " + path + " is outside " + directory);
        }
    }

    private void finishFile(FileEntry entry) throws IOException, CorruptFileException {
        FileChannel whole = opened(entry);
        if ((int) crc.getValue() != entry.checksum()) {
            throw new CorruptFileException(
                    "Snapshot file " + entry.path() + " does not match the checksum in the manifest");
        }
        whole.force(true);
        close();
        crc.reset();
        file++;
        offset = 0;
    }

    /**
     * Makes the snapshot durable.
     *
     * @throws BrokenSnapshotException if it is incomplete
     */
    void finish() throws IOException, BrokenSnapshotException {
        if (file < manifest.files().size()) {
            throw new BrokenSnapshotException(
                    "The snapshot ended after " + received + " of " + manifest.totalBytes() + " bytes");
        }
        for (Path each : directories) {
            Directories.sync(each);
        }
    }

    @Override
    public void close() throws IOException {
        FileChannel open = channel;
        channel = null;
        if (open != null) {
            open.close();
        }
    }

    /** A complete file failed its checksum. The faulty piece is unknown, so the transfer cannot resume. */
    static final class CorruptFileException extends Exception {
        CorruptFileException(String message) {
            super(message);
        }
    }
}
