/**
 * Model checking with real cores. It tries every order of messages, losses, timers, pauses, restarts and slow writes
 * within given bounds. The search is breadth first, so each violation comes with a shortest path.
 *
 * <p>The core is deterministic, so each step of a replica is computed once and cached. States are compared by every
 * field of the core, after the normalizations listed in {@code Merge}.
 *
 * <p>Results do not depend on clocks, threads or randomness: the same bounds give the same numbers.
 *
 * <p>The replicas' clocks are independent, so stable leadership is checked only for each replica separately. States are
 * stored as 64-bit hashes. With ten million states, the chance of a collision is about 1 in 100,000.
 *
 * <p>The search leaves out lease reads, the longer waits after a pause, the restart of a follower that has sent a read,
 * transfers, membership changes other than one demotion, snapshots, broken streams, slow log reads, delayed commit
 * notices and more than three voters. Random times always have their shortest length, and a restarted state machine is
 * empty.
 */
@NullMarked
package io.canvass.raft.exploration;

import org.jspecify.annotations.NullMarked;
