package io.canvass.kv.http.request;

import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

import io.canvass.kv.node.support.logging.RequestScope;

/**
 * Runs long CPU or disk work on a platform thread. Virtual threads share a few carriers and are not preempted, so such work
 * would delay other requests.
 */
public final class LongWork {
    private LongWork() {}

    /** Lets other virtual threads run. Call it between slices of long work. */
    @SuppressWarnings("ThreadPriorityCheck") // Only for fairness; correctness does not depend on it.
    public static void yieldCarrier() {
        Thread.yield();
    }

    /**
     * Runs the task with the current request ID and waits for it. An interrupt is passed on to the task. The caller must
     * limit the number of tasks.
     */
    public static <T> T call(String name, Callable<T> task) throws IOException {
        FutureTask<T> future = new FutureTask<>(RequestScope.carried(task));
        Thread worker = Thread.ofPlatform().name(name).daemon(true).start(future);
        try {
            return future.get();
        } catch (InterruptedException e) {
            worker.interrupt();
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted while waiting for " + name, e);
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case IOException failure -> throw failure;
                case RuntimeException failure -> throw failure;
                case Error failure -> throw failure;
                case null, default -> throw new IllegalStateException(name + " failed", e);
            }
        }
    }
}
