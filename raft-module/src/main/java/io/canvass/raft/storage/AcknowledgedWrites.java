package io.canvass.raft.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A small file that holds the sequence number of the last synced write. It distinguishes a final record that was
 * acknowledged and then lost from a record that was never acknowledged. The two cases look the same in the write-ahead
 * log.
 *
 * <p>The file is written after each sync but is synced only by {@link #close}, which keeps it cheap. It is exact after
 * a process crash and may be about 30 seconds old after a power failure. It is never ahead of the log. A missing or
 * corrupt file is ignored and replaced by the next write.
 */
final class AcknowledgedWrites implements AutoCloseable {
    static final String FILE = "ACKNOWLEDGED";
    /** Lower than any sequence number. */
    static final long UNKNOWN = 0;

    private static final int CHECKED_BYTES = Long.BYTES;
    private static final int BYTES = CHECKED_BYTES + Integer.BYTES;
    private static final Logger LOG = LoggerFactory.getLogger(AcknowledgedWrites.class);

    private final Path path;
    private final ByteBuffer record = ByteBuffer.allocateDirect(BYTES);
    private @Nullable FileChannel file;

    /** @param file null if the file could not be opened */
    AcknowledgedWrites(Path path, @Nullable FileChannel file) {
        this.path = path;
        this.file = file;
    }

    static AcknowledgedWrites in(Path database) {
        Path path = database.resolve(FILE);
        try {
            return new AcknowledgedWrites(path, FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE));
        } catch (IOException e) {
            AcknowledgedWrites disabled = new AcknowledgedWrites(path, null);
            disabled.giveUp(e);
            return disabled;
        }
    }

    /** A sequence number up to which all writes were synced, or {@link #UNKNOWN}. */
    static long last(Path database) throws IOException {
        Path path = database.resolve(FILE);
        if (Files.notExists(path)) {
            return UNKNOWN;
        }
        ByteBuffer stored = ByteBuffer.wrap(Files.readAllBytes(path));
        boolean valid = stored.capacity() == BYTES && stored.getInt(CHECKED_BYTES) == checksum(stored);
        return valid ? stored.getLong(0) : UNKNOWN;
    }

    /** Records that everything up to this sequence number is synced. */
    void note(long sequence) {
        if (file == null) {
            return;
        }
        record.clear().putLong(0, sequence);
        record.putInt(CHECKED_BYTES, checksum(record));
        try {
            file.write(record, 0);
        } catch (IOException e) {
            giveUp(e);
        }
    }

    /** A stale number is still a valid lower bound, so an error on this file never fails a write. */
    private void giveUp(IOException e) {
        LOG.warn("Could not write {}: {}. Log writes continue. Check the disk: until the next start, damage to the end"
                + " of the log may be mistaken for an unfinished write.", path, e.toString());
        FileChannel failed = file;
        file = null;
        if (failed != null) {
            try {
                failed.close();
            } catch (IOException closing) {
                LOG.debug("Could not close {}", path, closing);
            }
        }
    }

    private static int checksum(ByteBuffer record) {
        CRC32C crc = new CRC32C();
        crc.update(record.slice(0, CHECKED_BYTES));
        return (int) crc.getValue();
    }

    @Override
    public void close() {
        if (file == null) {
            return;
        }
        try (FileChannel open = file) {
            open.force(false);
        } catch (IOException e) {
            giveUp(e);
        }
    }
}
