package io.canvass.kv.server.tomcat.connection;

import java.nio.ByteBuffer;

import org.apache.tomcat.util.net.SocketBufferHandler;
import org.jspecify.annotations.Nullable;

/**
 * A socket's read and write buffers, allocated at their first use. Only the thread that may use a buffer may drop it, because
 * Tomcat takes several calls for one read or write.
 */
final class LazyBuffers extends SocketBufferHandler {
    /** Enough to notice that a waiting client has disconnected. TLS expands the buffer if a record arrives. */
    static final int PARKED_READ_BYTES = 64;
    /** Enough for the headers of most requests. */
    static final int NARROW_READ_BYTES = 1024;

    private volatile int readBytes;
    private volatile int writeBytes;
    private volatile boolean parked;
    private volatile @Nullable SocketBufferHandler reading;
    private volatile @Nullable SocketBufferHandler writing;

    LazyBuffers(int readBytes, int writeBytes) {
        super(0, 0, false);
        this.readBytes = readBytes;
        this.writeBytes = writeBytes;
    }

    /** Drops the read buffer if it is empty, and returns the bytes that it still holds. */
    int dropRead() {
        if (isReadBufferEmpty()) {
            reading = null;
            return 0;
        }
        return getReadBuffer().capacity();
    }

    /** Drops the write buffer if it is empty. */
    void dropWrite() {
        if (isWriteBufferEmpty()) {
            writing = null;
        }
    }

    /** Makes new read buffers small, until {@link #unpark}. */
    void park() {
        parked = true;
    }

    void unpark() {
        if (parked) {
            parked = false;
            resizeRead();
        }
    }

    /** Gives a connection without a read buffer a small one, until {@link #widen}. */
    void narrow() {
        if (reading == null) {
            reading = new SocketBufferHandler(NARROW_READ_BYTES, 0, false);
        }
    }

    /** Leaves the bytes ready to be taken. Returns true if the small buffer was full, so that a read may have been cut short. */
    boolean widen() {
        SocketBufferHandler now = reading;
        if (now == null || now.getReadBuffer().capacity() != NARROW_READ_BYTES) {
            return false;
        }
        resizeRead();
        configureReadBufferForRead();
        return getReadBuffer().remaining() == NARROW_READ_BYTES;
    }

    private void resizeRead() {
        SocketBufferHandler old = reading;
        if (old != null && old.getReadBuffer().capacity() < readBytes) {
            SocketBufferHandler larger = new SocketBufferHandler(readBytes, 0, false);
            old.configureReadBufferForRead();
            larger.getReadBuffer().put(old.getReadBuffer());
            reading = larger;
        }
    }

    private SocketBufferHandler reading() {
        SocketBufferHandler now = reading;
        if (now == null) {
            now = new SocketBufferHandler(parked ? PARKED_READ_BYTES : readBytes, 0, false);
            reading = now;
        }
        return now;
    }

    private SocketBufferHandler writing() {
        SocketBufferHandler now = writing;
        if (now == null) {
            now = new SocketBufferHandler(0, writeBytes, false);
            writing = now;
        }
        return now;
    }

    @Override
    public void configureReadBufferForWrite() {
        reading().configureReadBufferForWrite();
    }

    @Override
    public void configureReadBufferForRead() {
        reading().configureReadBufferForRead();
    }

    @Override
    public ByteBuffer getReadBuffer() {
        return reading().getReadBuffer();
    }

    @Override
    public boolean isReadBufferEmpty() {
        SocketBufferHandler now = reading;
        return now == null || now.isReadBufferEmpty();
    }

    @Override
    public void unReadReadBuffer(ByteBuffer returned) {
        reading().unReadReadBuffer(returned);
    }

    @Override
    public void configureWriteBufferForWrite() {
        writing().configureWriteBufferForWrite();
    }

    @Override
    public void configureWriteBufferForRead() {
        writing().configureWriteBufferForRead();
    }

    @Override
    public boolean isWriteBufferWritable() {
        SocketBufferHandler now = writing;
        return now == null || now.isWriteBufferWritable();
    }

    @Override
    public ByteBuffer getWriteBuffer() {
        return writing().getWriteBuffer();
    }

    @Override
    public boolean isWriteBufferEmpty() {
        SocketBufferHandler now = writing;
        return now == null || now.isWriteBufferEmpty();
    }

    @Override
    public void reset() {
        reading = null;
        writing = null;
    }

    /** TLS calls this to make room for a record that it reads. A write buffer that is in use keeps its size. */
    @Override
    public void expand(int bytes) {
        readBytes = Math.max(readBytes, bytes);
        writeBytes = Math.max(writeBytes, bytes);
        resizeRead();
        configureReadBufferForWrite();
    }
}
