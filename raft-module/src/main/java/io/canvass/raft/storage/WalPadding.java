package io.canvass.raft.storage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.NoSuchElementException;
import java.util.Set;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps zeros ahead of RocksDB in its write-ahead log. A write then changes neither the file's size nor its list of blocks, so its
 * sync needs no write of metadata. See "Padding" in {@code docs/design/storage.md}. Not thread-safe.
 *
 * <p>RocksDB writes at its own offset, and this class only appends, so it cannot overwrite a record.
 */
final class WalPadding {
    static final int BYTES = 256 << 10;
    /** For larger writes, the zeros would cost more than they save. */
    static final int MAX_MEAN_WRITE_BYTES = 32 << 10;

    /** Local file systems that overwrite blocks in place. tmpfs gains nothing, but crash tests there must meet the same files. */
    private static final Set<String> FILE_SYSTEMS = Set.of("ext4", "xfs", "tmpfs");

    private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(BYTES);
    private static final Logger LOG = LoggerFactory.getLogger(WalPadding.class);

    private final Path database;
    private final boolean used;
    // Since the last padding was due. The bytes omit some of RocksDB's headers, so the zeros are used up before more are added.
    private long bytes;
    private long writes;

    WalPadding(Path database) {
        this.database = database;
        this.used = isUsedIn(database);
    }

    private static boolean isUsedIn(Path directory) {
        try {
            return FILE_SYSTEMS.contains(Files.getFileStore(directory).type());
        } catch (IOException _) {
            return false;
        }
    }

    /** Call this between writes. The next write's sync covers the zeros. */
    void wrote(long batchBytes) {
        bytes += batchBytes + WalBlock.HEADER_BYTES;
        writes++;
        if (bytes >= BYTES) {
            if (used && bytes / writes <= MAX_MEAN_WRITE_BYTES) {
                pad();
            }
            bytes = 0;
            writes = 0;
        }
    }

    private void pad() {
        try (FileChannel newest = FileChannel.open(WriteAheadLog.paths(database).getLast(), StandardOpenOption.APPEND)) {
            newest.write(ZEROS.duplicate());
        } catch (IOException | UncheckedIOException | NoSuchElementException e) {
            // Only speed is lost. If the disk is full or faulty, RocksDB's own write fails.
            LOG.debug("Could not pad the write-ahead log in {}", database, e);
        }
    }
}
