package io.canvass.kv.node.health;

import java.util.concurrent.TimeUnit;

import io.canvass.kv.node.lease.ExpiryListener;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;

/** Counts the leases that this node expired as leader, and measures the delay. */
final class LeaseMeters implements ExpiryListener {
    private final Counter expired;
    private final Timer lateness;

    LeaseMeters(MeterRegistry registry) {
        expired = Counter.builder("kv.lease.expired")
                .description("Leases that this node expired as leader")
                .register(registry);
        lateness = Buckets.timer(
                registry, "kv.lease.lateness", "Delay between a lease's deadline and its removal, for the most"
                        + " overdue lease of each batch");
    }

    @Override
    public void ended(int leases, long lateNanos) {
        expired.increment(leases);
        lateness.record(lateNanos, TimeUnit.NANOSECONDS);
    }
}
