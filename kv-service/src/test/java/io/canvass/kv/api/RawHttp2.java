package io.canvass.kv.api;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

import io.canvass.kv.fuzz.Http2;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2Exception;

/** One request over plain HTTP/2, frame by frame. It sends no header that the test does not name. */
public final class RawHttp2 implements AutoCloseable {
    private static final int STREAM = 1;
    private static final byte CANCEL = 8;

    private final Socket socket;
    private final Map<String, String> headers;

    public record Reply(int status, String text) {}

    /** @param more names and values, alternating; they can replace {@code :scheme} and {@code :authority} */
    public RawHttp2(int port, String method, String path, String... more) throws IOException {
        headers = new TreeMap<>(Map.of(":method", method, ":scheme", "http", ":authority", "localhost", ":path", path));
        for (int i = 0; i < more.length; i += 2) {
            headers.put(more[i], more[i + 1]);
        }
        socket = new Wire(port).connect();
        socket.setTcpNoDelay(true);
    }

    /** Ends the stream with its headers. */
    public Reply withoutBody() throws IOException {
        return send(begin(Http2.END_STREAM)).reply();
    }

    public Reply withBody(String body) throws IOException {
        return send(begin(0).frame(Http2.DATA, Http2.END_STREAM, STREAM, bytes(body))).reply();
    }

    /** Leaves the stream open. */
    public RawHttp2 withPart(String part) throws IOException {
        return send(begin(0).frame(Http2.DATA, 0, STREAM, bytes(part)));
    }

    public void cancel() throws IOException {
        send(new Http2().frame(Http2.RST_STREAM, 0, STREAM, new byte[] {0, 0, 0, CANCEL}));
    }

    private Http2 begin(int flags) {
        return Http2.begun().frame(Http2.HEADERS, Http2.END_HEADERS | flags, STREAM, Http2.block(headers));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private RawHttp2 send(Http2 frames) throws IOException {
        socket.getOutputStream().write(frames.bytes());
        return this;
    }

    /** Reads the response, and closes the connection. The status is 0 if the server resets the stream instead. */
    public Reply reply() throws IOException {
        try (socket) {
            DataInputStream in = new DataInputStream(socket.getInputStream());
            ByteArrayOutputStream body = new ByteArrayOutputStream();
            int status = 0;
            boolean ended = false;
            while (!ended) {
                int lengthAndType = in.readInt();
                int flags = in.readUnsignedByte();
                boolean ours = in.readInt() == STREAM;
                byte[] payload = in.readNBytes(lengthAndType >>> Byte.SIZE);
                int type = lengthAndType & 0xff;
                if (type == Http2.HEADERS && status == 0) {
                    status = statusOf(payload);
                } else if (type == Http2.DATA) {
                    body.writeBytes(payload);
                }
                ended = ours && (type == Http2.RST_STREAM || (flags & Http2.END_STREAM) != 0);
            }
            return new Reply(status, body.toString(StandardCharsets.UTF_8));
        }
    }

    private static int statusOf(byte[] block) throws IOException {
        try {
            var decoded = new DefaultHttp2HeadersDecoder().decodeHeaders(STREAM, Unpooled.wrappedBuffer(block));
            return Integer.parseInt(Objects.requireNonNull(decoded.status()).toString());
        } catch (Http2Exception e) {
            throw new IOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
