package io.canvass.kv.etcd.gateway;

import java.util.Arrays;
import java.util.List;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.http.HttpConstants;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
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
    private boolean inBody;
    private boolean bareLineFeed;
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
            int lineFeed = inBody ? -1 : input.indexOf(input.readerIndex(), input.writerIndex(), HttpConstants.LF);
            if (lineFeed < 0) {
                super.decode(context, input, out);
            } else {
                decodeLine(context, input.readSlice(lineFeed + 1 - input.readerIndex()), out);
            }
            out.forEach(this::decoded);
        }
    }

    /** Hand-written probes end their lines without the carriage return that Netty requires. */
    private void decodeLine(ChannelHandlerContext context, ByteBuf line, List<Object> out) throws Exception {
        int length = line.readableBytes() - 1;
        if (length > 0 && line.getByte(length - 1) == HttpConstants.CR) {
            super.decode(context, line, out);
        } else {
            byte[] repaired = Arrays.copyOf(ByteBufUtil.getBytes(line), length + 2);
            repaired[length] = HttpConstants.CR;
            repaired[length + 1] = HttpConstants.LF;
            super.decode(context, Unpooled.wrappedBuffer(repaired), out);
            bareLineFeed = true;
        }
    }

    /**
     * If a line ends with a bare line feed, a proxy and this decoder may disagree on where the request ends. Such a
     * request is therefore served only if it is a GET or HEAD, and the connection is closed after the response.
     */
    private void decoded(Object part) {
        if (part instanceof HttpRequest request && bareLineFeed) {
            HttpUtil.setKeepAlive(request, false);
            boolean reads = request.method().equals(HttpMethod.GET) || request.method().equals(HttpMethod.HEAD);
            if (!reads && request.decoderResult().isSuccess()) {
                request.setDecoderResult(DecoderResult.failure(new DecoderException("A line has no carriage return")));
            }
        }
        inBody = !(part instanceof LastHttpContent);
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
        // Blank lines before a request do not count.
        bareLineFeed = false;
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
