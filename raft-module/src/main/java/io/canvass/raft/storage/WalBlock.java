package io.canvass.raft.storage;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

/**
 * A block of a RocksDB write-ahead log file, or of a manifest, which has the same format. A block holds fragments of
 * records; a fragment never crosses the end of a block. Each fragment has a header: masked CRC32C (4), length (2), type
 * (1), little-endian. The checksum covers type and content, but not the length. See <a
 * href="https://github.com/facebook/rocksdb/wiki/Write-Ahead-Log-File-Format">Write Ahead Log File Format</a>.
 */
final class WalBlock {
    static final int MAX_BYTES = 32 << 10;
    static final int HEADER_BYTES = 7;

    /** The smallest unit that a disk writes atomically. */
    private static final int SECTOR_BYTES = 512;

    private static final int NOWHERE = -1;
    private static final int LENGTH_AT = 4;
    private static final int LENGTH_BITS = 16;
    private static final int TYPE_AT = 6;
    private static final int CRC32C_POLYNOMIAL = 0x82F63B78;
    private static final int MASK_DELTA = 0xA282EAD8;
    private static final int MASK_ROTATION = 15;

    /**
     * A fragment's position in its record. The types for recycled files are omitted, because the Raft store does not
     * recycle.
     */
    enum Part {
        WHOLE,
        FIRST,
        MIDDLE,
        LAST;

        boolean begins() {
            return this == WHOLE || this == FIRST;
        }

        boolean ends() {
            return this == WHOLE || this == LAST;
        }
    }

    private final byte[] array;
    private final ByteBuffer bytes;

    /** @param bytes at most {@value #MAX_BYTES}; fewer in the last block of a file */
    WalBlock(byte[] bytes) {
        this.array = bytes;
        this.bytes = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** @param at where the block begins */
    static WalBlock read(RandomAccessFile file, long at) throws IOException {
        byte[] bytes = new byte[(int) Math.min(MAX_BYTES, file.length() - at)];
        file.seek(at);
        file.readFully(bytes);
        return new WalBlock(bytes);
    }

    int size() {
        return array.length;
    }

    boolean hasHeader(int at) {
        return at + HEADER_BYTES <= size();
    }

    /** Whether a valid fragment begins here. */
    boolean isValid(int at) {
        return hasHeader(at) && hasKnownType(at) && fits(at, length(at)) && mask(checksum(at, length(at))) == bytes.getInt(at);
    }

    /** Returns whether the valid fragment at this offset is a whole record, or the first, middle or last part of one. */
    Part part(int at) {
        return Part.values()[bytes.get(at + TYPE_AT) - 1];
    }

    int end(int at) {
        return at + HEADER_BYTES + length(at);
    }

    /** The fragment's content, or as much of it as the block holds. Little-endian. */
    ByteBuffer content(int at) {
        int begin = Math.min(at + HEADER_BYTES, size());
        return bytes.slice(begin, Math.min(length(at), size() - begin)).order(ByteOrder.LITTLE_ENDIAN);
    }

    /**
     * Whether flipping one bit would make this fragment valid, which indicates corruption. A bit in a blank sector does not
     * count: the sector may never have been written. An incomplete write passes by chance about once in 16,000 times at worst.
     */
    boolean hasFlippedBit(int at) {
        int flipped = hasHeader(at) ? byteWithFlippedBit(at) : NOWHERE;
        return flipped != NOWHERE && !isBlank(flipped / SECTOR_BYTES, at);
    }

    /** Whether a part of this fragment may never have reached the disk. */
    boolean hasBlankSector(int at) {
        int last = Math.min(end(at), size()) - 1;
        return IntStream.rangeClosed(at / SECTOR_BYTES, last / SECTOR_BYTES).anyMatch(sector -> isBlank(sector, at));
    }

    /** Ignores the bytes before the fragment, which an earlier write may have left in its first sector. */
    private boolean isBlank(int sector, int fragment) {
        return IntStream.range(Math.max(fragment, sector * SECTOR_BYTES), Math.min(size(), (sector + 1) * SECTOR_BYTES))
                .allMatch(at -> array[at] == 0);
    }

    private int byteWithFlippedBit(int at) {
        int stored = bytes.getInt(at);
        for (int bit = 0; bit < LENGTH_BITS; bit++) {
            int length = length(at) ^ (1 << bit);
            if (hasKnownType(at) && fits(at, length) && mask(checksum(at, length)) == stored) {
                return at + LENGTH_AT + bit / Byte.SIZE;
            }
        }
        if (!fits(at, length(at))) {
            return NOWHERE;
        }
        int checksum = checksum(at, length(at));
        if (Integer.bitCount(mask(checksum) ^ stored) == 1) {
            return at + Integer.numberOfTrailingZeros(mask(checksum) ^ stored) / Byte.SIZE;
        }
        // The effect of a flipped bit on a CRC depends only on how many bits follow it.
        int change = checksum ^ unmask(stored);
        int ofThisBit = 1;
        for (int following = 0; following < (length(at) + 1) * Byte.SIZE; following++) {
            ofThisBit = (ofThisBit >>> 1) ^ (CRC32C_POLYNOMIAL & -(ofThisBit & 1));
            if (ofThisBit == change) {
                return end(at) - 1 - following / Byte.SIZE;
            }
        }
        return NOWHERE;
    }

    private int length(int at) {
        return Short.toUnsignedInt(bytes.getShort(at + LENGTH_AT));
    }

    boolean hasKnownType(int at) {
        int type = bytes.get(at + TYPE_AT);
        return type >= 1 && type <= Part.values().length;
    }

    private boolean fits(int at, int length) {
        return at + HEADER_BYTES + length <= size();
    }

    private int checksum(int at, int length) {
        CRC32C crc = new CRC32C();
        crc.update(array, at + TYPE_AT, 1 + length);
        return (int) crc.getValue();
    }

    private static int mask(int crc) {
        return Integer.rotateRight(crc, MASK_ROTATION) + MASK_DELTA;
    }

    private static int unmask(int masked) {
        return Integer.rotateLeft(masked - MASK_DELTA, MASK_ROTATION);
    }
}
