package io.canvass.kv.store;

/** The store's exceptions, for tests in other packages. */
public final class StoreFailures {
    private StoreFailures() {}

    public static StoreException busy() {
        return new BusyStoreException(StoreReads.MAX_READS);
    }

    public static StoreException damaged() {
        return StoreException.damaged("a test says so");
    }
}
