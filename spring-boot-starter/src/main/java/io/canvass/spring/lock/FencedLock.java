package io.canvass.spring.lock;

import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;

import io.canvass.client.CanvassException;
import io.canvass.client.CanvassLock;
import io.canvass.client.HeldLock;

/**
 * A fair, reentrant lock across processes, renewed while it is held. Its methods throw a {@link CanvassException} if the store
 * is unavailable. If the lock was lost, a {@link ConcurrentModificationException} is thrown by any attempt to lock it again and
 * by the last {@link #unlock}.
 */
public final class FencedLock implements Lock {
    private static final Duration FOREVER = Duration.ofNanos(Long.MAX_VALUE);

    private final String name;
    private final CanvassLock lock;
    private final Map<Owner, Hold> holds;

    record Owner(String lock, Thread thread) {}

    record Hold(HeldLock held, long count) {}

    FencedLock(String name, CanvassLock lock, Map<Owner, Hold> holds) {
        this.name = name;
        this.lock = lock;
        this.holds = holds;
    }

    /**
     * Returns the current thread's handle for this lock, which provides the fencing token and reports if the lock is lost.
     *
     * @throws IllegalMonitorStateException if this thread has not locked it
     */
    public HeldLock held() {
        return hold().held();
    }

    @Override
    public void lock() {
        acquireUninterruptibly(FOREVER);
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        acquire(FOREVER);
    }

    @Override
    public boolean tryLock() {
        return acquireUninterruptibly(Duration.ZERO);
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        return acquire(Duration.ofNanos(unit.toNanos(time)));
    }

    private boolean acquireUninterruptibly(Duration wait) {
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return acquire(wait);
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private boolean acquire(Duration wait) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        Hold hold = holds.get(owner());
        if (hold != null) {
            requireHeld(hold.held().isHeld());
            holds.put(owner(), new Hold(hold.held(), hold.count() + 1));
            return true;
        }
        try {
            Optional<HeldLock> acquired = lock.acquire(wait);
            acquired.ifPresent(held -> holds.put(owner(), new Hold(held, 1)));
            return acquired.isPresent();
        } catch (CanvassException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException(e.getMessage());
            }
            throw e;
        }
    }

    @Override
    public void unlock() {
        Hold hold = hold();
        if (hold.count() > 1) {
            holds.put(owner(), new Hold(hold.held(), hold.count() - 1));
            return;
        }
        holds.remove(owner());
        boolean wasHeld = hold.held().isHeld();
        Releases.release(name, hold.held()::close);
        requireHeld(wasHeld);
    }

    @Override
    public Condition newCondition() {
        throw new UnsupportedOperationException("Canvass locks do not support newCondition()");
    }

    private void requireHeld(boolean held) {
        if (!held) {
            throw new ConcurrentModificationException("The lock \"" + name + "\" was lost. Another owner may have held it since.");
        }
    }

    private Owner owner() {
        return new Owner(name, Thread.currentThread());
    }

    private Hold hold() {
        Hold hold = holds.get(owner());
        if (hold == null) {
            throw new IllegalMonitorStateException("This thread does not hold the lock \"" + name + "\"");
        }
        return hold;
    }
}
