package io.canvass.kv.node.health;

import java.util.HashMap;
import java.util.Map;

import io.canvass.kv.node.config.Capacity;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;

/** The limits that the node computed at startup. */
final class CapacityMeters implements MeterBinder {
    private final Capacity capacity;

    CapacityMeters(Capacity capacity) {
        this.capacity = capacity;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        Map<String, Number> limits = new HashMap<>(Map.of(
                "connections", capacity.connections(),
                "watches", capacity.watches(),
                "waiters", capacity.waiters(),
                "active_requests", capacity.activeRequests(),
                "body_bytes", capacity.bodyBytes(),
                "result_bytes", capacity.resultBytes(),
                "response_bytes", capacity.responseBytes(),
                "watch_buffer_bytes", capacity.watchBufferBytes(),
                "slow_client_bytes", capacity.slowClientBytes(),
                "log_bytes", capacity.logBytes()));
        limits.put("http2_streams", capacity.http2Streams());
        limits.put("leases", capacity.leases());
        limits.forEach((name, limit) -> Gauge.builder("kv.capacity", () -> limit)
                .tag("budget", name)
                .description("Size of the budget that the label names, computed from the heap and the limit on open files")
                .register(registry));
    }
}
