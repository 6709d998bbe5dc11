package io.canvass.raft.simulation;

import io.canvass.raft.core.Effect;
import io.canvass.raft.core.Input;

/** Watches a run and checks invariants. Each method may throw {@link InvariantViolation}. */
interface Observer {
    /** A replica has started and has its initial role. */
    default void started(SimulatedReplica replica) {}

    /** A replica is about to step. */
    default void stepping(SimulatedReplica replica, Input input) {}

    /** A replica has stepped. */
    default void stepped(Step step) {}

    /** A replica has sent a message. */
    default void sent(SimulatedReplica from, Effect.Send send) {}

    /** The state of a replica was replaced by a snapshot's. */
    default void installed(SimulatedReplica replica) {}

    /** An index was handed to the state machine. */
    default void applied(SimulatedReplica replica, long index) {}
}
