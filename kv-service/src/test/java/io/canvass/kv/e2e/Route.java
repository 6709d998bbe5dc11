package io.canvass.kv.e2e;

/** Chooses the node for each request. */
interface Route {
    /** The node for the next request, as its base URL. */
    String next();

    /** Reports the result of a request. */
    void settled(String url, Http.Reply reply, long nanos);
}
