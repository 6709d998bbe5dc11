package io.canvass.kv.node.service;

import java.util.Optional;

/** Tells both APIs when this node must send its waiting clients to another. Thread-safe and does no I/O. */
public interface Outages {
    /**
     * Why the node cannot serve, as a sentence without a full stop. Empty while it serves, and also if it only lacks a
     * leader, because no other node is then known to be better.
     */
    Optional<String> cannotServe();

    /** Why the node refuses every request that uses the store, as a sentence without a full stop. Cheap. */
    Optional<String> whyClientsAreRefused();

    /**
     * Whether the node has caught up after its start. Until then, its state may be older than what it has served
     * before.
     */
    boolean hasCaughtUp();
}
