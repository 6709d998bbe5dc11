package io.canvass.kv.etcd.differential;

import java.nio.charset.StandardCharsets;
import java.util.Comparator;

import com.google.protobuf.ByteString;

/** Keys and ranges in etcd's notation. */
final class Keys {
    static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();
    /** As a range's end, it means that there is no upper bound. */
    static final ByteString ZERO = of("\0");

    private Keys() {}

    /** Each character is one byte. */
    static ByteString of(String text) {
        return ByteString.copyFrom(text, StandardCharsets.ISO_8859_1);
    }

    static ByteString prefixEnd(ByteString prefix) {
        for (int i = prefix.size() - 1; i >= 0; i--) {
            if (prefix.byteAt(i) != (byte) 0xff) {
                return prefix.substring(0, i).concat(ByteString.copyFrom(new byte[] {(byte) (prefix.byteAt(i) + 1)}));
            }
        }
        return ZERO;
    }

    static boolean covers(ByteString start, ByteString end, ByteString key) {
        return end.isEmpty()
                ? key.equals(start)
                : ORDER.compare(key, start) >= 0 && (end.equals(ZERO) || ORDER.compare(key, end) < 0);
    }
}
