/**
 * Replicates an application's in-memory state: implement {@link io.canvass.raft.embed.ReplicatedState} and start a
 * {@link io.canvass.raft.embed.Replica}. This package wires the library's other packages together, and none of them
 * depends on it.
 */
@NullMarked
package io.canvass.raft.embed;

import org.jspecify.annotations.NullMarked;
