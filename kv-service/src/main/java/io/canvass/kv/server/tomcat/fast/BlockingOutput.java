package io.canvass.kv.server.tomcat.fast;

import java.io.IOException;
import java.io.OutputStream;

import org.apache.tomcat.util.net.SocketWrapperBase;

/**
 * Writes to a connection, and blocks until Tomcat's write timeout at most. After a failure, nothing more is written, so that the
 * client cannot mistake a response with a gap for a complete one. Not thread-safe.
 */
final class BlockingOutput extends OutputStream {
    private final SocketWrapperBase<?> socket;
    private boolean unfinished;

    BlockingOutput(SocketWrapperBase<?> socket) {
        this.socket = socket;
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        begin();
        socket.write(true, bytes, offset, length);
        unfinished = false;
    }

    @Override
    public void flush() throws IOException {
        begin();
        socket.flush(true);
        unfinished = false;
    }

    private void begin() throws IOException {
        if (unfinished || socket.isClosed()) {
            throw new IOException("The connection has failed");
        }
        unfinished = true;
    }
}
