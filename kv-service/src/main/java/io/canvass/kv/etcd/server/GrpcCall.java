package io.canvass.kv.etcd.server;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

import io.canvass.kv.etcd.gateway.HttpCall;
import io.grpc.Drainable;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;

/** A call whose responses follow <a href="https://github.com/grpc/grpc/blob/master/doc/PROTOCOL-HTTP2.md">gRPC over HTTP/2</a>. */
final class GrpcCall extends HttpCall {
    /** A flag for compression, and the message's length. */
    static final int PREFIX_BYTES = 5;

    private static final AsciiString CONTENT_TYPE = AsciiString.cached("application/grpc");
    private static final AsciiString STATUS = AsciiString.cached("grpc-status");
    private static final AsciiString ACCEPT_ENCODING = AsciiString.cached("grpc-accept-encoding");
    private static final Http2Headers HEADERS = headers();
    private static final Http2Headers OK = with(Status.OK, new DefaultHttp2Headers());

    /** Clients accept 8 KiB of trailers. */
    private static final int MAX_TEXT_LENGTH = 4 << 10;

    private final Http2Request http;

    GrpcCall(Http2Request http, ServerMethodDefinition<Object, Object> method) {
        super(http, method);
        this.http = http;
    }

    /** Answers a request that does not become a call. */
    static void refuse(Http2Request http, Status status) {
        http.endWith(with(status, headers()), () -> {});
    }

    @Override
    protected void encode(Object message, OutputStream out) {
        try (InputStream encoded = getMethodDescriptor().streamResponse(message)) {
            int length = encoded.available();
            out.write(ByteBuffer.allocate(PREFIX_BYTES).putInt(1, length).array());
            long written = encoded instanceof Drainable direct ? direct.drainTo(out) : encoded.transferTo(out);
            if (written != length) {
                throw new IllegalStateException("A response has " + written + " bytes instead of " + length);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    protected void respond(Status status, List<ByteBuf> message, Runnable written) {
        if (message.isEmpty()) {
            http.endWith(with(status, headers()), written);
        } else {
            beginResponse();
            http.chunk(message, () -> {});
            endResponse(status, written);
        }
    }

    @Override
    protected void beginResponse() {
        http.beginWith(HEADERS);
    }

    @Override
    protected void endResponse(Status status, Runnable written) {
        http.endWith(status.isOk() ? OK : with(status, new DefaultHttp2Headers()), written);
    }

    private static Http2Headers headers() {
        return new DefaultHttp2Headers()
                .status(HttpResponseStatus.OK.codeAsText())
                .set(HttpHeaderNames.CONTENT_TYPE, CONTENT_TYPE)
                .set(ACCEPT_ENCODING, HttpHeaderValues.GZIP);
    }

    private static Http2Headers with(Status status, Http2Headers headers) {
        headers.setInt(STATUS, status.getCode().value());
        String text = status.getDescription();
        return text == null ? headers : headers.set("grpc-message", percentEncoded(text));
    }

    private static String percentEncoded(String text) {
        StringBuilder encoded = new StringBuilder();
        for (byte next : text.getBytes(StandardCharsets.UTF_8)) {
            if (encoded.length() >= MAX_TEXT_LENGTH) {
                break;
            }
            if (next >= ' ' && next <= '~' && next != '%') {
                encoded.append((char) next);
            } else {
                encoded.append("%%%02X".formatted(next));
            }
        }
        return encoded.toString().strip();
    }
}
