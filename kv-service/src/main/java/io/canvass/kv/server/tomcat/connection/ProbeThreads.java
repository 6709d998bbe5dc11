package io.canvass.kv.server.tomcat.connection;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * A few platform threads for liveness and readiness probes. Virtual threads run in the order of their arrival, so behind a
 * burst of requests a probe would time out, and a node that is only busy would be restarted.
 */
final class ProbeThreads {
    private static final int THREADS = 2;
    private static final int MAX_START_BYTES = 128;
    /** Settings can put a prefix before each path. The path of a key can end like that of a probe. */
    private static final Pattern START =
            Pattern.compile("(?:GET|HEAD) (?![^ ?]*?/v1/)[^ ?]*/(?:livez|readyz|liveness|readiness)[ ?/]|OPTIONS / ");

    private static final ScopedValue<Boolean> SERVING = ScopedValue.newInstance();
    /** A thread ends when it has had no work for a minute. */
    private static final Executor POOL = Executors.newCachedThreadPool(Thread.ofPlatform().name("kv-http-probe-", 1).daemon(true).factory());

    private final Semaphore free = new Semaphore(THREADS);

    static boolean isProbe(ByteBuffer input) {
        byte[] start = new byte[Math.min(input.remaining(), MAX_START_BYTES)];
        input.get(input.position(), start);
        return START.matcher(new String(start, StandardCharsets.ISO_8859_1)).lookingAt();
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
