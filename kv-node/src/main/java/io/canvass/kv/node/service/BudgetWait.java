package io.canvass.kv.node.service;

import java.time.Duration;

import org.jspecify.annotations.Nullable;

/** One request's wait for a budget, which another thread can end. Thread-safe. */
final class BudgetWait {
    private @Nullable Thread waiting;
    private boolean abandoned;

    interface Attempt {
        /** Returns whether it got the budget in this time. */
        boolean within(Duration time) throws InterruptedException;
    }

    /** Returns false if the time has passed, or the request was abandoned. */
    boolean run(Attempt attempt, Duration time) throws InterruptedException {
        synchronized (this) {
            if (abandoned) {
                return false;
            }
            waiting = Thread.currentThread();
        }
        try {
            return attempt.within(time);
        } catch (InterruptedException e) {
            if (isAbandoned()) {
                return false;
            }
            throw e;
        } finally {
            end();
        }
    }

    private synchronized boolean isAbandoned() {
        return abandoned;
    }

    private synchronized void end() {
        waiting = null;
        if (abandoned) {
            // The interrupt may have come too late for the wait, and must not reach the request's work.
            boolean _ = Thread.interrupted();
        }
    }

    synchronized boolean isWaiting() {
        return waiting != null;
    }

    /** Ends the current wait, and all later ones. */
    synchronized void abandon() {
        abandoned = true;
        if (waiting != null) {
            waiting.interrupt();
        }
    }
}
