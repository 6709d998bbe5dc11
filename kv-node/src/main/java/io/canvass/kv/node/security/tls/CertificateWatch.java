package io.canvass.kv.node.security.tls;

import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;

import io.canvass.kv.node.replication.Alarms;
import io.canvass.kv.node.support.tasks.GuardedScheduler;
import io.canvass.proto.kv.v1.Alarm;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;

/**
 * Tracks the expiry of certificates and their CAs with a metric and alarms, and logs warnings 30 and 7 days ahead.
 * Health probes ignore expiry, because a restart does not renew a certificate.
 */
final class CertificateWatch implements Alarms, MeterBinder, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CertificateWatch.class);
    private static final Duration SOON = Duration.ofDays(30);
    private static final Duration VERY_SOON = Duration.ofDays(7);
    /**
     * A certificate with a shorter lifetime is usually renewed automatically, after half or two thirds of that time.
     */
    private static final Duration SHORT_LIFE = Duration.ofDays(3);
    private static final Duration INTERVAL = Duration.ofSeconds(10);
    private static final double SECONDS_OF_A_DAY = Duration.ofDays(1).toSeconds();

    private final Clock clock;
    /** The certificate chains, by bundle name. The node's own certificate comes first. */
    private final Map<String, List<X509Certificate>> paths = new ConcurrentSkipListMap<>();
    private final Map<String, Warned> warned = new ConcurrentHashMap<>();
    private final GuardedScheduler executor = new GuardedScheduler("kv-certificates");

    /** @param days the last threshold (30, 7 or 0) logged for the certificate with this expiry time */
    private record Warned(Instant end, long days) {}

    /** @param names the bundles in use */
    CertificateWatch(Set<String> names, SslBundles bundles, Clock clock) {
        this.clock = clock;
        for (String name : names) {
            learn(name, bundles.getBundle(name));
            bundles.addBundleUpdateHandler(name, next -> {
                learn(name, next);
                checkExpiry();
            });
        }
    }

    void learn(String name, SslBundle bundle) {
        try {
            paths.put(name, NodeCertificate.of(bundle).pathTo(NodeCertificate.trustedBy(bundle)));
        } catch (RuntimeException e) {
            LOG.warn("Cannot read the expiry time of the certificate in bundle {}: {}", name, e.getMessage());
        }
    }

    void start() {
        var _ = executor.scheduleWithFixedDelay(this::checkExpiry, 0, INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Warns once per certificate and threshold. */
    void checkExpiry() {
        paths.forEach((name, path) -> {
            X509Certificate first = firstToExpire(path);
            Instant end = end(first);
            Duration left = Duration.between(clock.instant(), end);
            if (left.compareTo(SOON) > 0) {
                return;
            }
            long mark = left.isNegative() ? 0 : left.compareTo(VERY_SOON) <= 0 ? VERY_SOON.toDays() : SOON.toDays();
            Warned now = new Warned(end, mark);
            if (!now.equals(warned.put(name, now))) {
                if (left.isNegative()) {
                    LOG.error("{} expired at {}, so new connections fail. Replace its files.", what(name, path, first),
                            end);
                } else {
                    LOG.warn("{} expires at {}, in {} days. Replace its files before then.", what(name, path, first),
                            end, left.toDays());
                }
            }
        });
    }

    /** At most one alarm for each bundle. */
    @Override
    public List<Alarm> current() {
        Instant now = clock.instant();
        List<Alarm> alarms = new ArrayList<>();
        paths.forEach((name, path) -> path.stream()
                .filter(certificate -> now.isAfter(end(certificate).minus(notice(certificate))))
                .min(Comparator.comparing(CertificateWatch::end))
                .ifPresent(due -> alarms.add(now.isAfter(end(due))
                        ? Alarms.of("CERTIFICATE_EXPIRED", what(name, path, due) + " expired at " + end(due)
                                + ", so the node cannot return after a restart or a lost connection")
                        : Alarms.of("CERTIFICATE_EXPIRING", what(name, path, due) + " expires at " + end(due)))));
        return alarms;
    }

    /** How long before its expiry a certificate raises an alarm. */
    private static Duration notice(X509Certificate certificate) {
        Duration life = Duration.between(certificate.getNotBefore().toInstant(), end(certificate)).abs();
        return life.compareTo(SHORT_LIFE) < 0 ? life.dividedBy(4) : VERY_SOON;
    }

    private static String what(String name, List<X509Certificate> path, X509Certificate certificate) {
        return certificate.equals(path.getFirst())
                ? "The certificate in bundle " + name
                : "The CA (" + certificate.getSubjectX500Principal().getName() + ") in bundle " + name;
    }

    private static X509Certificate firstToExpire(List<X509Certificate> path) {
        return Collections.min(path, Comparator.comparing(CertificateWatch::end));
    }

    private static Instant end(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant();
    }

    /** Negative after expiry. */
    double daysLeft(String name) {
        List<X509Certificate> path = paths.get(name);
        return path == null
                ? Double.NaN
                : Duration.between(clock.instant(), end(firstToExpire(path))).toSeconds() / SECONDS_OF_A_DAY;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        for (String name : paths.keySet()) {
            Gauge.builder("kv.tls.certificate.expiry", this, watch -> watch.daysLeft(name))
                    .tag("bundle", name)
                    .baseUnit("days")
                    .description("Time until the earliest expiry among the bundle's certificate and its CAs; negative after expiry")
                    .register(registry);
        }
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }
}
