package io.canvass.client;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpConnectTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnresolvedAddressException;
import java.util.List;

import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/** One blocking connection to a node. One thread uses it at a time, but any thread may close it. */
final class DirectSocket {
    private static final int CONNECT_MILLIS = (int) Nodes.CONNECT_TIMEOUT.toMillis();

    private final SocketChannel channel;
    private OutputStream out = OutputStream.nullOutputStream();
    private ReplyReader in = new ReplyReader(InputStream.nullInputStream());
    private long usedNanos = System.nanoTime();
    private volatile boolean awaitsReply;

    DirectSocket() throws ConnectException {
        try {
            channel = SocketChannel.open();
        } catch (IOException e) {
            throw unreached(e);
        }
    }

    /** Throws the same exceptions as the JDK's HTTP client. They tell a {@link Call} that nothing was sent. */
    void connect(URI node, SSLContext tls) throws ConnectException, HttpConnectTimeoutException, SSLHandshakeException {
        boolean secure = node.getScheme().equals("https");
        int defaultPort = secure ? 443 : 80;
        InetSocketAddress address = new InetSocketAddress(node.getHost(), node.getPort() < 0 ? defaultPort : node.getPort());
        if (address.isUnresolved()) {
            throw unreached(new UnresolvedAddressException());
        }
        try {
            channel.socket().setTcpNoDelay(true);
            channel.socket().connect(address, CONNECT_MILLIS);
            Socket socket = secure ? handshake(address, tls) : channel.socket();
            out = socket.getOutputStream();
            in = new ReplyReader(socket.getInputStream());
        } catch (SocketTimeoutException e) {
            throw (HttpConnectTimeoutException) new HttpConnectTimeoutException("HTTP connect timed out").initCause(e);
        } catch (SSLHandshakeException e) {
            throw e;
        } catch (IOException e) {
            throw unreached(e);
        }
    }

    private Socket handshake(InetSocketAddress address, SSLContext tls) throws SocketTimeoutException, SSLHandshakeException {
        try {
            SSLSocket socket = (SSLSocket) tls.getSocketFactory().createSocket(channel.socket(), address.getHostString(), address.getPort(), true);
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            // By itself, the socket sends only a name that has a dot.
            if (!Addresses.isLiteral(address.getHostString())) {
                parameters.setServerNames(List.of(new SNIHostName(address.getHostString().replaceFirst("\\.$", ""))));
            }
            socket.setSSLParameters(parameters);
            socket.setSoTimeout((int) Patience.LIMIT.toMillis());
            socket.startHandshake();
            socket.setSoTimeout(0);
            return socket;
        } catch (SocketTimeoutException | SSLHandshakeException e) {
            throw e;
        } catch (IOException e) {
            throw (SSLHandshakeException) new SSLHandshakeException(e.getMessage()).initCause(e);
        }
    }

    private static ConnectException unreached(Exception cause) {
        return (ConnectException) new ConnectException().initCause(cause);
    }

    Reply exchange(byte[] request, Arrival arrival) throws IOException {
        out.write(request);
        awaitsReply = true;
        Reply reply = in.read(arrival);
        awaitsReply = false;
        usedNanos = System.nanoTime();
        return reply;
    }

    /** Whether the whole request has left. */
    boolean awaitsReply() {
        return awaitsReply;
    }

    /** Sends the connection's last request, and returns when its response has begun. */
    WatchStream.Response stream(byte[] request) throws IOException {
        out.write(request);
        return in.stream();
    }

    boolean isReusable() {
        return in.isReusable();
    }

    long idleNanos() {
        return System.nanoTime() - usedNanos;
    }

    /** Whether the node has neither closed this idle connection nor sent anything. A write on a closed one would have an unknown outcome. */
    boolean isQuiet() {
        try {
            channel.configureBlocking(false);
            int read = channel.read(ByteBuffer.allocate(1));
            channel.configureBlocking(true);
            return read == 0;
        } catch (IOException e) {
            return false;
        }
    }

    /** Closes the TCP connection without TLS's last message, which could block. */
    void close() {
        try {
            channel.close();
        } catch (IOException e) {
            // The descriptor is released in any case.
        }
    }
}
