package io.canvass.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A held lock or election as the store sees it.
 *
 * @param expiresIn a lower bound of the holder's remaining time; empty if the leader did not report it
 * @param waiting the waiters, in order
 */
public record LockState(Owner holder, Optional<Duration> expiresIn, List<Owner> waiting) {
    /** @param token the fencing token, which a waiter has before it acquires the lock */
    public record Owner(String name, long token, String lease) {
        static Owner of(JsonObject json) {
            return new Owner(json.string("owner").orElse(json.text("candidate")), json.number("token"), json.text("lease"));
        }
    }

    static LockState of(JsonObject json) {
        return new LockState(
                Owner.of(json), json.optionalNumber("expiresInMs").map(Duration::ofMillis), json.objects("waiting").stream().map(Owner::of).toList());
    }
}
