package io.canvass.kv.store;

import java.util.List;
import java.util.function.Supplier;

import io.canvass.kv.store.model.AuthState;
import io.canvass.kv.store.model.StoreState;
import io.canvass.proto.kv.v1.Ticket;

/** Receives applied changes on the apply thread, after they are visible to readers. Methods must not block or throw. */
public interface StoreObserver {
    /** @param leaseChanges in the order in which they happened */
    void applied(StoreState state, List<LeaseChange> leaseChanges);

    /**
     * These tickets reached the front of their queue or were removed. A token is a revision, so it identifies a ticket
     * among all locks and elections. Called after {@link #applied} for the same entries.
     *
     * @param tokens never empty, and may contain duplicates
     */
    default void ticketsChanged(List<Long> tokens) {}

    /** These waiting tickets reached the front of their queue. Called after {@link #ticketsChanged}. */
    default void turnsCame(List<Ticket> holders) {}

    /**
     * Offers the feed of a small batch from memory, before {@link #applied}. Other batches are not offered.
     *
     * @param revisions all revisions after {@code afterRevision}; never empty, and without previous values
     */
    default void changed(long afterRevision, Supplier<List<KvQueries.RevisionChanges>> revisions) {}

    /** Roles or principals changed. Called before {@link #applied} or {@link #installed}. */
    default void authChanged(AuthState auth) {}

    /**
     * The oldest revision whose state this observer still reads with {@link KvQueries#retainedChanges}. Compacted history is
     * deleted only up to it, so it must advance without waiting for a client. Called on any thread.
     */
    default long neededRevision() {
        return Long.MAX_VALUE;
    }

    /** Whether requests wait for this observer to receive a change. Called often, on any thread. */
    default boolean hasWaiters() {
        return false;
    }

    /** A snapshot replaced the state. No entry is applied until this method returns. */
    void installed(StoreState state);
}
