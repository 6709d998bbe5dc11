package io.canvass.kv.replica;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A lock that request threads share with the peer port's thread, which also sends heartbeats. An ordinary lock wakes only its
 * first waiter. If that is a virtual thread, it continues after all others that are ready to run, which takes seconds on an
 * overloaded node. So a platform thread that waits here looks every millisecond whether the lock is free.
 */
final class ImpatientLock {
    private final ReentrantLock lock = new ReentrantLock();

    void lock() {
        if (Thread.currentThread().isVirtual()) {
            lock.lock();
            return;
        }
        boolean interrupted = false;
        boolean held = lock.tryLock();
        while (!held) {
            try {
                held = lock.tryLock(1, TimeUnit.MILLISECONDS);
            } catch (InterruptedException _) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    void unlock() {
        lock.unlock();
    }
}
