package io.canvass.kv.store;

import java.nio.ByteBuffer;

/**
 * Estimates what LZ4 makes of a block. RocksDB reports sizes only for whole files, in which live values and history
 * are mixed. The JDK's Deflater would promise too much, because it also shrinks text without repetitions.
 */
final class Compressibility {
    /** LZ4 finds no repetition that is further away. */
    static final int MAX_BYTES = 64 << 10;

    private static final int HASH_BITS = 12;
    private static final int MATCH_COST_BYTES = 3;
    private static final int LENGTH_PER_BYTE = 255;

    private Compressibility() {}

    /** The compressed size of the bytes before the buffer's position, as a share of them: above 0, and at most 1. */
    static double of(ByteBuffer block) {
        int end = block.position();
        int[] lastSeen = new int[1 << HASH_BITS];
        int savedBytes = 0;
        for (int at = 1; at + Integer.BYTES <= end; ) {
            int slot = (block.getInt(at) * 0x9e3779b1) >>> (Integer.SIZE - HASH_BITS);
            int earlier = lastSeen[slot];
            lastSeen[slot] = at;
            int length = 0;
            while (at + length < end && block.get(earlier + length) == block.get(at + length)) {
                length++;
            }
            boolean repeats = length > MATCH_COST_BYTES;
            savedBytes += repeats ? length - MATCH_COST_BYTES - length / LENGTH_PER_BYTE : 0;
            at += repeats ? length : 1;
        }
        return 1 - (double) savedBytes / Math.max(1, end);
    }
}
