package io.canvass.kv.etcd.call;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

import io.canvass.kv.node.config.CapacityReport;
import io.canvass.kv.node.health.EtcdMetrics;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.stereotype.Component;

/** The etcd port's metrics. Thread-safe. */
@Component
public final class CallMeters {
    private static final Logger LOG = LoggerFactory.getLogger(CallMeters.class);

    private final MeterRegistry registry;
    private final EtcdMetrics etcd;
    private final Optional<CapacityReport> capacity;
    private final Map<String, Long> loggedMinutes = new ConcurrentHashMap<>();
    private final Map<Key, LongConsumer> timers = new ConcurrentHashMap<>();
    private final Map<String, Counter> refusals = new ConcurrentHashMap<>();

    private record Key(String method, Status.Code code) {}

    /** @param registry absent if metrics are disabled */
    CallMeters(ObjectProvider<MeterRegistry> registry, Optional<CapacityReport> capacity, EtcdMetrics etcd) {
        this.etcd = etcd;
        this.capacity = capacity;
        this.registry = registry.getIfAvailable(CompositeMeterRegistry::new);
    }

    /** @param method a declared method, never a name from the client */
    void record(MethodDescriptor<?, ?> method, Status.Code code, long nanos) {
        Key key = new Key(method.getFullMethodName(), code);
        LongConsumer timer = timers.get(key);
        (timer == null ? timers.computeIfAbsent(key, _ -> register(key).andThen(etcd.calls(method, code))) : timer).accept(nanos);
    }

    private LongConsumer register(Key key) {
        Timer timer = Timer.builder("kv.etcd.requests")
                .description("Duration of calls on the etcd port")
                .tag("method", key.method)
                .tag("code", key.code.name())
                .register(registry);
        return nanos -> timer.record(nanos, TimeUnit.NANOSECONDS);
    }

    /** Counts a refusal by this setting or budget. Also logs it once a minute, because etcd's errors cannot name it. */
    public void refused(String limit) {
        refusals.computeIfAbsent(limit, _ -> registry.counter("kv.limit.refusals", "limit", limit)).increment();
        Long minute = TimeUnit.NANOSECONDS.toMinutes(System.nanoTime());
        if (!minute.equals(loggedMinutes.put(limit, minute))) {
            LOG.info("The etcd port refused a client because of the limit {}.{}", limit, capacity.map(report -> report.remedy(limit)).orElse(""));
        }
    }

    public void gauge(String name, String description, Supplier<Number> value) {
        Gauge.builder(name, value).description(description).register(registry);
    }
}
