package io.canvass.kv.node.service.streams;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

import io.canvass.kv.node.service.Admitted;
import io.canvass.kv.node.service.Waits;
import io.canvass.kv.node.watch.WatchGroup;
import io.canvass.kv.node.watch.WatchHub;
import io.canvass.kv.store.KvQueries.FeedPage;

/** Opens streams that carry many watchers, and checks all of them with one timer. Thread-safe. */
public final class WatcherStreams {
    private static final long CHECK_NANOS = Duration.ofSeconds(1).toNanos();

    private final WatchHub hub;
    private final Watches watches;
    private final Waits waits;
    private final long intervalNanos;
    private final Set<WatcherStream> open = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean checking = new AtomicBoolean();

    public WatcherStreams(WatchHub hub, Watches watches, Waits waits) {
        this.hub = hub;
        this.watches = watches;
        this.waits = waits;
        this.intervalNanos = hub.limits().progressInterval().toNanos();
    }

    /**
     * Opens a stream without watchers for the current request.
     *
     * @param ready runs when the stream has something new to poll, or must end; it must not block
     */
    public WatcherStream open(Runnable ready) {
        Admitted request = Admitted.current().orElseThrow();
        WatchGroup group = hub.group(WatchGroup.Mode.MULTIPLEXED, new Meter(request), ready);
        WatcherStream stream = new WatcherStream(group, request, waits, watches, ready);
        open.add(stream);
        request.onClose(() -> {
            open.remove(stream);
            // Closing waits for the hub, which may be reading the disk.
            waits.host.execute(stream::close);
        });
        scheduleCheck();
        return stream;
    }

    /** Counts and logs a stream that its transport has ended, unless {@link WatcherStream#end} was the cause. */
    public void countEnd(WatcherStream stream, Enum<?> reason) {
        if (stream.end().isEmpty()) {
            hub.countGoodbye(reason);
        }
    }

    private void scheduleCheck() {
        if (checking.compareAndSet(false, true)) {
            Future<?> _ = waits.timers.after(Math.min(CHECK_NANOS, intervalNanos), this::check);
        }
    }

    private void check() {
        checking.set(false);
        if (open.isEmpty()) {
            return;
        }
        scheduleCheck();
        long now = waits.host.nanoTime();
        open.forEach(stream -> stream.check(now, intervalNanos));
    }

    /**
     * Only a large revision waits for the budget for results, so that large reads cannot starve the watchers. Other deliveries
     * are in memory for one turn, of which there are few, unless the stream keeps them.
     */
    private record Meter(Admitted request) implements WatchGroup.Meter {
        @Override
        @SuppressWarnings("ThreadPriorityCheck") // Virtual threads are not preempted, and a large revision has many pages.
        public FeedPage read(Supplier<FeedPage> page) {
            Thread.yield();
            request.madeProgress();
            return request.scan(page, _ -> 0);
        }

        @Override
        public void reserve(long bytes) {
            if (bytes > WatchGroup.PART_BYTES) {
                request.holdMessage(bytes);
            }
        }
    }
}
