package io.canvass.kv.node.replication.startup;

import io.canvass.raft.storage.Formation;

/** Decides whether a node forms a cluster, joins one or reopens its data directory. */
@FunctionalInterface
public interface Bootstrapper {
    /**
     * Returns the identity with which to open the Raft directory. The data directory already exists. This may wait for
     * other nodes indefinitely, but stops when interrupted.
     *
     * @throws RuntimeException if the node cannot start; the message is for the operator
     */
    Formation formation();
}
