package io.canvass.spring;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import io.canvass.client.CanvassClient;
import io.canvass.client.DeniedException;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.util.Assert;

/** Reports whether the store answers, and whether the application has its configuration and can run for election. */
final class CanvassHealthIndicator implements HealthIndicator {
    private static final String DEFAULT_KEY = "health";
    /** Not DOWN, because one mistyped value would then take all instances out of a load balancer. */
    private static final String STALE = "STALE";

    private final CanvassClient client;
    private final ObjectProvider<ConfigStatus> configuration;
    private final ObjectProvider<ElectionStatus> election;
    private final Optional<String> configuredKey;
    private final Duration timeout;
    private volatile String key;

    CanvassHealthIndicator(CanvassClient client, ObjectProvider<ConfigStatus> configuration,
            ObjectProvider<ElectionStatus> election, Binder binder) {
        this.client = client;
        this.configuration = configuration;
        this.election = election;
        this.configuredKey = Optional.ofNullable(binder.bind("canvass.health.key", String.class).orElse(null));
        this.key = configuredKey.orElse(DEFAULT_KEY);
        this.timeout = binder.bind("canvass.health.timeout", Duration.class).orElseGet(() -> Duration.ofSeconds(2));
        Assert.isTrue(timeout.compareTo(Duration.ofMillis(1)) >= 0 && timeout.compareTo(Duration.ofDays(1)) <= 0,
                () -> "canvass.health.timeout must be between 1 ms and 1 day, but is " + timeout);
    }

    @Override
    public Health health() {
        long deadline = System.nanoTime() + timeout.toNanos();
        try {
            Optional<Throwable> failure = read(deadline);
            Optional<String> problem = Optional.empty();
            ConfigStatus status = configuration.getIfUnique();
            if (status != null) {
                problem = status.problem(failure.isPresent() ? Duration.ZERO : Duration.ofNanos(deadline - System.nanoTime()));
            }
            Health.Builder health = problem.isPresent() ? Health.status(STALE).withDetail("configuration", problem.get()) : Health.up();
            election.stream().flatMap(candidacy -> candidacy.problem().stream())
                    .forEach(reason -> health.status(STALE).withDetail("election", reason));
            failure.ifPresent(reason -> health.down(reason).withDetail("canvass.health.key", key));
            return health.build();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Health.down(e).build();
        }
    }

    /** A linearizable read needs a valid token, a leader and a majority. */
    private Optional<Throwable> read(long deadlineNanos) throws InterruptedException {
        try {
            readAllowedKey(deadlineNanos);
            return Optional.empty();
        } catch (ExecutionException e) {
            return Optional.of(e.getCause() != null ? e.getCause() : e);
        } catch (TimeoutException e) {
            return Optional.of(new TimeoutException(
                    "No node answered a read within " + timeout.toMillis() + " ms (canvass.health.timeout). Check canvass.nodes."));
        }
    }

    /** If the token may not read the default key, the key moves under a prefix that the token may read. */
    private void readAllowedKey(long deadlineNanos) throws InterruptedException, ExecutionException, TimeoutException {
        try {
            await(client.async().get(key), deadlineNanos);
        } catch (ExecutionException e) {
            if (configuredKey.isPresent()
                    || !(e.getCause() instanceof DeniedException denied && denied.type().equals("forbidden"))) {
                throw e;
            }
            key = await(client.async().admin().whoAmI(), deadlineNanos).rights().stream()
                    .filter(right -> right.name().equals("read")).flatMap(right -> right.prefix().stream())
                    .findFirst().orElseThrow(() -> e) + DEFAULT_KEY;
            await(client.async().get(key), deadlineNanos);
        }
    }

    private static <T> T await(Future<T> call, long deadlineNanos)
            throws InterruptedException, ExecutionException, TimeoutException {
        try {
            return call.get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        } finally {
            call.cancel(true);
        }
    }
}
