package io.canvass.raft.runtime;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;

/** Lets tests outside this package replace a node's clocks and threads and observe its core's steps. */
public abstract class VirtualHost implements Host {
    @Override
    public ScheduledExecutorService newLoop(String name) {
        return new VirtualLoop(this, name, this::nanoTime);
    }

    @Override
    public void execute(Runnable task) {
        newThread("task", task).start();
    }

    @Override
    public boolean tryAcquire(Semaphore from, int permits, long nanos) throws InterruptedException {
        boolean taken = from.tryAcquire(permits, 0, TimeUnit.NANOSECONDS);
        if (taken || nanos <= 0) {
            return taken;
        }
        // Only a wait without a limit keeps the thread's place in the queue, so another thread ends it.
        Thread waiter = Thread.currentThread();
        CompletableFuture<Boolean> inTime = new CompletableFuture<>();
        execute(() -> {
            if (!isDoneWithin(inTime, nanos) && inTime.complete(false)) {
                waiter.interrupt();
            }
        });
        try {
            from.acquire(permits);
            return true;
        } catch (InterruptedException e) {
            if (inTime.isDone()) {
                return false;
            }
            throw e;
        } finally {
            if (!inTime.complete(true)) {
                boolean _ = Thread.interrupted();
            }
        }
    }

    @Override
    public <T> T get(Future<T> future, long nanos) throws InterruptedException, ExecutionException, TimeoutException {
        if (!isDoneWithin((CompletableFuture<T>) future, nanos) && !Thread.currentThread().isInterrupted()) {
            throw new TimeoutException();
        }
        return future.get();
    }

    private boolean isDoneWithin(CompletableFuture<?> future, long nanos) {
        Thread waiter = Thread.currentThread();
        long begun = nanoTime();
        var _ = future.handle((_, _) -> {
            LockSupport.unpark(waiter);
            return true;
        });
        while (!future.isDone() && !waiter.isInterrupted() && nanoTime() - begun < nanos) {
            parkNanos(nanos - (nanoTime() - begun));
        }
        return future.isDone();
    }
}
