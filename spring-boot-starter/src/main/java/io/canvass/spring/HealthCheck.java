package io.canvass.spring;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import io.canvass.client.Auth;
import io.canvass.client.CanvassClient;
import io.canvass.client.DeniedException;
import io.canvass.spring.internal.ConfigStatus;
import io.canvass.spring.internal.ElectionStatus;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.util.Assert;

/** Reports whether the store answers, and whether the application has its configuration and can run for election. */
final class HealthCheck {
    private static final String DEFAULT_KEY = "health";
    /** Never DOWN, because an outage or a mistyped value would then take all instances out of a load balancer. */
    private static final String STALE = "STALE";
    /** Shorter than the one second after which a Kubernetes probe fails. */
    private static final Duration DEFAULT_TIMEOUT = Duration.ofMillis(500);
    /**
     * A late read is cancelled only after this delay, because the client needs that long to give up on a silent node.
     */
    private static final Executor AFTER_FAILOVER = CompletableFuture.delayedExecutor(2, TimeUnit.SECONDS);

    private final CanvassClient client;
    private final ObjectProvider<ConfigStatus> configuration;
    private final ObjectProvider<ElectionStatus> election;
    private final Optional<String> configuredKey;
    private final Duration timeout;
    private volatile String key;

    /** Spring Boot 3 and 4 have different types for this. */
    record Result(String status, Map<String, Object> details) {}

    HealthCheck(CanvassClient client, ObjectProvider<ConfigStatus> configuration,
            ObjectProvider<ElectionStatus> election, Binder binder) {
        this.client = client;
        this.configuration = configuration;
        this.election = election;
        this.configuredKey = Optional.ofNullable(binder.bind("canvass.health.key", String.class).orElse(null));
        this.key = configuredKey.orElse(DEFAULT_KEY);
        this.timeout = binder.bind("canvass.health.timeout", Duration.class).orElseGet(() -> DEFAULT_TIMEOUT);
        Assert.isTrue(timeout.compareTo(Duration.ofMillis(1)) >= 0 && timeout.compareTo(Duration.ofDays(1)) <= 0,
                () -> "canvass.health.timeout must be between 1 ms and 1 day, but is " + timeout);
    }

    Result run() {
        long deadline = System.nanoTime() + timeout.toNanos();
        Map<String, Object> details = new LinkedHashMap<>();
        try {
            Optional<Throwable> failure = read(deadline);
            ConfigStatus status = configuration.getIfUnique();
            if (status != null) {
                status.problem(failure.isPresent() ? Duration.ZERO : Duration.ofNanos(deadline - System.nanoTime()))
                        .ifPresent(reason -> details.put("configuration", reason));
            }
            election.stream().flatMap(candidacy -> candidacy.problem().stream())
                    .forEach(reason -> details.put("election", reason));
            String code = failure.isEmpty() && details.isEmpty() ? "UP" : STALE;
            if (status != null) {
                details.put("revision", status.revision());
                details.put("refusedRevision", status.refusedRevision());
                details.put("restart", status.restart().stream().limit(ConfigStatus.MAX_NAMES).toList());
                details.values().removeIf(value -> value.equals(0L) || value.equals(List.of()));
            }
            failure.ifPresent(reason -> {
                details.put("error", reason.getClass().getName() + ": " + reason.getMessage());
                details.put("canvass.health.key", key);
            });
            return new Result(code, details);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new Result(STALE, Map.of("error", e.toString()));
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
                    "No node answered a read within " + timeout.toMillis() + " ms (canvass.health.timeout)."
                            + " Check canvass.nodes."));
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
                    .filter(Auth.Right::reads).flatMap(right -> right.prefix().stream())
                    .findFirst().orElseThrow(() -> e) + DEFAULT_KEY;
            await(client.async().get(key), deadlineNanos);
        }
    }

    private static <T> T await(Future<T> call, long deadlineNanos)
            throws InterruptedException, ExecutionException, TimeoutException {
        try {
            return call.get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        } finally {
            if (!call.isDone()) {
                AFTER_FAILOVER.execute(() -> call.cancel(true));
            }
        }
    }
}
