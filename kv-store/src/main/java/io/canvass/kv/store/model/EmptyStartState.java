package io.canvass.kv.store.model;

/** What the log says about a cluster that formed empty beside earlier backups. It only moves forward. */
public enum EmptyStartState {
    /** No node has found such a backup. */
    NONE,
    /** A node has found one, so all nodes refuse clients. */
    HELD,
    /** An admin has confirmed that the empty cluster is intended. */
    CONFIRMED
}
