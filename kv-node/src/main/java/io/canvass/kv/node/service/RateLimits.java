package io.canvass.kv.node.service;

import java.time.Duration;
import java.util.Optional;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.raft.runtime.Host;
import io.github.bucket4j.Bucket;
import io.github.bucket4j.ConsumptionProbe;
import io.github.bucket4j.TimeMeter;

/**
 * Limits the requests per second from each client address ({@code kv.request.max-rate}). A burst may use one second's
 * allowance. Only recently seen addresses are tracked. Thread-safe.
 */
public final class RateLimits {
    static final int MAX_ADDRESSES = 100_000;

    /** After this idle time, a client's token bucket is full again and can be dropped. */
    private static final Duration FORGOTTEN_AFTER = Duration.ofMinutes(1);

    private final int perSecond;
    private final TimeMeter clock;
    /** Empty if rate limiting is off. */
    private final Optional<LoadingCache<String, Bucket>> buckets;

    public RateLimits(Host host, KvProperties settings) {
        this(settings, new TimeMeter() {
            @Override
            public long currentTimeNanos() {
                return host.nanoTime();
            }

            @Override
            public boolean isWallClockBased() {
                return false;
            }
        });
    }

    RateLimits(KvProperties settings, TimeMeter clock) {
        this.perSecond = settings.request().maxRate();
        this.clock = clock;
        this.buckets = perSecond == 0
                ? Optional.empty()
                : Optional.of(Caffeine.newBuilder()
                        .ticker(clock::currentTimeNanos)
                        .maximumSize(MAX_ADDRESSES)
                        .expireAfterAccess(FORGOTTEN_AFTER)
                        .build(_ -> bucket()));
    }

    private Bucket bucket() {
        return Bucket.builder()
                .withCustomTimePrecision(clock)
                .addLimit(limit -> limit.capacity(perSecond).refillGreedy(perSecond, Duration.ofSeconds(1)))
                .build();
    }

    /** @throws Refusal if the address has exceeded its rate */
    void admit(String address) {
        if (buckets.isEmpty()) {
            return;
        }
        ConsumptionProbe probe = buckets.get().get(address).tryConsumeAndReturnRemaining(1);
        if (probe.isConsumed()) {
            return;
        }
        // The rate is at least one request a second, so the next one is always allowed within a second.
        throw Refusal.of(Refusal.Kind.RATE_LIMITED, "More than " + perSecond + " requests in a second came from " + address
                        + " (kv.request.max-rate). Nothing was done. Retry after 1 s.")
                .ofLimit("kv.request.max-rate", perSecond);
    }
}
