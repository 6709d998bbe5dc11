package io.canvass.kv.etcd.gateway;

import java.util.Arrays;

import io.canvass.kv.etcd.call.RequestLimits;
import io.grpc.StatusRuntimeException;
import io.netty.buffer.ByteBuf;

/** Finds the end of the next JSON object in a body that arrives in parts. It leaves the syntax to the parser. */
final class ObjectSplitter {
    /** A level of transactions has two objects and a list. */
    private static final int MAX_DEPTH = RequestLimits.MAX_DEPTH / 2 * 3;

    private static final byte[] NOTHING = {};

    private byte[] text = NOTHING;
    private int length;
    private int depth;
    private boolean inString;
    private boolean escaped;

    /**
     * Takes bytes until the object is complete or has this size.
     *
     * @throws StatusRuntimeException if the input is not an object, or is nested too deeply
     */
    void take(ByteBuf input, int maxBytes) {
        while (length == 0 && input.isReadable() && isSpace(input.getByte(input.readerIndex()))) {
            input.skipBytes(1);
        }
        int available = Math.min(input.readableBytes(), maxBytes - length);
        if (available <= 0 || isComplete()) {
            return;
        }
        if (length == 0 && input.getByte(input.readerIndex()) != '{') {
            throw MessageReader.invalid("The request must be a JSON object in UTF-8, without a byte order mark");
        }
        int last = input.forEachByte(input.readerIndex(), available, this::continues);
        int taken = last < 0 ? available : last + 1 - input.readerIndex();
        if (length + taken > text.length) {
            text = Arrays.copyOf(text, Math.clamp(2L * text.length, length + taken, maxBytes));
        }
        input.readBytes(text, length, taken);
        length += taken;
    }

    private static boolean isSpace(byte next) {
        return next == ' ' || next == '\n' || next == '\r' || next == '\t';
    }

    private boolean continues(byte next) {
        if (inString) {
            inString = escaped || next != '"';
            escaped = !escaped && next == '\\';
        } else if (next == '"') {
            inString = true;
        } else if (next == '}' || next == ']') {
            depth--;
        } else if ((next == '{' || next == '[') && ++depth > MAX_DEPTH) {
            throw RequestLimits.tooComplex().asRuntimeException();
        }
        return depth > 0;
    }

    boolean isComplete() {
        return length > 0 && depth == 0;
    }

    int length() {
        return length;
    }

    /** Returns the buffer, whose first {@link #length} bytes are the object, and begins the next object. */
    byte[] remove() {
        byte[] whole = text;
        text = NOTHING;
        length = 0;
        return whole;
    }
}
