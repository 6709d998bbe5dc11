package io.canvass.kv.http.request;

/** The limits of paged responses. */
public final class Pages {
    public static final int DEFAULT_ITEMS = 100;
    public static final int MAX_ITEMS = 1000;
    /** The default and maximum size of the keys and values in one page. */
    public static final long MAX_BYTES = 1 << 20;

    private Pages() {}

    /** Parses the {@code limit} parameter. */
    public static int limit(QueryParameters query) {
        return (int) query.count("limit", DEFAULT_ITEMS, MAX_ITEMS);
    }
}
