package io.canvass.kv.server.tomcat.fast;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.security.cert.X509Certificate;
import java.util.Objects;

import io.canvass.kv.http.request.RequestIds;
import io.canvass.kv.server.tomcat.connection.Connection;
import io.canvass.kv.server.tomcat.connection.SocketClient;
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
        WAITING_REQUEST,
        FOR_TOMCAT,
        CLOSED
    }

    private final LendingEndpoint endpoint;
    private final SocketWrapperBase<NioChannel> wrapper;
    private final HostCheck hosts;
    private @Nullable SimpleRequest head;

    LentSocket(LendingEndpoint endpoint, SocketWrapperBase<NioChannel> wrapper) {
        this.endpoint = endpoint;
        this.wrapper = wrapper;
        hosts = new HostCheck(endpoint::serves);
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
        return classify(ended);
    }

    /** Like {@link #read}, but reads only if the buffer is empty. */
    Input peek() {
        return wrapper.getSocketBufferHandler().isReadBufferEmpty() ? read() : classify(false);
    }

    private Input classify(boolean ended) {
        SocketBufferHandler buffers = wrapper.getSocketBufferHandler();
        buffers.configureReadBufferForRead();
        ByteBuffer in = buffers.getReadBuffer();
        if (!in.hasRemaining()) {
            return ended ? Input.CLOSED : Input.NOTHING;
        }
        head = SimpleRequest.parse(in.array(), in.arrayOffset() + in.position(), in.remaining(), hosts);
        if (head != null && head.totalBytes() == in.remaining()) {
            return head.mayWait() ? Input.WAITING_REQUEST : Input.SIMPLE_REQUEST;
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
        LoopRequest request = new LoopRequest(taken, body, wrapper, context);
        new SocketClient((NioSocketWrapper) wrapper, endpoint.clock()).attachTo(request);
        X509Certificate[] chain = endpoint.asksForCertificates() ? wrapper.getSslSupport().getPeerCertificateChain() : null;
        if (chain != null) {
            request.setAttribute(SSLSupport.CERTIFICATE_KEY, chain);
        }
        return request;
    }

    LoopResponse responseTo(LoopRequest request) {
        LoopResponse response = new LoopResponse(request, endpoint.getKeepAliveTimeout());
        RequestIds.echo(request, response);
        return response;
    }

    /** Does not block. Returns whether everything was sent; if not, call {@link #flush}. */
    boolean write(LoopResponse response) throws IOException {
        byte[] first = response.head();
        byte[] body = response.body();
        wrapper.write(false, first, 0, first.length);
        wrapper.write(false, body, 0, body.length);
        if (!wrapper.flush(false)) {
            return true;
        }
        Connection.of(wrapper).ifPresent(connection -> connection.holdsUnsent(2L * body.length));
        return false;
    }

    OutputStream blockingOutput() {
        return new BlockingOutput(wrapper);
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
