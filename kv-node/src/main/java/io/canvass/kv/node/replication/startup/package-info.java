/**
 * Starts this node's replica. {@code Replica} opens the state, the log and the peer port, and {@code Bootstrapper}
 * decides how a first start begins.
 */
@NullMarked
package io.canvass.kv.node.replication.startup;

import org.jspecify.annotations.NullMarked;
