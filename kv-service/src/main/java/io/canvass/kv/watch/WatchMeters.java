package io.canvass.kv.watch;

import java.util.Map;
import java.util.concurrent.atomic.LongAdder;

import io.canvass.kv.watch.Delivery.End;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;

/** Counts and publishes the watch metrics. Thread-safe. */
final class WatchMeters implements MeterBinder {
    final LongAdder events = new LongAdder();
    final LongAdder refused = new LongAdder();
    final LongAdder lagging = new LongAdder();
    final LongAdder compacted = new LongAdder();
    final LongAdder goodbyes = new LongAdder();

    private final WatchHub hub;

    WatchMeters(WatchHub hub) {
        this.hub = hub;
    }

    void ended(End end) {
        switch (end) {
            case LAGGING -> lagging.increment();
            case COMPACTED -> compacted.increment();
            case SHUTDOWN, DAMAGED -> goodbyes.increment();
        }
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        Gauge.builder("kv.watch.streams", hub, WatchHub::openCount)
                .description("Open watches and long polls")
                .register(registry);
        Gauge.builder("kv.watch.lagging", hub, WatchHub::laggingCount)
                .description("Streams whose buffer is more than half full")
                .register(registry);
        Gauge.builder("kv.watch.buffered", hub, WatchHub::bufferedBytes)
                .baseUnit("bytes")
                .description("Size of the changes buffered for streams")
                .register(registry);
        FunctionCounter.builder("kv.watch.events", events, LongAdder::sum)
                .description("Revisions delivered, summed over all streams")
                .register(registry);
        FunctionCounter.builder("kv.watch.refused", refused, LongAdder::sum)
                .description("Watches and long polls refused because too many were open")
                .register(registry);
        Map.of("lagging", lagging, "compacted", compacted, "goodbye", goodbyes).forEach((reason, count) ->
                FunctionCounter.builder("kv.watch.ends", count, LongAdder::sum)
                        .tag("reason", reason)
                        .description("Streams that this node ended")
                        .register(registry));
    }
}
