package io.canvass.kv.etcd.server;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.LinkedHashMap;
import java.util.Map;

import io.canvass.kv.fuzz.Http2;

/** An HTTP/2 connection that sends frames as it is told, and reads nothing. */
public final class RawGrpc implements AutoCloseable {
    private final Socket socket;
    private final String token;
    private int stream = -1;

    public RawGrpc(int port) throws IOException {
        this(new Socket(InetAddress.getLoopbackAddress(), port), "");
    }

    /** @param token empty for none */
    public RawGrpc(Socket socket, String token) throws IOException {
        this.socket = socket;
        this.token = token;
        send(Http2.begun());
    }

    /** Begins a call of a method such as {@code KV/Put}. */
    public RawGrpc open(String method) throws IOException {
        Map<String, String> headers = new LinkedHashMap<>();
        headers.put(":method", "POST");
        headers.put(":scheme", "http");
        headers.put(":path", "/etcdserverpb." + method);
        headers.put(":authority", "test");
        headers.put("te", "trailers");
        headers.put("content-type", "application/grpc");
        if (!token.isEmpty()) {
            headers.put("token", token);
        }
        stream += 2;
        return send(new Http2().frame(Http2.HEADERS, Http2.END_HEADERS, stream, Http2.block(headers)));
    }

    /** Sends one frame on the latest call. */
    public RawGrpc data(int flags, byte[] bytes) throws IOException {
        return send(new Http2().frame(Http2.DATA, flags, stream, bytes));
    }

    private RawGrpc send(Http2 frames) throws IOException {
        socket.getOutputStream().write(frames.bytes());
        return this;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
