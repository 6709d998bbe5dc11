package io.canvass.kv.node.service;

import java.util.Optional;

import com.google.protobuf.ByteString;
import io.canvass.kv.node.config.TestSettings;
import io.canvass.kv.node.security.AuditLog;
import io.canvass.kv.store.model.AuthState;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The limit on concurrent requests with an {@code Idempotency-Key}. */
class KeysInFlightTest {
    private static final int BOUND = 2;

    private final KeysInFlight keys = new KeysInFlight(
            TestSettings.small("request.max-in-flight=" + BOUND),
            Rights.open(() -> AuthState.EMPTY, new AuditLog(1, false, () -> 0)));

    private KeysInFlight.Hold hold(String key) {
        return keys.hold(Optional.of(ByteString.copyFromUtf8(key)));
    }

    private void assertRefused(String key, Refusal.Kind kind, String words) {
        assertThatThrownBy(() -> hold(key)).isInstanceOfSatisfying(Refusal.class, e -> {
            assertThat(e.kind()).isEqualTo(kind);
            assertThat(e.detail()).contains(words);
        });
    }

    @Test
    void requestsOverTheLimitAreRejectedUntilOneFinishes() {
        KeysInFlight.Hold first = hold("a");
        try (KeysInFlight.Hold _ = hold("b")) {
            assertRefused("c", Refusal.Kind.OVERLOADED, "kv.request.max-in-flight");
            first.close();
            hold("c").close();
        }
        assertThat(keys.isEmpty()).isTrue();
    }

    @Test
    void aDuplicateKeyIsRejectedAndUsesNoSlot() {
        try (KeysInFlight.Hold _ = hold("a")) {
            for (int i = 0; i < 3 * BOUND; i++) {
                assertRefused("a", Refusal.Kind.IDEMPOTENCY_IN_FLIGHT, "same Idempotency-Key");
            }
            hold("b").close();
        }
        hold("a").close();
    }

    @Test
    void requestsWithoutAKeyAreNotCounted() {
        for (int i = 0; i < 3 * BOUND; i++) {
            assertThat(keys.hold(Optional.empty())).isNotNull();
        }
        hold("a").close();
    }
}
