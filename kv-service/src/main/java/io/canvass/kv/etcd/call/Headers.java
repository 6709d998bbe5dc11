package io.canvass.kv.etcd.call;

import io.canvass.proto.etcd.ResponseHeader;

/**
 * Makes response headers, and keeps this node from going back behind a revision that it has returned. A follower can answer a
 * write before it has applied it, which etcd never does. Thread-safe.
 */
public interface Headers {
    /** The header of a response at this revision, which counts as returned from now on. Never blocks. */
    ResponseHeader at(long revision);

    /** The header at this node's revision, or at the highest returned revision if that is higher. Never blocks. */
    ResponseHeader now();

    /** Whether this node has applied every revision that it has returned. Never blocks. */
    boolean isCaughtUp();

    /** Waits until this node has applied every revision that it has returned so far. Call it inside a request. */
    void awaitReturned();
}
