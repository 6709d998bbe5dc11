package io.canvass.client;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

import org.jspecify.annotations.Nullable;

/**
 * Queues a client's waiters for each lock and owner, in order of arrival. The waiters share one {@link Acquisition}, and its grant goes to
 * the first of them. The next acquisition joins the end of the store's queue, so other clients get their turns. A queue exists
 * only while it has waiters. Thread-safe.
 */
// Callbacks complete the waiters' results, so their own futures are not needed.
@SuppressWarnings("FutureReturnValueIgnored")
final class LocalQueues {
    /** Short enough that deadlines in nanoseconds do not overflow. */
    private static final Duration FOREVER = Duration.ofDays(36_500);

    private final Calls calls;
    // Guarded by this, as are the queues. No future is completed and no request is sent under that monitor.
    private final Map<List<Object>, Queue> queues = new HashMap<>();

    private record Waiter(CanvassLock lock, Duration time, long sinceNanos, @Nullable Thread thread, CompletableFuture<Optional<HeldLock>> result) {
        Duration left() {
            return time.isZero() ? time : Duration.ofNanos(Math.max(1, time.toNanos() - (System.nanoTime() - sinceNanos)));
        }
    }

    /** @param timed whether the acquisition ends with the wait of {@code first}, instead of lasting while anybody waits */
    private record Turn(Acquisition acquisition, Waiter first, boolean timed) {}

    private static final class Queue {
        final List<Object> id;
        final Set<Waiter> waiters = new LinkedHashSet<>();
        @Nullable Turn turn;

        Queue(List<Object> id) {
            this.id = id;
        }
    }

    LocalQueues(Calls calls) {
        this.calls = calls;
    }

    /** @param thread the thread that will work under the lock, if it is known */
    CompletableFuture<Optional<HeldLock>> join(CanvassLock lock, Duration wait, @Nullable Thread thread) {
        Duration time = bounded(wait);
        Waiter waiter = new Waiter(lock, time, System.nanoTime(), thread, new CallFuture<>());
        Queue queue;
        Runnable next;
        synchronized (this) {
            if (time.isZero() && queues.containsKey(lock.id())) {
                return CompletableFuture.completedFuture(Optional.empty());
            }
            queue = time.isZero() ? new Queue(lock.id()) : queues.computeIfAbsent(lock.id(), Queue::new);
            queue.waiters.add(waiter);
            next = advance(queue);
        }
        waiter.result().whenComplete((held, failure) -> leave(queue, waiter));
        if (!time.isZero()) {
            limit(queue, waiter);
        }
        next.run();
        return waiter.result();
    }

    static Duration bounded(Duration wait) {
        return wait.isNegative() ? Duration.ZERO : wait.compareTo(FOREVER) > 0 ? FOREVER : wait;
    }

    synchronized int size() {
        return queues.size();
    }

    private void limit(Queue queue, Waiter waiter) {
        try {
            Future<?> timer = calls.timer().schedule(() -> timedOut(queue, waiter), waiter.left().toNanos(), TimeUnit.NANOSECONDS);
            waiter.result().whenComplete((held, failure) -> timer.cancel(false));
        } catch (RejectedExecutionException e) {
            // The client is closed, so the acquisition fails.
        }
    }

    private synchronized void timedOut(Queue queue, Waiter waiter) {
        Turn turn = queue.turn;
        boolean storeAnswers = turn != null && turn.timed() && turn.first().equals(waiter);
        if (!storeAnswers && queue.waiters.remove(waiter)) {
            Runnable next = advance(queue);
            calls.execute(() -> {
                next.run();
                waiter.result().complete(Optional.empty());
            });
        }
    }

    private void leave(Queue queue, Waiter waiter) {
        Runnable next;
        synchronized (this) {
            queue.waiters.remove(waiter);
            next = advance(queue);
        }
        next.run();
    }

    /** Gives a queue with waiters a turn, and removes an empty one. Returns what remains to be done outside the monitor. */
    private Runnable advance(Queue queue) {
        Turn current = queue.turn;
        if (queue.waiters.isEmpty()) {
            queues.remove(queue.id, queue);
            queue.turn = null;
            return current == null ? () -> {} : () -> current.acquisition().result().cancel(true);
        }
        if (current != null) {
            return () -> {};
        }
        Waiter first = queue.waiters.iterator().next();
        // If each waiter's timeout gave up the place, a queue of impatient waiters would never reach the front in the store.
        boolean alone = queue.waiters.size() == 1;
        Turn turn = new Turn(new Acquisition(calls, first.lock(), alone ? first.left() : FOREVER), first, alone);
        queue.turn = turn;
        return () -> {
            turn.acquisition().result().whenCompleteAsync(
                    (held, failure) -> ended(queue, turn, failure == null ? held.orElse(null) : null, failure), calls::execute);
            turn.acquisition().start();
        };
    }

    private void ended(Queue queue, Turn turn, @Nullable HeldLock held, @Nullable Throwable failure) {
        List<Waiter> served;
        Runnable next = () -> {};
        synchronized (this) {
            boolean current = turn.equals(queue.turn);
            served = current ? served(queue, turn, held) : List.of();
            if (current) {
                served.forEach(queue.waiters::remove);
                queue.turn = null;
                next = advance(queue);
            }
        }
        next.run();
        if (held != null && (served.isEmpty() || !grant(served.get(0), held))) {
            held.abandon();
        }
        for (Waiter waiter : served) {
            if (calls.holdings().isClosing()) {
                waiter.result().completeExceptionally(CanvassException.closed(CanvassException.Outcome.NOT_APPLIED));
            } else if (failure != null) {
                waiter.result().completeExceptionally(Results.reason(failure));
            } else {
                waiter.result().complete(Optional.empty());
            }
        }
    }

    /** The waiters that get the result of a turn. A failure may be due to the settings of the waiter that began the turn. */
    private List<Waiter> served(Queue queue, Turn turn, @Nullable HeldLock held) {
        if (calls.holdings().isClosing()) {
            return List.copyOf(queue.waiters);
        }
        Waiter first = queue.waiters.iterator().next();
        boolean fits = held == null ? first.equals(turn.first()) : first.lock().ttl().equals(turn.first().lock().ttl());
        return fits ? List.of(first) : List.of();
    }

    private boolean grant(Waiter waiter, HeldLock held) {
        // The thread is recorded before the check, so a concurrent close either sees the thread or is noticed here.
        held.handTo(waiter.thread());
        return !calls.holdings().isClosing() && waiter.result().complete(Optional.of(held));
    }
}
