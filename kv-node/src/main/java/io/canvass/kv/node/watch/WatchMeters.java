package io.canvass.kv.node.watch;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

import io.canvass.kv.node.watch.Delivery.End;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts and publishes the watch metrics, and logs why watches end. Thread-safe. */
final class WatchMeters implements MeterBinder {
    private static final Logger LOG = LoggerFactory.getLogger(WatchMeters.class);

    final LongAdder events = new LongAdder();
    final LongAdder refused = new LongAdder();
    final LongAdder lagging = new LongAdder();
    final LongAdder compacted = new LongAdder();
    final LongAdder goodbyes = new LongAdder();

    private final WatchHub hub;
    private final Map<String, Long> loggedMinutes = new ConcurrentHashMap<>();

    WatchMeters(WatchHub hub) {
        this.hub = hub;
    }

    void ended(End end) {
        switch (end) {
            case COMPACTED -> ended(compacted, "its next revision is compacted (kv.history.max-age, max-revisions, max-size, or by a client)");
            case SHUTDOWN, DAMAGED, REVOKED -> ended(goodbyes, end.name());
        }
    }

    /** Logs each reason at most once a minute. */
    void ended(LongAdder count, String reason) {
        count.increment();
        Long minute = TimeUnit.NANOSECONDS.toMinutes(hub.nanoTime());
        if (!minute.equals(loggedMinutes.put(reason, minute))) {
            LOG.info("Ended a watch: {}", reason);
        }
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        Gauge.builder("kv.watch.streams", hub, WatchHub::openCount)
                .description("Open watches and long polls")
                .register(registry);
        Gauge.builder("kv.watch.lagging", hub, WatchHub::laggingCount)
                .description("Streams whose buffer is more than half full, or has overflowed")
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
