package io.canvass.kv.etcd.gateway;

import java.util.List;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.util.AsciiString;

/**
 * A decoder that can pause. Input then stays in its raw form, because one read can hold thousands of pipelined requests. Only the
 * event loop uses it.
 */
final class RequestDecoder extends HttpRequestDecoder {
    private static final int MAX_HEADER_BYTES = 16 << 10;
    private static final int MAX_HEADERS = 100;

    private final HttpPeer peer;
    private final Runnable onInput;
    private boolean paused;
    private int headers;

    /** @param onInput runs before each attempt to decode */
    RequestDecoder(HttpPeer peer, Runnable onInput) {
        super(new HttpDecoderConfig().setMaxHeaderSize(MAX_HEADER_BYTES).setMaxChunkSize(MAX_HEADER_BYTES));
        this.peer = peer;
        this.onInput = onInput;
    }

    void pause() {
        paused = true;
    }

    /** @param context this decoder's context */
    void resume(ChannelHandlerContext context) {
        if (!paused) {
            return;
        }
        paused = false;
        peer.resumeInput();
        if (actualReadableBytes() > 0) {
            // Later, because the decoder may be running now.
            peer.onLoop(() -> decodeHeldInput(context));
        }
    }

    private void decodeHeldInput(ChannelHandlerContext context) {
        try {
            if (context.channel().isActive()) {
                channelRead(context, Unpooled.EMPTY_BUFFER);
                channelReadComplete(context);
            }
        } catch (Exception e) {
            context.fireExceptionCaught(e);
        }
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf input, List<Object> out) throws Exception {
        if (paused) {
            // Reading goes on until there is input to hold back, so that a client's disconnect is noticed.
            peer.pauseInput();
        } else {
            onInput.run();
            super.decode(context, input, out);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        // The inherited method would read again although input is paused.
        discardSomeReadBytes();
        context.fireChannelReadComplete();
    }

    @Override
    protected HttpMessage createMessage(String[] line) throws Exception {
        headers = 0;
        if (!line[2].equals("HTTP/1.1") && !line[2].equals("HTTP/1.0")) {
            throw new IllegalArgumentException("The version is not HTTP/1.1 or HTTP/1.0");
        }
        return super.createMessage(line);
    }

    /** A short header costs far more heap than its bytes. */
    @Override
    protected AsciiString splitHeaderName(byte[] line, int start, int length) {
        if (++headers > MAX_HEADERS) {
            throw new TooLongHttpHeaderException("More than " + MAX_HEADERS + " headers");
        }
        return super.splitHeaderName(line, start, length);
    }
}
