/**
 * Deterministic simulation of a whole cluster on one thread, in virtual time. Disks lose unsynced writes, the network
 * delays, loses, duplicates and reorders messages, and processes pause and crash. Observers check the messages and
 * writes instead of trusting the core's own state.
 *
 * <p>Code here must not use the wall clock, free-running threads or unseeded randomness: the same seed must give
 * exactly the same run.
 */
@NullMarked
package io.canvass.raft.simulation;

import org.jspecify.annotations.NullMarked;
