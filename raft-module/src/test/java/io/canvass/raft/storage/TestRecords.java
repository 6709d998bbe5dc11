package io.canvass.raft.storage;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** Creates records with valid checksums that this version would never write. */
final class TestRecords {
    private TestRecords() {}

    /** Recomputes the checksum of a modified entry. */
    static void reseal(long index, byte[] value) {
        int crcAt = value.length - Integer.BYTES;
        CRC32C crc = new CRC32C();
        crc.update(EntryCodec.key(index));
        crc.update(value, 0, crcAt);
        ByteBuffer.wrap(value).putInt(crcAt, (int) crc.getValue());
    }
}
