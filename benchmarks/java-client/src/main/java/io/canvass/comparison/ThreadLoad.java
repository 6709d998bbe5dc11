package io.canvass.comparison;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;

/** Calls a Java client, with one thread for each caller. */
record ThreadLoad(Request put, Request get) implements Load {
    interface Request {
        Object send(String key) throws Exception;
    }

    void createKeys() throws Exception {
        for (int i = 0; i < KEYS; i++) {
            put.send("k" + i);
        }
    }

    @Override
    public Result run(Operation operation, int callers, Duration time) throws Exception {
        Request request = operation == Operation.PUT ? put : get;
        AtomicInteger next = new AtomicInteger();
        long begin = System.nanoTime();
        Callable<List<Long>> caller = () -> {
            List<Long> latencies = new ArrayList<>();
            do {
                long sent = System.nanoTime();
                request.send("k" + next.getAndIncrement() % KEYS);
                latencies.add(System.nanoTime() - sent);
            } while (System.nanoTime() - begin < time.toNanos());
            return latencies;
        };
        try (ExecutorService threads = Executors.newFixedThreadPool(callers)) {
            List<Long> all = new ArrayList<>();
            for (Future<List<Long>> latencies : threads.invokeAll(Collections.nCopies(callers, caller))) {
                all.addAll(latencies.get());
            }
            return Result.of(all, System.nanoTime() - begin);
        }
    }
}
