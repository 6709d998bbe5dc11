package io.canvass.spring.lock;

import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;

import io.canvass.client.CanvassException;
import io.canvass.client.CanvassLock;
import io.canvass.client.HeldLock;

/**
 * A fair, reentrant lock across processes, renewed while it is held. Its methods throw a {@link CanvassException} if the store
 * is unavailable. If the lock was lost, a {@link ConcurrentModificationException} is thrown by any attempt to lock it again and
 * by the last {@link #unlock}.
 *
 * <p>With Spring Integration 7 or later, every instance is also a {@code DistributedLock}.
 */
public sealed class FencedLock implements Lock permits DistributedFencedLock {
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
        if (!reenter()) {
            enter(lock.acquireUninterruptibly(FOREVER));
        }
    }

    /**
     * Like {@link #lock()}, with a TTL other than {@code canvass.lock.ttl}. A thread that already holds the lock keeps its TTL.
     *
     * @param ttl how long the lock outlives a crashed holder, from 1 s to 1 day
     */
    public void lock(Duration ttl) {
        withTtl(ttl).lock();
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        acquire(FOREVER);
    }

    @Override
    public boolean tryLock() {
        return reenter() || enter(lock.acquireUninterruptibly(Duration.ZERO));
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        return acquire(Duration.ofNanos(unit.toNanos(time)));
    }

    /** Like {@link #tryLock(long, TimeUnit)}, with a TTL as for {@link #lock(Duration)}. */
    public boolean tryLock(Duration waitTime, Duration ttl) throws InterruptedException {
        return withTtl(ttl).acquire(waitTime);
    }

    private FencedLock withTtl(Duration ttl) {
        LockProperties.checkTtl("The TTL of a lock", ttl);
        return new FencedLock(name, lock.ttl(ttl), holds);
    }

    private boolean acquire(Duration wait) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        try {
            return reenter() || enter(lock.acquire(wait));
        } catch (CanvassException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException(e.getMessage());
            }
            throw e;
        }
    }

    private boolean reenter() {
        Hold hold = holds.get(owner());
        if (hold == null) {
            return false;
        }
        requireHeld(hold.held().isHeld());
        holds.put(owner(), new Hold(hold.held(), hold.count() + 1));
        return true;
    }

    private boolean enter(Optional<HeldLock> acquired) {
        acquired.ifPresent(held -> holds.put(owner(), new Hold(held, 1)));
        return acquired.isPresent();
    }

    @Override
    public void unlock() {
        Hold hold = hold();
        if (hold.count() > 1) {
            holds.put(owner(), new Hold(hold.held(), hold.count() - 1));
            return;
        }
        holds.remove(owner());
        // If the store does not answer, only the local clock can tell.
        AtomicBoolean wasHeld = new AtomicBoolean(hold.held().isHeld());
        Releases.release(name, () -> wasHeld.set(hold.held().release()));
        requireHeld(wasHeld.get());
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
