package io.canvass.kv.store;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.CRC32C;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

/**
 * A temporary file for keys and values. A read returns the bytes that were written, or throws an {@link IOException}.
 * The checksums stay in memory, so they also find a write that the disk lost or misplaced. Writes are appended without
 * a buffer. Not thread-safe.
 */
public final class ScratchFile extends OutputStream {
    static final int BLOCK_BYTES = 64 << 10;
    /**
     * The file is synced after this many bytes. Otherwise the kernel would write it all at once, and delay the log's
     * syncs on the same disk.
     */
    static final int SYNC_BYTES = 64 * BLOCK_BYTES;

    private final Path path;
    private final FileChannel file;
    private final long syncBytes;
    private final CRC32C lastChecksum = new CRC32C();
    private int[] checksums = new int[1];
    private long size;
    /** The verified content of the block that was read last. */
    private final ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
    private int blockNumber = -1;

    private ScratchFile(Path path, OpenOption option, long syncBytes) throws IOException {
        this.path = path;
        this.syncBytes = syncBytes;
        file = FileChannel.open(path, option, READ, WRITE);
    }

    /** Creates a file on a node's disk, which is synced in steps. The caller deletes it afterwards. */
    static ScratchFile at(Path path) throws IOException {
        return new ScratchFile(path, CREATE_NEW, SYNC_BYTES);
    }

    /** Only its owner can read the file. It is never synced. It is deleted when it is closed, and on Unix at once. */
    public static ScratchFile in(Path directory, String prefix) throws IOException {
        return new ScratchFile(Files.createTempFile(directory, prefix, ""), DELETE_ON_CLOSE, Long.MAX_VALUE);
    }

    /** The number of bytes that were written. */
    public long size() {
        return size;
    }

    @Override
    public void write(int oneByte) throws IOException {
        write(new byte[] {(byte) oneByte});
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        blockNumber = -1;
        for (ByteBuffer rest = ByteBuffer.wrap(bytes, offset, length); rest.hasRemaining(); ) {
            int number = Math.toIntExact(size / BLOCK_BYTES);
            int used = (int) (size % BLOCK_BYTES);
            int written = file.write(rest.slice(rest.position(), Math.min(rest.remaining(), BLOCK_BYTES - used)));
            if (used == 0) {
                lastChecksum.reset();
            }
            if (number == checksums.length) {
                checksums = Arrays.copyOf(checksums, 2 * number);
            }
            lastChecksum.update(bytes, rest.position(), written);
            checksums[number] = (int) lastChecksum.getValue();
            rest.position(rest.position() + written);
            size += written;
            if (size % syncBytes == 0) {
                file.force(false);
            }
        }
    }

    /** Fills the buffer from a position onwards, as far as the file reaches. Returns the number of bytes. */
    int read(ByteBuffer target, long position) throws IOException {
        int length = Math.clamp(size - position, 0, target.remaining());
        for (long at = position, end = position + length; at < end; ) {
            load((int) (at / BLOCK_BYTES));
            int skipped = (int) (at % BLOCK_BYTES);
            int taken = (int) Math.min(end - at, BLOCK_BYTES - skipped);
            target.put(block.array(), skipped, taken);
            at += taken;
        }
        return length;
    }

    private void load(int number) throws IOException {
        if (number == blockNumber) {
            return;
        }
        blockNumber = -1;
        long start = (long) number * BLOCK_BYTES;
        block.clear().limit((int) Math.min(BLOCK_BYTES, size - start));
        while (block.hasRemaining()) {
            if (file.read(block, start + block.position()) < 0) {
                throw damaged();
            }
        }
        CRC32C checksum = new CRC32C();
        checksum.update(block.flip());
        if ((int) checksum.getValue() != checksums[number]) {
            throw damaged();
        }
        blockNumber = number;
    }

    private IOException damaged() {
        return new IOException("The temporary file " + path + " was damaged after it was written. Check its disk");
    }

    /** Reads the file from its start. Closing the stream leaves the file open. */
    public InputStream content() {
        return new InputStream() {
            private long position;

            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one) < 0 ? -1 : one[0] & 0xff;
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                int read = ScratchFile.this.read(ByteBuffer.wrap(bytes, offset, length), position);
                position += read;
                return read == 0 && length > 0 ? -1 : read;
            }
        };
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
