package io.canvass.kv.etcd.call;

/** The cause of a status that a limit gave. A call that ends with it is counted and logged. The client never sees it. */
final class LimitReached extends Exception {
    private static final long serialVersionUID = 1L;

    private final String limit;

    /** @param limit the name of the setting or budget, or of a fixed limit */
    public LimitReached(String limit) {
        super(limit, null, false, false);
        this.limit = limit;
    }

    String limit() {
        return limit;
    }
}
