package io.canvass.raft.simulation;

import java.util.List;
import java.util.function.LongPredicate;

import io.canvass.raft.core.Entry;
import io.canvass.raft.core.LogPosition;

/** A service that runs in each simulated process, and starts the replica itself. */
public interface Application {
    /** The protocol version with which a server is about to start. */
    int versionOf(int server, boolean hasNewDisk);

    /** Starts the service in a new process. It must call {@link Server#startReplica}. */
    void start(Server server);

    /** Whether this server takes and relays detours. Runs without an application have none. */
    boolean takesDetours(int server);

    /** How many entries a leader may hold for its peers, beyond those that every replica keeps. */
    int heldEntries();

    /** The connections that one server has opened to another were reset. */
    void reset(int from, int to);

    /** What the replica applies its entries to. The simulator adds delays, and carries snapshots by their position. */
    interface State<R> {
        long applied();

        /** Equal on all replicas after the same entry. */
        long hash();

        /** Applies at least the first entry, and returns a result for each that it has applied. */
        List<R> apply(List<Entry> entries, LongPredicate awaited);

        boolean hasWaiters();

        default long timeMillis() {
            return 0;
        }

        /** Keeps a copy of the state, which is at this position, for any replica to install. */
        default void checkpoint(LogPosition position) {}

        void install(LogPosition position);

        /** The process has ended. */
        void drop();
    }
}
