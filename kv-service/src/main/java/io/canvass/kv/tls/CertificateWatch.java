package io.canvass.kv.tls;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

import io.canvass.kv.tasks.GuardedScheduler;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;

/**
 * Tracks certificate expiry with a metric, and logs warnings 30 and 7 days ahead. Health probes ignore expiry, because
 * a restart does not renew a certificate.
 */
final class CertificateWatch implements MeterBinder, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CertificateWatch.class);
    private static final Duration SOON = Duration.ofDays(30);
    private static final Duration VERY_SOON = Duration.ofDays(7);
    private static final Duration INTERVAL = Duration.ofHours(1);
    private static final double SECONDS_OF_A_DAY = Duration.ofDays(1).toSeconds();

    private final Clock clock;
    private final Set<String> names;
    private final Map<String, Instant> ends = new ConcurrentHashMap<>();
    private final Map<String, Warned> warned = new ConcurrentHashMap<>();
    private final ScheduledThreadPoolExecutor executor = new GuardedScheduler("kv-certificates");

    /** @param days the last threshold (30, 7 or 0) logged for the certificate with this expiry time */
    private record Warned(Instant end, long days) {}

    /** @param names the bundles in use */
    CertificateWatch(Set<String> names, SslBundles bundles, Clock clock) {
        this.names = Set.copyOf(names);
        this.clock = clock;
        for (String name : this.names) {
            learn(name, bundles.getBundle(name));
            bundles.addBundleUpdateHandler(name, next -> {
                learn(name, next);
                checkExpiry();
            });
        }
    }

    private void learn(String name, SslBundle bundle) {
        try {
            ends.put(name, NodeCertificate.of(bundle).end());
        } catch (RuntimeException e) {
            LOG.warn("Cannot read the expiry time of the certificate in bundle {}: {}", name, e.getMessage());
        }
    }

    void start() {
        var _ = executor.scheduleWithFixedDelay(this::checkExpiry, 0, INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Warns once per certificate and threshold. */
    void checkExpiry() {
        ends.forEach((name, end) -> {
            Duration left = Duration.between(clock.instant(), end);
            if (left.compareTo(SOON) > 0) {
                return;
            }
            long mark = left.isNegative() ? 0 : left.compareTo(VERY_SOON) <= 0 ? VERY_SOON.toDays() : SOON.toDays();
            Warned now = new Warned(end, mark);
            if (!now.equals(warned.put(name, now))) {
                if (left.isNegative()) {
                    LOG.error("The certificate in bundle {} expired at {}, so new connections fail. Replace its files.", name, end);
                } else {
                    LOG.warn("The certificate in bundle {} expires at {}, in {} days. Replace its files before then.", name, end, left.toDays());
                }
            }
        });
    }

    /** Negative after expiry. */
    double daysLeft(String name) {
        Instant end = ends.get(name);
        return end == null ? Double.NaN : Duration.between(clock.instant(), end).toSeconds() / SECONDS_OF_A_DAY;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        for (String name : names) {
            Gauge.builder("kv.tls.certificate.expiry", this, watch -> watch.daysLeft(name))
                    .tag("bundle", name)
                    .baseUnit("days")
                    .description("Time until the earliest expiry in the bundle's certificate chain; negative after expiry")
                    .register(registry);
        }
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }
}
