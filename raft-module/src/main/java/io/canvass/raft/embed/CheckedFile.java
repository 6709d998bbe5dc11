package io.canvass.raft.embed;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.zip.CRC32C;

import io.canvass.raft.storage.Directories;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

/**
 * A file that is replaced atomically and durably. It consists of a format byte (currently 1), the content, and a CRC32C
 * of both.
 */
record CheckedFile(Path path) {
    private static final byte FORMAT = 1;

    boolean exists() {
        return Files.exists(path);
    }

    void write(byte[] content) {
        ByteBuffer bytes = ByteBuffer.allocate(1 + content.length + Integer.BYTES).put(FORMAT).put(content);
        bytes.putInt(checksum(bytes.array(), bytes.position())).flip();
        Path unfinished = path.resolveSibling(path.getFileName() + ".writing");
        try {
            try (FileChannel out = FileChannel.open(unfinished, CREATE, TRUNCATE_EXISTING, WRITE)) {
                while (bytes.hasRemaining()) {
                    out.write(bytes);
                }
                out.force(true);
            }
            Files.move(unfinished, path, StandardCopyOption.ATOMIC_MOVE);
            Directories.syncParentOf(path);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot write " + path, e);
        }
    }

    byte[] read() {
        byte[] bytes;
        try {
            bytes = Files.readAllBytes(path);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read " + path, e);
        }
        int end = bytes.length - Integer.BYTES;
        if (end < 1 || ByteBuffer.wrap(bytes).getInt(end) != checksum(bytes, end)) {
            throw new IllegalStateException(path + " is damaged. Start this replica on an empty directory and replace the member.");
        }
        if (bytes[0] != FORMAT) {
            throw new IllegalStateException(path + " uses the unsupported format " + bytes[0]
                    + ". Start the newer release that wrote it.");
        }
        return Arrays.copyOfRange(bytes, 1, end);
    }

    void delete() {
        try {
            if (Files.deleteIfExists(path)) {
                Directories.syncParentOf(path);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot delete " + path, e);
        }
    }

    private static int checksum(byte[] bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }
}
