package io.canvass.kv.server.fast;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.security.cert.X509Certificate;
import java.util.Objects;

import io.canvass.kv.http.request.ClientConnection;
import io.canvass.kv.server.connection.Connection;
import jakarta.servlet.ServletContext;
import org.apache.tomcat.util.net.NioChannel;
import org.apache.tomcat.util.net.NioEndpoint.NioSocketWrapper;
import org.apache.tomcat.util.net.SSLSupport;
import org.apache.tomcat.util.net.SocketBufferHandler;
import org.apache.tomcat.util.net.SocketWrapperBase;
import org.jspecify.annotations.Nullable;

/** Reads and writes one of Tomcat's connections through Tomcat's own buffers. Used by one thread at a time. */
final class LentSocket {
    /** What a read found. */
    enum Input {
        NOTHING,
        /** The headers of a simple request whose body is incomplete. Many clients send the headers and the body separately. */
        HEAD,
        SIMPLE_REQUEST,
        FOR_TOMCAT,
        CLOSED
    }

    private final LendingEndpoint endpoint;
    private final SocketWrapperBase<NioChannel> wrapper;
    private final HostCheck hosts = new HostCheck();
    private @Nullable SimpleRequest head;

    LentSocket(LendingEndpoint endpoint, SocketWrapperBase<NioChannel> wrapper) {
        this.endpoint = endpoint;
        this.wrapper = wrapper;
    }

    SocketChannel channel() {
        return wrapper.getSocket().getIOChannel();
    }

    boolean isTls() {
        return endpoint.isSSLEnabled();
    }

    /** Reads without blocking. The bytes stay in the buffer until {@link #take}. */
    Input read() {
        if (!endpoint.isLending()) {
            return Input.FOR_TOMCAT;
        }
        SocketBufferHandler buffers = wrapper.getSocketBufferHandler();
        boolean ended;
        try {
            buffers.configureReadBufferForWrite();
            ended = wrapper.getSocket().read(buffers.getReadBuffer()) < 0;
        } catch (IOException _) {
            return Input.CLOSED;
        }
        buffers.configureReadBufferForRead();
        ByteBuffer in = buffers.getReadBuffer();
        if (!in.hasRemaining()) {
            return ended ? Input.CLOSED : Input.NOTHING;
        }
        head = SimpleRequest.parse(in.array(), in.arrayOffset() + in.position(), in.remaining(), hosts);
        if (head != null && head.totalBytes() == in.remaining()) {
            return Input.SIMPLE_REQUEST;
        }
        // Tomcat's TLS layer needs an empty buffer for its next read.
        return head == null || ended || isTls() ? Input.FOR_TOMCAT : Input.HEAD;
    }

    /** Consumes the simple request that {@link #read} found. */
    LoopRequest take(ServletContext context) throws IOException {
        SimpleRequest taken = Objects.requireNonNull(head);
        ByteBuffer in = wrapper.getSocketBufferHandler().getReadBuffer();
        byte[] body = new byte[taken.totalBytes() - taken.headBytes()];
        in.position(in.position() + taken.headBytes()).get(body);
        dropBuffersIfCrowded();
        LoopRequest request = new LoopRequest(taken, body, wrapper.getRemoteAddr(), context);
        ClientConnection.attach(request, (NioSocketWrapper) wrapper);
        X509Certificate[] chain = endpoint.asksForCertificates() ? wrapper.getSslSupport().getPeerCertificateChain() : null;
        if (chain != null) {
            request.setAttribute(SSLSupport.CERTIFICATE_KEY, chain);
        }
        return request;
    }

    /** @return whether everything was sent; if not, call {@link #flush} */
    boolean write(LoopRequest request, LoopResponse response, boolean block) throws IOException {
        if (!response.isCommitted()) {
            writeHead(request, response, block);
            wrapper.write(block, response.body(), 0, response.body().length);
        }
        if (!wrapper.flush(block)) {
            return true;
        }
        Connection.of(wrapper).ifPresent(connection -> connection.holdsUnsent(2L * response.body().length));
        return false;
    }

    private void writeHead(LoopRequest request, LoopResponse response, boolean block) throws IOException {
        byte[] bytes = response.head(request.getHeader("Connection") == null ? 0 : endpoint.getKeepAliveTimeout());
        wrapper.write(block, bytes, 0, bytes.length);
    }

    /** Sends the headers and the body of a response, and blocks like {@link #flush}. */
    void writeThrough(LoopRequest request, LoopResponse response, ByteBuffer body) throws IOException {
        writeHead(request, response, true);
        wrapper.write(true, body);
    }

    /** Call this after each response. As in Tomcat, the idle timeout starts now. */
    void sent() {
        ((NioSocketWrapper) wrapper).updateLastRead();
        Connection.of(wrapper).ifPresent(Connection::allSent);
        dropBuffersIfCrowded();
    }

    private void dropBuffersIfCrowded() {
        if (endpoint.isCrowded()) {
            Connection.of(wrapper).ifPresent(Connection::dropBuffers);
        }
    }

    /** Blocks until everything is sent, or until Tomcat's write timeout. */
    void flush() throws IOException {
        wrapper.flush(true);
    }

    void giveBack() {
        endpoint.takeBack(wrapper);
    }

    void close() {
        endpoint.closeLent(wrapper);
    }
}
