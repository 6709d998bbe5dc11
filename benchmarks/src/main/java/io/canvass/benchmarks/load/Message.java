package io.canvass.benchmarks.load;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A view of an encoded protobuf message, or of one of its byte strings. Nothing is copied, so checking a large response costs
 * little. A missing field reads as zero or empty. A malformed message throws {@link IllegalStateException}.
 */
final class Message {
    private static final int VARINT = 0;
    private static final int LENGTH_DELIMITED = 2;

    private final byte[] bytes;
    private final int from;
    private final int to;
    private int position;
    /** The number, or the length, of the field that was found last. */
    private long found;

    Message(byte[] bytes, int from, int to) {
        this.bytes = bytes;
        this.from = from;
        this.to = to;
    }

    int length() {
        return to - from;
    }

    boolean is(byte[] expected) {
        return Arrays.equals(bytes, from, to, expected, 0, expected.length);
    }

    /** The number at the end of a key. */
    int keyNumber() {
        int number = 0;
        for (int i = Math.max(from, to - RequestTemplate.DIGITS); i < to; i++) {
            number = number * 10 + bytes[i] - '0';
        }
        return number;
    }

    long number(int field) {
        position = from;
        return find(field, VARINT) ? found : 0;
    }

    Message first(int field) {
        position = from;
        return find(field, LENGTH_DELIMITED) ? new Message(bytes, position - (int) found, position) : new Message(bytes, 0, 0);
    }

    List<Message> all(int field) {
        List<Message> messages = new ArrayList<>();
        position = from;
        while (find(field, LENGTH_DELIMITED)) {
            messages.add(new Message(bytes, position - (int) found, position));
        }
        return messages;
    }

    private boolean find(int field, int type) {
        while (position < to) {
            long tag = varint();
            found = varint();
            if ((tag & 7) == LENGTH_DELIMITED && found >= 0 && found <= to - position) {
                position += (int) found;
            } else if ((tag & 7) != VARINT) {
                throw new IllegalStateException("The server sent a malformed message");
            }
            if (tag == (field << 3 | type)) {
                return true;
            }
        }
        return false;
    }

    private long varint() {
        long value = 0;
        for (int shift = 0; position < to; shift += 7) {
            byte b = bytes[position++];
            value |= (b & 0x7fL) << shift;
            if (b >= 0) {
                return value;
            }
        }
        throw new IllegalStateException("The server sent a truncated message");
    }

    /** Encodes a message, field by field. */
    static final class Builder {
        private final ByteArrayOutputStream out = new ByteArrayOutputStream();

        Builder number(int field, long value) {
            varint(field << 3 | VARINT);
            varint(value);
            return this;
        }

        Builder bytes(int field, byte[] value) {
            varint(field << 3 | LENGTH_DELIMITED);
            varint(value.length);
            out.writeBytes(value);
            return this;
        }

        byte[] build() {
            return out.toByteArray();
        }

        private void varint(long value) {
            long rest = value;
            for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
                out.write((int) rest | 0x80);
            }
            out.write((int) rest);
        }
    }
}
