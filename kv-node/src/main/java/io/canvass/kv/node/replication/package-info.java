/**
 * Runs reads and writes on this node's replica, forwards writes to the leader, and provides
 * the calls that other packages make to peers.
 *
 * <p>Read {@code Replication} and {@code ReplicatedStore}, then {@code ReadAttempt} and {@code WriteAttempt}. A forwarded write
 * goes from {@code ForwardClient} to the leader's {@code ForwardService}, and {@code WriteFates} learns its outcome.
 * {@code SpaceGuard} refuses writes when a disk is low.
 */
@NullMarked
package io.canvass.kv.node.replication;

import org.jspecify.annotations.NullMarked;
