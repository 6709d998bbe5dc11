package io.canvass.kv.e2e.benchmark;

import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

import static java.util.Objects.requireNonNull;

/** Sends calls and times them. One thread sends all calls and completes their futures. */
final class Load implements AutoCloseable {
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(20);

    interface Call {
        /**
         * Does not block. The future fails with an {@link AssertionError} if the answer is wrong.
         *
         * @param turn counts the calls, and so selects the node
         */
        CompletableFuture<?> send(int turn);
    }

    private final ScheduledExecutorService loop;
    private final LongConsumer ended;
    private final Tally tally = new Tally(System.nanoTime());
    private final CountDownLatch drained = new CountDownLatch(1);
    private int turn;
    private int maxCalls = Integer.MAX_VALUE;
    /** The calls in flight, and one more while the load runs. */
    private int open = 1;
    private boolean ending;
    /** When the latest call was due. */
    private long latestDueNanos;

    Load(ScheduledExecutorService loop) {
        this(loop, _ -> {});
    }

    /** @param ended gets the number of calls */
    Load(ScheduledExecutorService loop, LongConsumer ended) {
        this.ended = ended;
        this.loop = loop;
    }

    /** Each caller sends its next call when it has an answer. */
    Load closed(int callers, Call call) {
        for (int i = 0; i < callers; i++) {
            loop.execute(() -> repeat(call));
        }
        return this;
    }

    /** Like {@link #closed}, until this many calls have ended. Each call needs its own time limit. */
    Tally complete(int calls, int callers, Call call) throws InterruptedException {
        maxCalls = calls;
        closed(callers, call).drained.await();
        ended.accept(turn);
        return tally;
    }

    /** Independent arrivals, which are the same in each run. */
    Load atRandom(int perSecond, Call call) {
        SplittableRandom random = new SplittableRandom(perSecond);
        schedule(System.nanoTime(), () -> (long) (random.nextExponential() * 1e9 / perSecond), call);
        return this;
    }

    Load evenly(int perSecond, Call call) {
        schedule(System.nanoTime(), () -> TimeUnit.SECONDS.toNanos(1) / perSecond, call);
        return this;
    }

    /** Times a second outcome of the call that is being sent. Only {@link Call#send} may call this. */
    void timeAlso(CompletableFuture<?> outcome, Tally other) {
        time(outcome, latestDueNanos, other, () -> {});
    }

    /** Also waits for the calls in flight. */
    Tally endAfter(Duration length) throws InterruptedException {
        Thread.sleep(length);
        close();
        if (!drained.await(ANSWER_LIMIT.toSeconds(), TimeUnit.SECONDS)) {
            throw new IllegalStateException("A call had no answer in " + ANSWER_LIMIT.toSeconds() + " s");
        }
        ended.accept(turn);
        return tally;
    }

    @Override
    public void close() {
        loop.execute(() -> {
            if (!ending) {
                ending = true;
                release();
            }
        });
    }

    private void repeat(Call call) {
        if (turn == maxCalls) {
            close();
        } else if (!ending) {
            send(call, System.nanoTime(), () -> loop.execute(() -> repeat(call)));
        }
    }

    /** A call is timed from when it was due, so that a stall counts for every call that it delays. */
    private void schedule(long dueNanos, LongSupplier gapNanos, Call call) {
        var _ = loop.schedule(() -> {
            long next = dueNanos;
            while (!ending && next - System.nanoTime() <= 0) {
                send(call, next, () -> {});
                next += gapNanos.getAsLong();
            }
            if (!ending) {
                schedule(next, gapNanos, call);
            }
        }, dueNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    }

    private void send(Call call, long dueNanos, Runnable then) {
        latestDueNanos = dueNanos;
        time(call.send(turn++), dueNanos, tally, then);
    }

    private void time(CompletableFuture<?> outcome, long dueNanos, Tally into, Runnable then) {
        open++;
        var _ = outcome.whenComplete((_, error) -> {
            if (error == null) {
                into.answered(dueNanos, System.nanoTime());
            } else {
                into.failed(error instanceof CompletionException ? requireNonNull(error.getCause()) : error);
            }
            release();
            then.run();
        });
    }

    private void release() {
        if (--open == 0) {
            drained.countDown();
        }
    }
}
