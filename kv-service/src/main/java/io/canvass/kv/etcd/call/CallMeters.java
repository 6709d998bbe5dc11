package io.canvass.kv.etcd.call;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.grpc.Status;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.stereotype.Component;

/** The etcd port's metrics. Thread-safe. */
@Component
public final class CallMeters {
    private final MeterRegistry registry;
    private final Map<Key, Timer> timers = new ConcurrentHashMap<>();
    private final Map<String, Counter> refusals = new ConcurrentHashMap<>();

    private record Key(String method, Status.Code code) {}

    /** @param registry absent if metrics are disabled */
    CallMeters(ObjectProvider<MeterRegistry> registry) {
        this.registry = registry.getIfAvailable(CompositeMeterRegistry::new);
    }

    /** @param method a declared method, never a name from the client */
    void record(String method, Status.Code code, long nanos) {
        Key key = new Key(method, code);
        Timer timer = timers.get(key);
        (timer == null ? timers.computeIfAbsent(key, this::register) : timer).record(nanos, TimeUnit.NANOSECONDS);
    }

    private Timer register(Key key) {
        return Timer.builder("kv.etcd.requests")
                .description("Duration of calls on the etcd port")
                .tag("method", key.method)
                .tag("code", key.code.name())
                .register(registry);
    }

    /** @param limit the name of the setting or budget */
    public void refused(String limit) {
        refusals.computeIfAbsent(limit, _ -> registry.counter("kv.limit.refusals", "limit", limit)).increment();
    }

    public void gauge(String name, String description, Supplier<Number> value) {
        Gauge.builder(name, value).description(description).register(registry);
    }
}
