package io.canvass.kv.server.tomcat.connection;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A few platform threads for liveness and readiness probes. Virtual threads run in the order of their arrival, so behind a
 * burst of requests a probe would time out, and a node that is only busy would be restarted.
 */
final class ProbeThreads {
    private static final int THREADS = 2;
    private static final List<ByteBuffer> REQUESTS = Stream.of(
                    "GET /livez", "GET /readyz", "GET /actuator/health/liveness", "GET /actuator/health/readiness",
                    "HEAD /livez", "HEAD /readyz", "OPTIONS / ")
            .map(start -> ByteBuffer.wrap(start.getBytes(StandardCharsets.US_ASCII)))
            .toList();

    private static final ScopedValue<Boolean> SERVING = ScopedValue.newInstance();
    /** A thread ends when it has had no work for a minute. */
    private static final Executor POOL = Executors.newCachedThreadPool(Thread.ofPlatform().name("kv-http-probe-", 1).daemon(true).factory());

    private final Semaphore free = new Semaphore(THREADS);

    static boolean isProbe(ByteBuffer input) {
        for (ByteBuffer start : REQUESTS) {
            if (input.remaining() >= start.remaining() && input.slice(input.position(), start.remaining()).equals(start)) {
                return true;
            }
        }
        return false;
    }

    static boolean isCurrent() {
        return SERVING.isBound();
    }

    /** Returns false if all threads are busy. */
    boolean tryToRun(Runnable probe) {
        if (!free.tryAcquire()) {
            return false;
        }
        POOL.execute(() -> {
            try {
                ScopedValue.where(SERVING, true).run(probe);
            } finally {
                free.release();
            }
        });
        return true;
    }

    void awaitIdle(long seconds) throws InterruptedException {
        if (free.tryAcquire(THREADS, seconds, TimeUnit.SECONDS)) {
            free.release(THREADS);
        }
    }
}
