package io.canvass.kv.e2e.benchmark;

import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;

/** The keys of the loads. A value begins with its key, and the rest is random, so that no store can compress it. */
final class Keys {
    static final int COUNT = 10_000;
    static final int VALUE_BYTES = 256;
    static final ByteString FROM = ByteString.copyFromUtf8("bench/");
    static final ByteString TO = ByteString.copyFromUtf8("bench0");

    private static final List<ByteString> NAMES =
            IntStream.range(COUNT, 2 * COUNT).mapToObj(number -> ByteString.copyFromUtf8(FROM.toStringUtf8() + number)).toList();

    private Keys() {}

    static int any() {
        return ThreadLocalRandom.current().nextInt(COUNT);
    }

    static ByteString name(int key) {
        return NAMES.get(key);
    }

    static ByteString newValue(int key) {
        byte[] value = new byte[VALUE_BYTES];
        ThreadLocalRandom.current().nextBytes(value);
        name(key).copyTo(value, 0);
        return ByteString.copyFrom(value);
    }

    static boolean isValueOf(int key, ByteString value) {
        return value.size() == VALUE_BYTES && value.startsWith(name(key));
    }
}
