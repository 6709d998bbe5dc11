/**
 * Starts this node. {@code ReplicaConfiguration} checks the ports, and {@code Replica} opens the state, the log and the peer
 * port. {@code Bootstrapper} decides how a first start begins, while {@code StartingHttp} answers the probes.
 */
@NullMarked
package io.canvass.kv.node.replication.startup;

import org.jspecify.annotations.NullMarked;
