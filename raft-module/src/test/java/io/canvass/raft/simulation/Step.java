package io.canvass.raft.simulation;

import io.canvass.raft.core.HardState;
import io.canvass.raft.core.Input;
import io.canvass.raft.core.Outcome;
import io.canvass.raft.core.Role;

/**
 * One step of a replica, after the core ran and before its effects are performed.
 *
 * @param nowNanos virtual time
 * @param input the real input, before any injected fault altered it
 */
record Step(
        SimulatedReplica replica,
        long nowNanos,
        Input input,
        Role before,
        HardState stateBefore,
        Role after,
        HardState stateAfter,
        Outcome outcome) {}
