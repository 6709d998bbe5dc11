package io.canvass.kv.server.tomcat.connection;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.List;

import org.apache.tomcat.util.net.NioChannel;
import org.apache.tomcat.util.net.NioEndpoint;
import org.apache.tomcat.util.net.NioEndpoint.NioSocketWrapper;
import org.apache.tomcat.util.net.SecureNioChannel;
import org.apache.tomcat.util.net.openssl.ciphers.Cipher;
import org.apache.tomcat.util.net.openssl.ciphers.Group;
import org.apache.tomcat.util.net.openssl.ciphers.SignatureScheme;
import org.jspecify.annotations.Nullable;

/** One of Tomcat's channels that reports to its {@link Connection}, and that has buffers only while it needs them. */
sealed interface LeanChannel {
    Connection connection();

    /** Drops the unused room for encrypted bytes, and returns the size of the rest. Any thread may call it. */
    int dropEncrypted();

    final class Plain extends NioChannel implements LeanChannel {
        private final Connection connection;

        Plain(Connection connection) {
            super(connection.buffers());
            this.connection = connection;
        }

        @Override
        public Connection connection() {
            return connection;
        }

        @Override
        public int dropEncrypted() {
            return 0;
        }

        @Override
        public void reset(@Nullable SocketChannel channel, @Nullable NioSocketWrapper wrapper) throws IOException {
            super.reset(channel, wrapper);
            connection.attach(channel, wrapper);
        }

        @Override
        public void close() {
            SocketCloser.close(connection.channel());
        }
    }

    /** No method blocks, so one lock can guard the buffers against being dropped while they are in use. */
    final class Secure extends SecureNioChannel implements LeanChannel {
        private final Connection connection;
        private int packetBytes;
        private volatile boolean greeted;

        Secure(Connection connection, NioEndpoint endpoint) {
            super(connection.buffers(), endpoint);
            this.connection = connection;
            packetBytes = netInBuffer.capacity();
            netInBuffer = ByteBuffer.allocate(0);
            netOutBuffer = ByteBuffer.allocate(0);
        }

        @Override
        public Connection connection() {
            return connection;
        }

        @Override
        public synchronized int dropEncrypted() {
            packetBytes = Math.max(packetBytes, netOutBuffer.capacity());
            if (netInBuffer.hasRemaining() && netInBuffer.position() < packetBytes) {
                netInBuffer = ByteBuffer.allocate(netInBuffer.position()).put(netInBuffer.flip());
            }
            if (netOutBuffer.capacity() > 0 && !netOutBuffer.hasRemaining()) {
                netOutBuffer = ByteBuffer.allocate(0);
            }
            return netInBuffer.capacity() + netOutBuffer.capacity();
        }

        private void allocateOutput() {
            if (netOutBuffer.capacity() == 0) {
                netOutBuffer = ByteBuffer.allocate(packetBytes).limit(0);
            }
        }

        /** Reading also needs the output buffer, because TLS answers some records itself. */
        private void allocateBoth() {
            if (netInBuffer.capacity() < packetBytes) {
                netInBuffer = ByteBuffer.allocate(packetBytes).put(netInBuffer.flip());
            }
            allocateOutput();
        }

        @Override
        public void reset(@Nullable SocketChannel channel, @Nullable NioSocketWrapper wrapper) throws IOException {
            super.reset(channel, wrapper);
            connection.attach(channel, wrapper);
        }

        /** Whether the client's first message has been read. Never blocks. */
        boolean isGreeted() {
            return greeted;
        }

        /** Whether the connection ends behind the bytes that have arrived. Those stay for the next read. */
        synchronized boolean hasClientLeft() {
            allocateBoth();
            try {
                int read = connection.channel().read(netInBuffer);
                return (read > 0 ? connection.channel().read(netInBuffer) : read) < 0;
            } catch (IOException _) {
                return true;
            }
        }

        @Override
        public synchronized int handshake(boolean read, boolean write) throws IOException {
            allocateBoth();
            int awaited = super.handshake(read, write);
            // Tomcat would return to the poller after each record, and in a burst, every connection would wait with its buffer.
            while (awaited == SelectionKey.OP_WRITE && flush(netOutBuffer)) {
                awaited = super.handshake(true, true);
            }
            return awaited;
        }

        @Override
        protected void createSSLEngine(
                String host, List<Cipher> ciphers, List<String> protocols, List<String> versions, List<Group> groups, List<SignatureScheme> schemes) {
            super.createSSLEngine(host, ciphers, protocols, versions, groups, schemes);
            greeted = true;
            connection.endpoint().http2().ifPresent(http2 ->
                    getSslEngine().setHandshakeApplicationProtocolSelector((_, offered) -> http2.choose(connection.wrapper(), offered)));
        }

        /** Reads one byte first, so that checking a silent connection allocates no buffers. */
        @Override
        public synchronized int read(ByteBuffer target) throws IOException {
            if (netInBuffer.capacity() == 0 && !closing) {
                ByteBuffer first = ByteBuffer.allocate(1);
                int read = sc.read(first);
                if (read <= 0) {
                    return read;
                }
                allocateBoth();
                netInBuffer.put(first.flip());
            }
            allocateBoth();
            return super.read(target);
        }

        @Override
        public synchronized long read(ByteBuffer[] targets, int offset, int length) throws IOException {
            allocateBoth();
            return super.read(targets, offset, length);
        }

        @Override
        public synchronized int write(ByteBuffer source) throws IOException {
            allocateOutput();
            return super.write(source);
        }

        @Override
        public synchronized long write(ByteBuffer[] sources, int offset, int length) throws IOException {
            allocateOutput();
            return super.write(sources, offset, length);
        }

        @Override
        public synchronized boolean flushOutbound() throws IOException {
            return super.flushOutbound();
        }

        /** A connection that was open for long is collected late. Its last buffers would fill the old generation until then. */
        @Override
        public synchronized void close() throws IOException {
            if (getSslEngine() != null) {
                allocateOutput();
            }
            try {
                super.close();
            } finally {
                netInBuffer = ByteBuffer.allocate(0);
                netOutBuffer = ByteBuffer.allocate(0);
            }
        }

        @Override
        public void close(boolean force) throws IOException {
            try {
                close();
            } catch (IOException e) {
                // The client is gone or reads nothing. Tomcat would then skip the reset, which frees the connection's budgets.
                if (!force) {
                    throw e;
                }
            } finally {
                if (force || closed) {
                    closed = true;
                    SocketCloser.close(connection.channel());
                }
            }
        }
    }
}
