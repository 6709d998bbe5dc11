package io.canvass.kv.node.replication;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

import io.canvass.kv.store.LeaseChange;
import io.canvass.kv.store.StoreObserver;
import io.canvass.kv.store.model.StoreState;
import org.jspecify.annotations.Nullable;

/**
 * Tracks requests that wait for this node to apply a revision. The apply thread only checks whether an awaited revision has
 * been reached, and another thread completes the requests. Thread-safe.
 */
final class AppliedRevisions implements StoreObserver {
    private final LongSupplier revision;
    private final Delays delays;
    private final ConcurrentSkipListMap<Place, CompletableFuture<Boolean>> waiting =
            new ConcurrentSkipListMap<>(Comparator.comparingLong(Place::revision).thenComparingLong(Place::number));
    private final AtomicLong numbers = new AtomicLong();

    /** @param number distinguishes requests that wait for the same revision */
    private record Place(long revision, long number) {}

    /** @param revision supplies the revision that readers currently see */
    AppliedRevisions(LongSupplier revision, Delays delays) {
        this.revision = revision;
        this.delays = delays;
    }

    boolean isReached(long wanted) {
        return revision.getAsLong() >= wanted;
    }

    /**
     * Completes with true when the store reaches the revision, or with false on timeout. The future can be cancelled.
     * The caller must limit the number of waiting requests.
     */
    CompletableFuture<Boolean> await(long wanted, long timeoutNanos) {
        Place place = new Place(wanted, numbers.incrementAndGet());
        CompletableFuture<Boolean> reached = new CompletableFuture<>();
        waiting.put(place, reached);
        Delays.Delayed deadline = delays.after(timeoutNanos, () -> end(place, false));
        // The revision may have been applied before this request was registered.
        if (isReached(wanted)) {
            end(place, true);
        }
        CompletableFuture<Boolean> _ = reached.whenComplete((_, _) -> {
            deadline.cancel();
            waiting.remove(place);
        });
        return reached;
    }

    @Override
    public boolean hasWaiters() {
        return !waiting.isEmpty();
    }

    @Override
    public void applied(StoreState state, List<LeaseChange> leaseChanges) {
        wakeIfDue(state.revision());
    }

    @Override
    public void installed(StoreState state) {
        wakeIfDue(state.revision());
    }

    private void wakeIfDue(long now) {
        if (isDue(waiting.firstEntry(), now)) {
            delays.execute(this::wake);
        }
    }

    private void wake() {
        long now = revision.getAsLong();
        Map.Entry<Place, CompletableFuture<Boolean>> first = waiting.firstEntry();
        while (first != null && isDue(first, now)) {
            end(first.getKey(), true);
            first = waiting.firstEntry();
        }
    }

    private static boolean isDue(Map.@Nullable Entry<Place, CompletableFuture<Boolean>> first, long now) {
        return first != null && first.getKey().revision() <= now;
    }

    /** Only the thread that removes the future completes it. */
    private void end(Place place, boolean isReached) {
        CompletableFuture<Boolean> reached = waiting.remove(place);
        if (reached != null) {
            reached.complete(isReached);
        }
    }
}
