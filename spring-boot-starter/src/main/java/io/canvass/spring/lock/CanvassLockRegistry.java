package io.canvass.spring.lock;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Lock;

import io.canvass.client.CanvassClient;
import io.canvass.client.CanvassLock;
import org.jspecify.annotations.Nullable;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.integration.util.CheckedCallable;
import org.springframework.integration.util.CheckedRunnable;
import org.springframework.util.ClassUtils;

/** Spring Integration's locks in Canvass. The registry keeps state only for locks that are held, so it needs no expiry. Thread-safe. */
public final class CanvassLockRegistry implements LockRegistry<Lock> {
    private static final boolean HAS_DISTRIBUTED_LOCK =
            ClassUtils.isPresent("org.springframework.integration.support.locks.DistributedLock", LockRegistry.class.getClassLoader());

    private final CanvassClient client;
    private final LockProperties properties;
    private final Map<FencedLock.Owner, FencedLock.Hold> holds = new ConcurrentHashMap<>();

    public CanvassLockRegistry(CanvassClient client, LockProperties properties) {
        this.client = client;
        this.properties = properties;
    }

    /** @param lockKey its {@code toString} names the lock in up to 1 KiB, and must be the same in all processes */
    @Override
    public FencedLock obtain(Object lockKey) {
        String name = properties.name("", String.valueOf(lockKey));
        CanvassLock lock = client.lock(name).ttl(properties.ttl());
        return HAS_DISTRIBUTED_LOCK ? DistributedFencedLock.of(name, lock, holds) : new FencedLock(name, lock, holds);
    }

    /**
     * Runs the task under a lock with a TTL other than {@code canvass.lock.ttl}.
     *
     * @param ttl how long the lock outlives a crashed holder, from 1 s to 1 day
     * @throws TimeoutException if the lock was not acquired within {@code waitTime}
     */
    public <T extends @Nullable Object, E extends Throwable> T executeLocked(Object lockKey, Duration waitTime, Duration ttl, CheckedCallable<T, E> task)
            throws E, InterruptedException, TimeoutException {
        FencedLock lock = obtain(lockKey);
        if (!lock.tryLock(waitTime, ttl)) {
            throw new TimeoutException("The lock \"" + lockKey + "\" was not acquired within " + waitTime);
        }
        try {
            return task.call();
        } finally {
            lock.unlock();
        }
    }

    /** Like {@link #executeLocked(Object, Duration, Duration, CheckedCallable)}, for a task without a result. */
    public <E extends Throwable> void executeLocked(Object lockKey, Duration waitTime, Duration ttl, CheckedRunnable<E> task)
            throws E, InterruptedException, TimeoutException {
        CheckedCallable<Boolean, E> callable = () -> {
            task.run();
            return true;
        };
        executeLocked(lockKey, waitTime, ttl, callable);
    }
}
