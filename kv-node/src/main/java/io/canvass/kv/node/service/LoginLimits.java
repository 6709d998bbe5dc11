package io.canvass.kv.node.service;

import java.time.Duration;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import io.canvass.raft.core.Bytes;
import io.github.bucket4j.Bucket;
import io.github.bucket4j.TimeMeter;

/** Limits the guessing of passwords. The limits apply to each address, so that a stranger cannot lock a user out. Thread-safe. */
final class LoginLimits {
    static final int FAILURES = 10;
    static final int HASHES = 100;
    private static final int FAILURES_PER_SECOND = 1;
    private static final int HASHES_PER_SECOND = 5;
    private static final int MAX_SOURCES = 10_000;

    private final LoadingCache<String, Bucket> failures;
    private final LoadingCache<String, Bucket> hashes;
    private final Cache<Guess, Boolean> counted =
            Caffeine.newBuilder().maximumSize(MAX_SOURCES).expireAfterAccess(Duration.ofMinutes(1)).build();

    private record Guess(String address, Bytes fingerprint) {}

    LoginLimits(TimeMeter clock) {
        failures = buckets(clock, FAILURES, FAILURES_PER_SECOND);
        hashes = buckets(clock, HASHES, HASHES_PER_SECOND);
    }

    private static LoadingCache<String, Bucket> buckets(TimeMeter clock, int burst, int perSecond) {
        return Caffeine.newBuilder().maximumSize(MAX_SOURCES).expireAfterAccess(Duration.ofMinutes(1)).build(_ -> Bucket.builder()
                .withCustomTimePrecision(clock)
                .addLimit(limit -> limit.capacity(burst).refillGreedy(perSecond, Duration.ofSeconds(1)))
                .build());
    }

    /** Also refuses the right password, or the refusal would show that a guess was wrong. */
    void admit(String address, String user) {
        if (failures.get(address + " " + user).getAvailableTokens() < 1) {
            throw refusal("failed logins", address, FAILURES);
        }
    }

    void failed(String address, String user) {
        failures.get(address + " " + user).tryConsume(1);
    }

    /** Counts a wrong password once. Clients repeat an old password, and a repeat teaches a guesser nothing. */
    void wrong(String address, String user, Bytes fingerprint) {
        if (counted.asMap().putIfAbsent(new Guess(address, fingerprint), true) == null) {
            failed(address, user);
        }
    }

    void admitHash(String address) {
        if (!hashes.get(address).tryConsume(1)) {
            throw refusal("logins", address, HASHES);
        }
    }

    private static Refusal refusal(String what, String address, int limit) {
        return Refusal.of(Refusal.Kind.RATE_LIMITED, "Too many " + what + " came from " + address + ". Retry after 1 s.").ofLimit(what, limit);
    }
}
