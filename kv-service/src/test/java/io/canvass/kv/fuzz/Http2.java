package io.canvass.kv.fuzz;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** Writes valid and invalid HTTP/2 frames (RFC 9113). */
public final class Http2 {
    public static final int DATA = 0;
    public static final int HEADERS = 1;
    public static final int RST_STREAM = 3;
    public static final int SETTINGS = 4;
    public static final int PING = 6;
    public static final int WINDOW_UPDATE = 8;
    public static final int CONTINUATION = 9;
    public static final int END_STREAM = 1;
    public static final int END_HEADERS = 4;
    private static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final int SMALL_PREFIX = 127;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    /** Starts with a valid client preface. */
    public static Http2 begun() {
        return new Http2().raw(PREFACE).frame(SETTINGS, 0, 0);
    }

    public Http2 raw(byte... bytes) {
        out.writeBytes(bytes);
        return this;
    }

    public Http2 frame(int type, int flags, int stream, byte... payload) {
        return head(payload.length, type, flags, stream).raw(payload);
    }

    /** Writes only a frame header. */
    public Http2 head(int length, int type, int flags, int stream) {
        return raw(ByteBuffer.allocate(9)
                .put((byte) (length >> 16))
                .putShort((short) length)
                .put((byte) type)
                .put((byte) flags)
                .putInt(stream)
                .array());
    }

    /** Encodes each field as an HPACK literal without indexing (RFC 7541, section 6.2.2). */
    public static byte[] block(Map<String, String> fields) {
        ByteArrayOutputStream block = new ByteArrayOutputStream();
        fields.forEach((name, value) -> {
            block.write(0);
            string(block, name);
            string(block, value);
        });
        return block.toByteArray();
    }

    private static void string(ByteArrayOutputStream block, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        if (bytes.length < SMALL_PREFIX) {
            block.write(bytes.length);
        } else {
            block.write(SMALL_PREFIX);
            int rest = bytes.length - SMALL_PREFIX;
            for (; rest >= 128; rest >>>= 7) {
                block.write((rest & 0x7f) | 0x80);
            }
            block.write(rest);
        }
        block.writeBytes(bytes);
    }

    /** Adds gRPC's message framing. */
    public static byte[] message(int compressed, int length, byte... message) {
        return ByteBuffer.allocate(5 + message.length).put((byte) compressed).putInt(length).put(message).array();
    }

    public byte[] bytes() {
        return out.toByteArray();
    }
}
