package io.canvass.kv.node.security;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.canvass.kv.store.model.AuthState;
import io.canvass.kv.store.model.Principal;
import io.canvass.raft.core.Bytes;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class TokenMetersTest {
    private static final long DAY_MILLIS = TimeUnit.DAYS.toMillis(1);
    private static final long NOW_MILLIS = 20_000 * DAY_MILLIS;

    private final AtomicReference<AuthState> auth = new AtomicReference<>(AuthState.EMPTY);
    private final MeterRegistry registry = new SimpleMeterRegistry();
    private final TokenMeters meters = new TokenMeters(auth::get, () -> NOW_MILLIS);

    @BeforeEach
    void bind() {
        meters.bindTo(registry);
    }

    @AfterEach
    void close() {
        meters.close();
    }

    @Test
    void theGaugesFollowCreationRotationAndRevocation() {
        token("endless", 0);
        token("ci", NOW_MILLIS - DAY_MILLIS / 2);
        assertThat(days()).isEqualTo(Map.of("ci", -0.5));
        token("ci", NOW_MILLIS + 90 * DAY_MILLIS);
        assertThat(days()).isEqualTo(Map.of("ci", 90.0));
        auth.updateAndGet(state -> state.withoutPrincipal("ci"));
        assertThat(days()).isEmpty();
    }

    @Test
    void longExpiredTokensDoNotHideOneThatExpiresSoon() {
        IntStream.range(0, TokenMeters.MAX_TOKENS).forEach(i -> token("old-" + i, 1));
        token("soon", NOW_MILLIS + DAY_MILLIS);
        assertThat(days()).hasSize(TokenMeters.MAX_TOKENS).containsEntry("soon", 1.0);
    }

    private void token(String name, long expiresMillis) {
        auth.updateAndGet(state -> state.with(
                new Principal(name, new Principal.Credential.Token(Bytes.EMPTY, List.of()),
                        List.of(), expiresMillis, 0, 0, Optional.empty(), "")));
    }

    private Map<String, Double> days() {
        meters.refresh();
        return registry.find("kv.auth.token.expiry").gauges().stream()
                .collect(Collectors.toMap(gauge -> String.valueOf(gauge.getId().getTag("token")), Gauge::value));
    }
}
