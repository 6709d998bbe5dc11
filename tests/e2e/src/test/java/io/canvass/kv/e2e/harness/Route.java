package io.canvass.kv.e2e.harness;

/** Chooses the node for each request. */
public interface Route {
    /** The node for the next request, as its base URL. */
    String next();

    /** Reports the result of a request. */
    void settled(String url, Http.Reply reply, long nanos);
}
