package io.canvass.benchmarks.load;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.stream.Stream;

/**
 * The client side of one HTTP/2 connection (RFC 9113) that repeats one etcd call. It does no I/O.
 * A gRPC library would use more CPU time than the HTTP generator, which would be unfair to etcd on a shared machine.
 *
 * <p>Response headers are not decoded. etcd sends a response message only if a unary call succeeds.
 */
final class GrpcSession {
    /** A request must fit in one frame. */
    static final int MAX_PAYLOAD_BYTES = 16_000;

    static final int DATA = 0;
    static final int HEADERS = 1;
    static final int RST_STREAM = 3;
    static final int SETTINGS = 4;
    static final int PING = 6;
    static final int GOAWAY = 7;
    static final int WINDOW_UPDATE = 8;
    static final int END_STREAM = 1;
    private static final int ACK = 1;
    private static final int END_HEADERS = 4;
    private static final int FRAME_HEADER_BYTES = 9;
    private static final int MESSAGE_HEADER_BYTES = 5;
    private static final int DEFAULT_WINDOW = 65_535;
    private static final int RECEIVE_WINDOW = 1 << 30;
    private static final int KEY_BYTES = RequestTemplate.KEY_PREFIX.length() + RequestTemplate.DIGITS;
    private static final int KEY_END = MESSAGE_HEADER_BYTES + 2 + KEY_BYTES;
    /** HPACK indexes: POST, http, and the four fields that the first request added to the dynamic table. */
    private static final byte[] INDEXED_HEADERS = HexFormat.of().parseHex("8386c1c0bfbe");

    private final EventLoop.Schedule schedule;
    private final Tally tally;
    private final byte[] firstHeaders;
    private final byte[] message;
    private final int minResponseBytes;
    private final Call[] calls;
    private final ByteBuffer output;
    private int nextStream = 1;
    private int inFlight;
    private long sendWindow = DEFAULT_WINDOW;
    private int receivedBytes;

    GrpcSession(LoadOptions options, URI target, EventLoop.Schedule schedule, Tally tally) {
        this.schedule = schedule;
        this.tally = tally;
        boolean get = options.op() == LoadOptions.Op.GET;
        firstHeaders = literalHeaders(get ? "/etcdserverpb.KV/Range" : "/etcdserverpb.KV/Put", target);
        message = message(get ? 0 : options.payloadBytes());
        minResponseBytes = MESSAGE_HEADER_BYTES + (get ? KEY_BYTES + options.payloadBytes() : 0);
        calls = Stream.generate(Call::new).limit(options.streams()).toArray(Call[]::new);
        output = ByteBuffer.allocateDirect(4_096 + calls.length * (2 * FRAME_HEADER_BYTES + firstHeaders.length + message.length));
        output.put(ascii("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"));
        frame(0, SETTINGS, 0, 0);
        frame(Integer.BYTES, WINDOW_UPDATE, 0, 0).putInt(RECEIVE_WINDOW);
    }

    /** The bytes to send, in write mode. */
    ByteBuffer output() {
        return output;
    }

    int inFlight() {
        return inFlight;
    }

    /** Starts as many calls as the stream limit and the server's flow-control window allow. */
    void startCalls(IntSupplier keys, long now) {
        for (Call call : calls) {
            if (call.stream == 0 && sendWindow >= message.length) {
                int key = keys.getAsInt();
                for (int i = 1; i <= RequestTemplate.DIGITS; i++, key /= 10) {
                    message[KEY_END - i] = (byte) ('0' + key % 10);
                }
                byte[] headers = nextStream == 1 ? firstHeaders : INDEXED_HEADERS;
                frame(headers.length, HEADERS, END_HEADERS, nextStream).put(headers);
                frame(message.length, DATA, END_STREAM, nextStream).put(message);
                call.stream = nextStream;
                call.startNanos = now;
                call.responseBytes = 0;
                nextStream += 2;
                sendWindow -= message.length;
                inFlight++;
            }
        }
    }

