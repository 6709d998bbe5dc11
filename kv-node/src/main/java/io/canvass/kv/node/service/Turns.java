package io.canvass.kv.node.service;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.Consumer;

import io.canvass.kv.node.support.tasks.GuardedScheduler;

/**
 * Limits how many waiting requests take a step at once, because one change can wake thousands. The others stay parked, in
 * order of arrival. Thread-safe.
 */
final class Turns {
    /** A step normally writes into an empty socket buffer, so a client that blocks it is far behind. */
    private static final Duration PATIENCE = Duration.ofMillis(250);

    private final Holders holders;
    private final Deque<Runnable> queue = new ArrayDeque<>();
    private final Deque<Runnable> urgent = new ArrayDeque<>();
    private int free;

    Turns(int count, GuardedScheduler timers) {
        this.free = count;
        this.holders = new Holders(timers, PATIENCE, this::hasQueue);
    }

    /** Calls {@code step} when it is the request's turn, with the action that ends the turn. It must not block. */
    void take(Admitted request, Consumer<Runnable> step) {
        Runnable begin = () -> {
            holders.add(request);
            step.accept(() -> end(request));
        };
        if (takeOrQueue(begin, request)) {
            begin.run();
        } else {
            holders.shortage();
        }
    }

    private synchronized boolean takeOrQueue(Runnable begin, Admitted request) {
        if (free == 0) {
            (request.isUrgent() ? urgent : queue).add(begin);
            return false;
        }
        free--;
        return true;
    }

    private void end(Admitted request) {
        holders.remove(request);
        // Use another thread, because a request that has ended passes its turn on at once.
        next().ifPresent(request.host()::execute);
    }

    private synchronized Optional<Runnable> next() {
        if (!hasQueue()) {
            free++;
        }
        return Optional.ofNullable(urgent.isEmpty() ? queue.poll() : urgent.poll());
    }

    private synchronized boolean hasQueue() {
        return !queue.isEmpty() || !urgent.isEmpty();
    }
}
