package io.canvass.kv.store;

/** Lets tests in other packages end a store as a crash does. */
public final class Crashes {
    private Crashes() {}

    public static void close(KvStore store) {
        store.closeWithoutFlush();
    }
}
