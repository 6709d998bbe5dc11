package io.canvass.kv.e2e.benchmark;

import java.util.concurrent.ThreadLocalRandom;

import com.google.protobuf.ByteString;

/** The keys of the loads. A value begins with its key, and the rest is random, so that no store can compress it. */
final class Keys {
    /** The keys of a run without a size, and of an import. */
    static final int FEWEST = 10_000;

    static final int COUNT = Integer.getInteger("canvass.bench.keys", FEWEST);
    static final int VALUE_BYTES = Integer.getInteger("canvass.bench.value-size", 256);
    static final int FOLDERS = 1000;
    static final ByteString FROM = ByteString.copyFromUtf8("bench/");
    static final ByteString TO = ByteString.copyFromUtf8("bench0");

    /** A prime above every count. */
    private static final long STRIDE = 2_654_435_761L;

    private Keys() {}

    /** Gives each key once for the positions below {@link #COUNT}, in an order that is far from sorted. */
    static int loadedAt(int position) {
        return (int) (position * STRIDE % COUNT);
    }

    static ByteString name(int key) {
        return ByteString.copyFromUtf8("bench/" + (FOLDERS + key % FOLDERS) + "/" + (COUNT + key));
    }

    static int of(ByteString name) {
        String text = name.toStringUtf8();
        return Integer.parseInt(text.substring(text.lastIndexOf('/') + 1)) - COUNT;
    }

    static ByteString newValue(int key) {
        return newValue(name(key), VALUE_BYTES);
    }

    static ByteString newValue(ByteString name, int bytes) {
        byte[] value = new byte[bytes];
        ThreadLocalRandom.current().nextBytes(value);
        name.copyTo(value, 0);
        return ByteString.copyFrom(value);
    }

    static boolean isValueOf(int key, ByteString value) {
        return value.size() == VALUE_BYTES && value.startsWith(name(key));
    }
}
