/**
 * The threads that drive the core, and the public API for embedding it: {@link io.canvass.raft.runtime.RaftNode} and
 * {@link io.canvass.raft.runtime.StateMachine}.
 *
 * <p>After those two, read {@code CoreLoop}, {@code LogWriter} and {@code Applier}. {@code Snapshots} and {@code ProgressWatch}
 * begin separate subjects.
 */
@NullMarked
package io.canvass.raft.runtime;

import org.jspecify.annotations.NullMarked;
