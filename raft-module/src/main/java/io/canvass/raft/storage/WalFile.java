package io.canvass.raft.storage;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;

import org.jspecify.annotations.Nullable;

/**
 * One file of RocksDB's write-ahead log, read up to the first record that cannot be read. Each record is one write batch. It begins
 * with the sequence number of its first change (8) and the number of changes (4), and the next batch continues these numbers.
 *
 * @param first the first sequence number in the file; {@link #NONE} if no record can be read
 * @param next the sequence number that follows the last readable record; {@link #NONE} if there is none
 * @param end where the readable records end
 * @param unreadable where the first unreadable fragment begins; {@link #NONE} if the whole file can be read
 */
record WalFile(Path path, long first, long next, long end, long unreadable) {
    static final long NONE = -1;

    private static final int BATCH_HEADER_BYTES = Long.BYTES + Integer.BYTES;

    static WalFile read(Path path) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "r")) {
            return new Reading(path).read(file);
        }
    }

    boolean isReadable() {
        return unreadable == NONE;
    }

    /** The parser state. */
    private static final class Reading {
        private final Path path;
        private long first = NONE;
        private long next = NONE;
        private long end;
        /** The header of the batch being read; null between batches. */
        private @Nullable ByteBuffer header;

        Reading(Path path) {
            this.path = path;
        }

        WalFile read(RandomAccessFile file) throws IOException {
            for (long begin = 0; begin < file.length(); begin += WalBlock.MAX_BYTES) {
                WalBlock block = WalBlock.read(file, begin);
                int at = 0;
                while (block.hasHeader(at)) {
                    if (!block.isValid(at) || !take(block, at, begin)) {
                        return result(begin + at);
                    }
                    at = block.end(at);
                }
                // A full block may end in up to six bytes of padding. In a partial block, such leftover bytes are a
                // truncated header.
                if (at < block.size() && block.size() < WalBlock.MAX_BYTES) {
                    return result(begin + at);
                }
            }
            return result(header == null ? NONE : file.length());
        }

        /** Returns whether the fragment is a valid continuation of the records read so far. */
        private boolean take(WalBlock block, int at, long begin) {
            WalBlock.Part part = block.part(at);
            ByteBuffer batch = part.begins() ? ByteBuffer.allocate(BATCH_HEADER_BYTES).order(ByteOrder.LITTLE_ENDIAN) : header;
            // An empty first fragment at the end of a block may be followed by the record itself.
            boolean interrupts = part.begins() && header != null && header.position() > 0;
            if (batch == null || interrupts) {
                return false;
            }
            ByteBuffer content = block.content(at);
            batch.put(content.limit(Math.min(content.limit(), batch.remaining())));
            header = batch;
            return !part.ends() || endBatch(batch, begin + block.end(at));
        }

        private boolean endBatch(ByteBuffer batch, long endsAt) {
            long sequence = batch.getLong(0);
            // After a crash, an incomplete write may contain stale data from reused disk blocks.
            if (batch.hasRemaining() || sequence < next) {
                return false;
            }
            first = first == NONE ? sequence : first;
            next = sequence + batch.getInt(Long.BYTES);
            end = endsAt;
            header = null;
            return true;
        }

        private WalFile result(long unreadable) {
            return new WalFile(path, first, next, end, unreadable);
        }
    }

    /** Whether the unreadable record was written completely, and then one of its bits changed. */
    boolean hasFlippedBit() throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "r")) {
            return WalBlock.read(file, unreadableBlock()).hasFlippedBit((int) (unreadable - unreadableBlock()));
        }
    }

    /**
     * Whether a later write follows the unreadable record. Each write starts after the previous one is synced, so no record
     * can follow an incomplete one.
     *
     * @param acknowledged the sequence number of a synced write; 0 if unknown
     */
    boolean isFollowed(long acknowledged) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "r")) {
            return isFollowed(file, unreadableBlock(), acknowledged);
        }
    }

    private long unreadableBlock() {
        return unreadable - unreadable % WalBlock.MAX_BYTES;
    }

    private boolean isFollowed(RandomAccessFile file, long firstBlock, long acknowledged) throws IOException {
        for (long begin = firstBlock; begin < file.length(); begin += WalBlock.MAX_BYTES) {
            WalBlock block = WalBlock.read(file, begin);
            for (int at = (int) Math.max(0, unreadable + 1 - begin); block.hasHeader(at); at++) {
                ByteBuffer content = block.content(at);
                if (content.limit() >= BATCH_HEADER_BYTES
                        && isLater(content.getLong(0), begin + at, acknowledged)
                        && block.isValid(at)
                        && block.part(at).begins()) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * Whether a later write at this offset could have this sequence number. If not, the bytes come from a stale disk
     * block. Each change takes more than one byte, which limits how far the sequence number can have advanced.
     */
    private boolean isLater(long sequence, long at, long acknowledged) {
        return next == NONE ? sequence > acknowledged : sequence > next && sequence <= next + at - end;
    }

    /** Durably truncates the file after the last readable record. */
    void cut() throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            file.setLength(end);
            file.getFD().sync();
        }
    }
}
