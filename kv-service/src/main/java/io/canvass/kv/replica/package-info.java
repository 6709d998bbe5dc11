/**
 * This node's replica. It connects the state machine to the Raft module, runs reads and writes, forwards writes to the
 * leader, and provides the calls that other packages make to peers.
 */
@NullMarked
package io.canvass.kv.replica;

import org.jspecify.annotations.NullMarked;
