package io.canvass.kv.server;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

import io.micrometer.core.instrument.LongTaskTimer;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.stereotype.Component;

/**
 * Times API requests. It uses the same meter and tags as Spring Boot does for the actuator, so one query covers both.
 * Thread-safe.
 */
@Component
final class RequestTimers {
    private static final String NAME = "http.server.requests";
    private static final Set<String> METHODS =
            Set.of("GET", "HEAD", "PUT", "POST", "PATCH", "DELETE", "OPTIONS", "TRACE");

    private final MeterRegistry registry;
    private final Map<Key, Timer> timers = new ConcurrentHashMap<>();

    private record Key(String method, String uri, int status) {}

    /** @param registry absent if metrics are disabled */
    RequestTimers(ObjectProvider<MeterRegistry> registry) {
        this.registry = registry.getIfAvailable(CompositeMeterRegistry::new);
    }

    /** @param uri the route's template, never the actual path */
    void record(String method, String uri, int status, long nanos) {
        Key key = new Key(methodTag(method), uri, status);
        Timer timer = timers.get(key);
        if (timer == null) {
            timer = timers.computeIfAbsent(key, this::register);
        }
        timer.record(nanos, TimeUnit.NANOSECONDS);
    }

    /** Counts a request as active while it is served. The tags are those that Spring gives a request before routing it. */
    void whileActive(String method, Runnable serve) {
        LongTaskTimer.Sample sample = LongTaskTimer.builder(NAME + ".active")
                .tags("method", methodTag(method), "uri", "UNKNOWN", "status", "200", "outcome", "SUCCESS", "exception", "none")
                .register(registry)
                .start();
        try {
            serve.run();
        } finally {
            sample.stop();
        }
    }

    /** Clients can invent methods, and each would create a new meter. */
    private static String methodTag(String method) {
        return METHODS.contains(method) ? method : "UNKNOWN";
    }

    private Timer register(Key key) {
        return Timer.builder(NAME)
                .tag("method", key.method)
                .tag("uri", key.uri)
                .tag("status", Integer.toString(key.status))
                .tag("outcome", outcome(key.status))
                .tag("exception", "none")
                .tag("error", "none")
                .register(registry);
    }

    private static String outcome(int status) {
        return switch (status / 100) {
            case 1 -> "INFORMATIONAL";
            case 2 -> "SUCCESS";
            case 3 -> "REDIRECTION";
            case 4 -> "CLIENT_ERROR";
            case 5 -> "SERVER_ERROR";
            default -> "UNKNOWN";
        };
    }
}
