package io.canvass.kv.store;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A lock that requests share with the node's own threads. A release wakes only the first waiter, and in a burst, a virtual thread
 * runs seconds later. So each other thread tries again by itself.
 *
 * <p>A request must not spin with {@code Thread.yield} instead, because a virtual thread that holds the lock may then
 * never run again.
 */
public final class RequestLock {
    private static final long RETRY_MILLIS = 1;

    private final Lock lock = new ReentrantLock();
    private final Held held = lock::unlock;

    public interface Held extends AutoCloseable {
        @Override
        void close();
    }

    public Held hold() {
        if (Thread.currentThread().isVirtual() || !overtake()) {
            lock.lock();
        }
        return held;
    }

    /** Returns false, without the lock, if the thread is interrupted. */
    private boolean overtake() {
        try {
            boolean taken = false;
            while (!taken) {
                taken = lock.tryLock(RETRY_MILLIS, TimeUnit.MILLISECONDS);
            }
            return true;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
