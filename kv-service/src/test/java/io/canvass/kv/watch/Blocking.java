package io.canvass.kv.watch;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.canvass.kv.store.KvQueries;

/** Lets a test's thread wait for a watch or a change signal. */
final class Blocking {
    static final Watch.Meter UNMETERED = new Watch.Meter() {
        @Override
        public KvQueries.FeedPage read(Supplier<KvQueries.FeedPage> page) {
            return page.get();
        }

        @Override
        public void reserve(long bytes) {}
    };

    private Blocking() {}

    /** Polls again only after the watch has signalled, so a lost signal shows as a quiet result. */
    static WatchResult next(Watch watch, long timeoutNanos) throws InterruptedException {
        Semaphore ready = new Semaphore(0);
        watch.onReady(ready::release);
        WatchResult result = watch.poll();
        boolean idle = result instanceof WatchResult.Quiet && !watch.hasNext();
        return idle && ready.tryAcquire(timeoutNanos, TimeUnit.NANOSECONDS) ? watch.poll() : result;
    }

    static ChangeSignal.Outcome next(ChangeSignal signal, long timeoutNanos) throws InterruptedException {
        Semaphore ready = new Semaphore(0);
        signal.onReady(ready::release);
        ChangeSignal.Outcome outcome = signal.poll();
        return outcome == ChangeSignal.Outcome.QUIET && ready.tryAcquire(timeoutNanos, TimeUnit.NANOSECONDS) ? signal.poll() : outcome;
    }
}
