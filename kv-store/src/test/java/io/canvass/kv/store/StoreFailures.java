package io.canvass.kv.store;

import io.canvass.kv.store.model.BusyStoreException;
import io.canvass.kv.store.model.StoreException;

/** The store's exceptions and crashes, for tests in other packages. */
public final class StoreFailures {
    private StoreFailures() {}

    /** Closes the store without writing what it holds in memory. */
    public static void crash(KvStore store) {
        store.closeWithoutFlush();
    }

    public static StoreException busy() {
        return new BusyStoreException(BusyStoreException.LIMIT);
    }

    public static StoreException damaged() {
        return StoreException.damaged("a test says so");
    }
}
