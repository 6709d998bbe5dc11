package io.canvass.raft.simulation;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.PriorityQueue;

/** The event queue of virtual time. Events with the same time run in the order in which they were scheduled. */
final class EventQueue {
    /** A longer queue indicates a leak. */
    static final int MAX_WAITING = 50_000;

    private record Item(long atNanos, long sequence, Runnable action) implements Comparable<Item> {
        @Override
        public int compareTo(Item other) {
            int byTime = Long.compare(atNanos, other.atNanos);
            return byTime != 0 ? byTime : Long.compare(sequence, other.sequence);
        }
    }

    private final PriorityQueue<Item> items = new PriorityQueue<>();
    private final Deque<Runnable> atOnce = new ArrayDeque<>();
    private boolean settling;
    private long now;
    private long asked;
    private long events;

    long now() {
        return now;
    }

    /** The number of events so far, used to locate a failure in a replay. */
    long events() {
        return events;
    }

    void in(long delayNanos, Runnable action) {
        at(now + delayNanos, action);
    }

    void at(long atNanos, Runnable action) {
        if (atNanos < now) {
            throw new IllegalArgumentException("It is " + now + " already, too late for " + atNanos);
        }
        if (items.size() >= MAX_WAITING) {
            throw new InvariantViolation("BoundedQueues", "more than " + MAX_WAITING + " events are waiting");
        }
        items.add(new Item(atNanos, ++asked, action));
    }

    /** Schedules the action at the current time. */
    void soon(Runnable action) {
        atOnce.addLast(action);
    }

    /** Runs all remaining events of the current time. */
    void settle() {
        if (settling) {
            return;
        }
        settling = true;
        try {
            for (Runnable next = atOnce.poll(); next != null; next = atOnce.poll()) {
                next.run();
            }
        } finally {
            settling = false;
        }
    }

    /** Runs the next event if it is due by this time. Otherwise advances the clock and returns false. */
    boolean runNext(long untilNanos) {
        Item next = items.peek();
        if (next == null || next.atNanos() > untilNanos) {
            now = Math.max(now, untilNanos);
            return false;
        }
        items.remove();
        now = next.atNanos();
        events++;
        next.action().run();
        settle();
        return true;
    }
}
