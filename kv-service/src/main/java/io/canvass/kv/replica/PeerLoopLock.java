package io.canvass.kv.replica;

import java.util.concurrent.locks.ReentrantLock;

/**
 * A lock that requests share with the peer port's thread, and hold only briefly. A virtual thread never enters its queue. There
 * it would continue only after all others that are ready to run, and the heartbeats would wait behind it.
 */
final class PeerLoopLock {
    private final ReentrantLock lock = new ReentrantLock();

    @SuppressWarnings("ThreadPriorityCheck") // A virtual thread always yields.
    void lock() {
        if (!Thread.currentThread().isVirtual()) {
            lock.lock();
            return;
        }
        while (!lock.tryLock()) {
            Thread.yield();
        }
    }

    void unlock() {
        lock.unlock();
    }
}
