package io.canvass.raft.runtime;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongPredicate;

import io.canvass.raft.core.Entry;

/**
 * The application state that a cluster replicates. While the replica runs, methods are called on the apply thread
 * unless they say otherwise.
 *
 * <p>Applying must be deterministic, so that the same log produces the same state on every replica. It must not depend
 * on a clock, randomness, hash iteration order or the environment.
 *
 * @param <R> the result of applying one command
 */
public interface StateMachine<R> extends AutoCloseable {
    /** The last applied index that is durable. Called at startup. */
    long appliedIndex();

    /**
     * Applies committed entries, which arrive in order and without gaps. Entries other than COMMAND only advance the
     * applied index. Each index is delivered once; after a restart, delivery resumes after {@link #appliedIndex}.
     *
     * @return one result per entry, in order; results for entries other than COMMAND are ignored
     * @throws RuntimeException to halt the replica, with the message as the reason
     */
    List<R> apply(List<Entry> entries);

    /**
     * Like {@link #apply(List)}, but lets the state machine limit the memory used by results. The replica calls this
     * method.
     *
     * @param awaited whether a local caller is waiting for the result at an index; other results need not be built
     * @return one result per applied entry, in order, and at least one. If the method stops early, the replica delivers
     *     these results and passes the remaining entries again
     * @throws RuntimeException to halt the replica
     */
    default List<R> apply(List<Entry> entries, LongPredicate awaited) {
        return apply(entries);
    }

    /**
     * The highest timestamp of any applied command, in milliseconds since 1970, or 0 if unknown. Called at startup and
     * after {@link #install}, so that the timestamps of new entries continue from it.
     */
    default long timeMillis() {
        return 0;
    }

    /**
     * Whether local callers wait for entries to be applied, as a watch does. A follower then asks its leader to send commits without
     * the commit delay. Called often on the core thread, so it must be cheap, and must not block or throw.
     */
    default boolean hasWaiters() {
        return false;
    }

    /**
     * Makes everything applied so far durable. Called on other threads, concurrently with {@code apply}.
     *
     * @return the last durable index; {@link #appliedIndex} must never be lower afterwards
     */
    long flush();

    /**
     * Writes a consistent copy of the applied state into an empty directory. No entries are applied during the call, so
     * it should be quick.
     */
    void checkpoint(Path directory);

    /**
     * Verifies a {@link #checkpoint} before it is used. Called on another thread, and may be slow. A state machine
     * without checksums need not override it.
     *
     * @throws RuntimeException if the copy is corrupt; it is then discarded
     */
    default void verify(Path copy) {}

    /**
     * Lets the state machine keep disk space free. Called on another thread, before each part of a peer's snapshot.
     *
     * @param bytes the part of the snapshot that is still to be written
     * @throws IOException to refuse the snapshot for now, with the message as the reason
     */
    default void admitSnapshot(long bytes) throws IOException {}

    /** Atomically replaces the state with a checkpoint. A crash must leave either the old or the new state. */
    void install(Path directory);

    @Override
    void close();
}
