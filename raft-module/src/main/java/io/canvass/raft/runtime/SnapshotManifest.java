package io.canvass.raft.runtime;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The files of a snapshot, in transfer order. The constructor guarantees that no path escapes the snapshot directory.
 * Empty directories are not included.
 */
record SnapshotManifest(List<FileEntry> files) {
    static final int MAX_FILES = SnapshotPaths.MAX_FILES;
    static final int MAX_PATH_BYTES = SnapshotPaths.MAX_PATH_BYTES;

    /**
     * @param path relative to the snapshot directory, with {@code /} as the separator
     * @param size in bytes
     * @param checksum CRC32C of the whole file
     */
    record FileEntry(String path, long size, int checksum) {
        FileEntry {
            if (size < 0) {
                throw new IllegalArgumentException("Snapshot file " + path + " has an invalid size of " + size + " bytes");
            }
            if (size == 0 && checksum != 0) {
                throw new IllegalArgumentException("Snapshot file " + path + " is empty but has a checksum");
            }
        }
    }

    /** @throws IllegalArgumentException if there are too many files, or a path is invalid or duplicated */
    SnapshotManifest {
        files = List.copyOf(files);
        SnapshotPaths.require(files.stream().map(FileEntry::path).toList());
        long total = 0;
        for (FileEntry file : files) {
            if (file.size() > Long.MAX_VALUE - total) {
                throw new IllegalArgumentException("The total size of the snapshot overflows");
            }
            total += file.size();
        }
    }

    long totalBytes() {
        return files.stream().mapToLong(FileEntry::size).sum();
    }

    int encodedBytes() {
        int size = Integer.BYTES;
        for (FileEntry file : files) {
            size += Short.BYTES + utf8(file.path()).length + Long.BYTES + Integer.BYTES;
        }
        return size;
    }

    void encode(ByteBuffer out) {
        out.putInt(files.size());
        for (FileEntry file : files) {
            byte[] path = utf8(file.path());
            out.putShort((short) path.length).put(path).putLong(file.size()).putInt(file.checksum());
        }
    }

    static SnapshotManifest decode(ByteBuffer in) throws BrokenSnapshotException {
        try {
            int count = in.getInt();
            if (count < 0 || count > MAX_FILES) {
                throw new BrokenSnapshotException(
                        "The snapshot has " + Integer.toUnsignedString(count) + " files; at most " + MAX_FILES + " are"
                                + " allowed");
            }
            List<FileEntry> files = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                byte[] path = new byte[Short.toUnsignedInt(in.getShort())];
                in.get(path);
                files.add(new FileEntry(new String(path, StandardCharsets.UTF_8), in.getLong(), in.getInt()));
            }
            if (in.hasRemaining()) {
                throw new BrokenSnapshotException(in.remaining() + " unexpected bytes at the end of the snapshot manifest");
            }
            return new SnapshotManifest(files);
        } catch (BufferUnderflowException e) {
            throw new BrokenSnapshotException("The snapshot manifest is truncated", e);
        } catch (IllegalArgumentException e) {
            throw new BrokenSnapshotException(String.valueOf(e.getMessage()), e);
        }
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
