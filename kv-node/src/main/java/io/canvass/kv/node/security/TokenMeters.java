package io.canvass.kv.node.security;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.canvass.kv.node.support.tasks.GuardedScheduler;
import io.canvass.kv.store.model.AuthState;
import io.canvass.kv.store.model.Principal;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;

/** Reports when tokens expire. */
final class TokenMeters implements MeterBinder, AutoCloseable {
    /** Each token is a series. Those nearest to their expiry are reported, so that long expired ones hide no other. */
    static final int MAX_TOKENS = 100;

    private static final long REFRESH_SECONDS = 10;

    private final Supplier<AuthState> auth;
    private final LongSupplier clockMillis;
    private final List<MultiGauge> gauges = new ArrayList<>();
    private final GuardedScheduler scheduler = new GuardedScheduler("kv-token-meters");

    TokenMeters(Supplier<AuthState> auth, LongSupplier clockMillis) {
        this.auth = auth;
        this.clockMillis = clockMillis;
    }

    @Override
    public synchronized void bindTo(MeterRegistry registry) {
        gauges.add(MultiGauge.builder("kv.auth.token.expiry")
                .baseUnit("days")
                .description("Time until the token expires; negative after expiry")
                .register(registry));
        var _ = scheduler.scheduleWithFixedDelay(this::refresh, 0, REFRESH_SECONDS, TimeUnit.SECONDS);
    }

    synchronized void refresh() {
        long nowMillis = clockMillis.getAsLong();
        List<MultiGauge.Row<?>> rows = auth.get().principals().values().stream()
                .filter(principal -> principal.credential() instanceof Principal.Credential.Token && principal.expiresMillis() != 0)
                .sorted(Comparator.comparingLong(token -> Math.abs(token.expiresMillis() - nowMillis)))
                .limit(MAX_TOKENS)
                .<MultiGauge.Row<?>>map(token -> MultiGauge.Row.of(Tags.of("token", token.name()), token.name(), this::daysLeft))
                .toList();
        gauges.forEach(gauge -> gauge.register(rows));
    }

    private double daysLeft(String name) {
        return auth.get().principal(name)
                .filter(token -> token.expiresMillis() != 0)
                .map(token -> (double) (token.expiresMillis() - clockMillis.getAsLong()) / TimeUnit.DAYS.toMillis(1))
                .orElse(Double.NaN);
    }

    @Override
    public void close() {
        scheduler.shutdownNow();
    }
}
