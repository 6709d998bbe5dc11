package io.canvass.kv.server.tomcat.connection;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.ByteBuffer;

import jakarta.servlet.ServletOutputStream;
import org.apache.catalina.connector.CoyoteOutputStream;
import org.apache.catalina.connector.OutputBuffer;
import org.apache.catalina.connector.Response;
import org.apache.coyote.http11.Constants;
import org.jspecify.annotations.Nullable;

/**
 * A response whose buffer grows with its content, up to Tomcat's usual size. While the request is parked, each flush drops the
 * buffers again. Only the writing thread changes them, so handlers need no lock that they would not need with Tomcat's own.
 */
final class LeanResponse extends Response {
    private static final int LEAST_BYTES = 64;
    private static final int MOST_BYTES = OutputBuffer.DEFAULT_BUFFER_SIZE;

    private final LeanProcessor processor;

    LeanResponse(org.apache.coyote.Response response, LeanProcessor processor) {
        super(response, LEAST_BYTES);
        this.processor = processor;
    }

    /** Keeps the processor's decision to close the connection. */
    @Override
    public void reset() {
        String connection = getHeader(Constants.CONNECTION);
        super.reset();
        if (connection != null) {
            setHeader(Constants.CONNECTION, connection);
        }
    }

    boolean hasWriter() {
        return usingWriter;
    }

    void shrink() {
        ByteBuffer bytes = bytes();
        if (!bytes.hasRemaining() && bytes.capacity() > LEAST_BYTES) {
            resize(bytes, LEAST_BYTES);
        }
    }

    /** Prepares for output of this size, which may also commit the response. */
    private void makeRoom(int added) {
        if (!getCoyoteResponse().isCommitted()) {
            processor.allocateResponseHeaders();
        }
        ByteBuffer bytes = bytes();
        if (bytes.capacity() < MOST_BYTES && added > bytes.capacity() - bytes.limit()) {
            resize(bytes, (int) Math.min(MOST_BYTES, 4L * bytes.limit() + added));
        }
    }

    private ByteBuffer bytes() {
        return (ByteBuffer) TomcatFields.RESPONSE_BYTES.get(outputBuffer);
    }

    private void resize(ByteBuffer bytes, int capacity) {
        TomcatFields.RESPONSE_BYTES.set(outputBuffer, ByteBuffer.allocate(capacity).put(bytes).flip());
    }

    private void flushed() {
        if (processor.isParked()) {
            shrink();
            processor.flushed();
        }
    }

    @Override
    public ServletOutputStream getOutputStream() throws IOException {
        if (outputStream == null) {
            outputStream = new Stream();
        }
        return super.getOutputStream();
    }

    @Override
    public PrintWriter getWriter() throws IOException {
        makeRoom(MOST_BYTES);
        return super.getWriter();
    }

    @Override
    public @Nullable PrintWriter getReporter() throws IOException {
        makeRoom(MOST_BYTES);
        return super.getReporter();
    }

    @Override
    public void flushBuffer() throws IOException {
        makeRoom(0);
        super.flushBuffer();
        flushed();
    }

    @Override
    public void finishResponse() throws IOException {
        makeRoom(0);
        super.finishResponse();
    }

    private final class Stream extends CoyoteOutputStream {
        Stream() {
            super(outputBuffer);
        }

        /** Tomcat detaches the stream when the request ends. A late call must not touch the next request's buffers. */
        private void before(int added) throws IOException {
            if (ob == null) {
                throw new IOException("The response has ended");
            }
            makeRoom(added);
        }

        @Override
        public void write(int value) throws IOException {
            before(1);
            super.write(value);
            processor.wrote(1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            before(length);
            super.write(bytes, offset, length);
            processor.wrote(length);
        }

        @Override
        public void write(ByteBuffer bytes) throws IOException {
            int length = bytes.remaining();
            before(length);
            super.write(bytes);
            processor.wrote(length);
        }

        @Override
        public void flush() throws IOException {
            before(0);
            super.flush();
            flushed();
        }

        @Override
        public void close() throws IOException {
            before(0);
            super.close();
        }
    }
}
