/**
 * Deterministic simulation of a whole cluster on one thread, in virtual time. Disks lose unsynced writes, the network
 * delays, loses, duplicates and reorders messages, and processes pause and crash. Observers check the messages and
 * writes instead of trusting the core's own state.
 *
 * <p>Code here must not use the wall clock, free-running threads or unseeded randomness: the same seed must give
 * exactly the same run.
 *
 * <p>A run has 1 to 7 voters, and may have observers, older peers, lease reads and clock drift of up to 20%. Within 20
 * election timeouts after its faults end, a write must reach every replica. Overlapping faults allow no tighter limits,
 * so {@code ProgressRun} and {@code UplinkRun} check progress under a single fault.
 *
 * <p>Simulated disks write each batch atomically, and only a minority of voters lose disks. Torn files, copied
 * directories, TLS and excessive clock drift have separate tests. The simulator does not check that a new leader
 * extends every lease by an election timeout.
 */
@NullMarked
package io.canvass.raft.simulation;

import org.jspecify.annotations.NullMarked;
