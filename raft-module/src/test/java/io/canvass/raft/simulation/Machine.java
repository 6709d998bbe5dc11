package io.canvass.raft.simulation;

import java.util.List;
import java.util.Optional;

import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.Entry;
import io.canvass.raft.runtime.Host;

/**
 * The simulator's view of a state machine: registers by key. Each process has its own instance. {@link Registers} is
 * the fastest implementation; a service can test its own with {@link MachineRuns}.
 */
public interface Machine extends AutoCloseable {
    long applied();

    /** Applies the next entries and returns one answer for each. */
    List<Answer> apply(List<Entry> entries);

    /** Like {@link #apply(List)}, with the replica's monotonic time. */
    default List<Answer> apply(List<Entry> entries, long nowNanos) {
        return apply(entries);
    }

    /** Called after replaying the entries that represent the stored state or an installed snapshot. */
    default void restored(long nowNanos) {}

    /** Called when this replica becomes the leader. */
    default void leads(long epoch, long nowNanos) {}

    /** Called when this replica is not, or is no longer, the leader. */
    default void follows() {}

    /** Called on the leader just before it proposes a client's command. */
    default void received(Bytes command, long nowNanos) {}

    /** The commands that the leader should propose itself. Polled every {@link Kind#tickNanos}. */
    default List<Bytes> due(long nowNanos) {
        return List.of();
    }

    /** Whether the service has callers that wait for entries. */
    default boolean hasWaiters() {
        return false;
    }

    /** A hash of the whole state. It must be equal on all replicas after the same entry. */
    long hash();

    Optional<Seen> get(String key);

    @Override
    void close();

    /** @param version used by a compare-and-set that compares versions instead of values */
    record Seen(String value, long version) {}

    /**
     * @param refused whether a compare-and-set failed
     * @param found the value that it found
     * @param result additional data for the service's own clients
     */
    record Answer(boolean refused, Optional<String> found, Bytes result) {
        public static final Answer DONE = new Answer(false, Optional.empty(), Bytes.EMPTY);
    }

    /** Creates machines and their commands. */
    interface Kind {
        /** Creates an empty machine, whose threads must come from the host. */
        Machine make(Host host);

        /** Whether closing or restoring a machine waits for real threads, which a simulated thread must not do. */
        default boolean waitsForRealThreads() {
            return false;
        }

        Bytes write(String key, String value);

        Bytes compareAndSet(String key, Seen expected, String value);

        /** Creates the client workload for one run. */
        default Workload workload(Workload.World world) {
            return new History(this);
        }

        /** How often to poll {@link Machine#due}; 0 for never. */
        default long tickNanos() {
            return 0;
        }
    }
}
