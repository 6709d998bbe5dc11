package io.canvass.raft.simulation;

import java.util.List;

import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.Entry;

/**
 * Generates the client commands of a run and checks their results. Commands depend only on the request numbers, so runs
 * are repeatable.
 */
public interface Workload {
    /** Global information that checks may use but clients do not have. */
    interface World {
        /** The time that each machine has measured since the run began, across restarts. */
        List<Long> machineNanos();
    }

    /** Returns the command for a new write. */
    Bytes write(long request);

    void read(long request);

    /** Called when the client receives the result of its write. */
    void answered(long request, Entry entry, Machine.Answer answer);

    /** Serves the read from this machine's current state. */
    void haveRead(long request, Machine machine);

    /** Discards a write that was definitely not applied, or a read that returned no result. */
    void forget(long request);

    /** Called when a leader proposes a command of its own. */
    default void due(int replica, long epoch, Bytes command) {}

    /** Called whenever any replica applies an entry, including replays after a restart. */
    default void applied(int replica, Entry entry, Machine.Answer answer) {}

    /** Called with a replica's state after a start, a snapshot installation or an applied batch. */
    default void stands(int replica, long life, Machine machine) {}

    /**
     * Called when a replica's process ends and its state machine is discarded. {@link #stands} reports the next state
     * machine.
     */
    default void crashed(int replica) {}

    /** @throws InvariantViolation if the clients' results are inconsistent */
    void requireKept();
}
