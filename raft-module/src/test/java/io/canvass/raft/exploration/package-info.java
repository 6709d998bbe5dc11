/**
 * Model checking with real cores. It tries every order of messages, losses, timers, pauses, restarts and slow writes
 * within given bounds. The search is breadth first, so each violation comes with a shortest path.
 * {@code docs/design/exploration.md} describes the model and which states are merged.
 *
 * <p>The core is deterministic, so each step of a replica is computed once and cached. States are compared by every
 * field of the core, after the normalizations listed in {@code Merge}.
 *
 * <p>Results do not depend on clocks, threads or randomness: the same bounds give the same numbers.
 */
@NullMarked
package io.canvass.raft.exploration;

import org.jspecify.annotations.NullMarked;
