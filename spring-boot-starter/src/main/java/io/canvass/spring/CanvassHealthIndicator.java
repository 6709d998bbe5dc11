package io.canvass.spring;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import io.canvass.client.CanvassClient;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.util.Assert;

/** Reports whether the store answers, and whether the application has its current configuration. */
final class CanvassHealthIndicator implements HealthIndicator {
    /** Not DOWN, because one mistyped value would then take all instances out of a load balancer. */
    private static final String STALE = "STALE";

    private final CanvassClient client;
    private final ObjectProvider<ConfigStatus> configuration;
    private final String key;
    private final Duration timeout;

    CanvassHealthIndicator(CanvassClient client, ObjectProvider<ConfigStatus> configuration, Binder binder) {
        this.client = client;
        this.configuration = configuration;
        this.key = binder.bind("canvass.health.key", String.class).orElseGet(() -> "health");
        this.timeout = binder.bind("canvass.health.timeout", Duration.class).orElseGet(() -> Duration.ofSeconds(2));
        Assert.isTrue(timeout.compareTo(Duration.ofMillis(1)) >= 0 && timeout.compareTo(Duration.ofDays(1)) <= 0,
                () -> "canvass.health.timeout must be between 1 ms and 1 day, but is " + timeout);
    }

    @Override
    public Health health() {
        long deadline = System.nanoTime() + timeout.toNanos();
        try {
            Optional<Throwable> failure = read();
            Optional<String> problem = Optional.empty();
            ConfigStatus status = configuration.getIfUnique();
            if (status != null) {
                problem = status.problem(failure.isPresent() ? Duration.ZERO : Duration.ofNanos(deadline - System.nanoTime()));
            }
            Health.Builder health = problem.isPresent() ? Health.status(STALE).withDetail("configuration", problem.get()) : Health.up();
            failure.ifPresent(reason -> health.down(reason).withDetail("canvass.health.key", key));
            return health.build();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Health.down(e).build();
        }
    }

    /** A linearizable read needs a valid token, a leader and a majority. */
    private Optional<Throwable> read() throws InterruptedException {
        Future<?> read = client.async().get(key);
        try {
            read.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            return Optional.empty();
        } catch (ExecutionException e) {
            return Optional.of(e.getCause() != null ? e.getCause() : e);
        } catch (TimeoutException e) {
            return Optional.of(new TimeoutException(
                    "No node answered a read within " + timeout.toMillis() + " ms (canvass.health.timeout). Check canvass.nodes."));
        } finally {
            read.cancel(true);
        }
    }
}
