package io.canvass.client;

import java.time.Duration;
import java.util.Optional;

/**
 * A lease as the store sees it.
 *
 * @param expiresIn a lower bound of the remaining time; empty if the leader did not report it
 * @param attached the number of its keys and locks
 * @param anonymous whether the TTL of a key or lock created it
 * @param ending whether the store is deleting its keys
 */
public record LeaseInfo(String id, Duration ttl, Optional<Duration> expiresIn, long attached, boolean anonymous, boolean ending) {
    static LeaseInfo of(JsonObject json) {
        return new LeaseInfo(
                json.text("id"),
                Durations.parse(json.text("ttl")),
                json.optionalNumber("expiresInMs").map(Duration::ofMillis),
                json.number("attached"),
                json.isTrue("anonymous"),
                json.isTrue("ending"));
    }
}