    /** Consumes all complete frames. An incomplete frame stays in the buffer. */
    void consume(ByteBuffer input, long now) throws IOException {
        while (input.remaining() >= FRAME_HEADER_BYTES) {
            int start = input.position();
            int length = input.getInt(start) >>> 8;
            int payload = start + FRAME_HEADER_BYTES;
            if (FRAME_HEADER_BYTES + length > input.capacity()) {
                throw new IOException("The server did not send an HTTP/2 frame");
            }
            if (payload + length > input.limit()) {
                return;
            }
            int type = input.get(start + 3);
            int flags = input.get(start + 4);
            int stream = input.getInt(start + 5);
            if (stream != 0) {
                streamFrame(type, flags, stream, length, now);
            } else if (type == WINDOW_UPDATE) {
                sendWindow += input.getInt(payload);
            } else if (type == SETTINGS && (flags & ACK) == 0) {
                frame(0, SETTINGS, ACK, 0);
            } else if (type == PING && (flags & ACK) == 0) {
                frame(Long.BYTES, PING, ACK, 0).putLong(input.getLong(payload));
            } else if (type == GOAWAY) {
                throw new IOException("The server sent GOAWAY with error " + input.getInt(payload + Integer.BYTES));
            }
            input.position(payload + length);
        }
    }

    private void streamFrame(int type, int flags, int stream, int length, long now) {
        int dataBytes = type == DATA ? length : 0;
        receivedBytes += dataBytes;
        if (receivedBytes > RECEIVE_WINDOW / 2) {
            frame(Integer.BYTES, WINDOW_UPDATE, 0, 0).putInt(receivedBytes);
            receivedBytes = 0;
        }
        for (Call call : calls) {
            if (call.stream == stream) {
                call.responseBytes += dataBytes;
                if (type == RST_STREAM || (type == HEADERS && (flags & END_STREAM) != 0)) {
                    finish(call, type == RST_STREAM, now);
                }
                return;
            }
        }
    }

    private void finish(Call call, boolean reset, long now) {
        call.stream = 0;
        inFlight--;
        if (!schedule.isMeasured(now) && !schedule.isMeasured(call.startNanos)) {
            return;
        }
        if (reset || call.responseBytes == 0) {
            tally.failed("gRPC error");
        } else if (call.responseBytes < minResponseBytes) {
            tally.failed("value missing or short");
        } else if (schedule.isMeasured(now)) {
            tally.answered(now - call.startNanos);
        } else {
            tally.answeredLate(now - call.startNanos);
        }
    }

    private ByteBuffer frame(int length, int type, int flags, int stream) {
        return output.putInt(length << 8 | type).put((byte) flags).putInt(stream);
    }

    /** Literals with incremental indexing (RFC 7541, section 6.2.1). */
    private static byte[] literalHeaders(String path, URI target) {
        ByteArrayOutputStream block = new ByteArrayOutputStream();
        block.write(INDEXED_HEADERS, 0, 2);
        List<String> fields = List.of(":path", path, ":authority", target.getRawAuthority(), "content-type", "application/grpc", "te", "trailers");
        for (int i = 0; i < fields.size(); i++) {
            if (i % 2 == 0) {
                block.write(0x40);
            }
            block.write(fields.get(i).length());
            block.writeBytes(ascii(fields.get(i)));
        }
        return block.toByteArray();
    }

    /** A RangeRequest or PutRequest. Field 1 is the key, and field 2 of a PutRequest is the value. */
    private static byte[] message(int valueBytes) {
        ByteBuffer buffer = ByteBuffer.allocate(KEY_END + 3 + valueBytes).position(MESSAGE_HEADER_BYTES);
        buffer.put((byte) 0x0a).put((byte) KEY_BYTES).put(ascii(RequestTemplate.KEY_PREFIX)).position(KEY_END);
        if (valueBytes > 0) {
            // The length is a two-byte varint.
            buffer.put((byte) 0x12).put((byte) (valueBytes | 0x80)).put((byte) (valueBytes >> 7));
            buffer.put(ascii(RequestTemplate.value(valueBytes)));
        }
        buffer.putInt(1, buffer.position() - MESSAGE_HEADER_BYTES).flip();
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        return bytes;
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    private static final class Call {
        /** Zero if this slot is free. */
        int stream;
        long startNanos;
        int responseBytes;
    }
}
