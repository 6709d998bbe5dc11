package io.canvass.kv.node.security.tls;

import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Set;

import io.canvass.raft.transport.TestAuthority;
import io.canvass.raft.transport.TestAuthority.Issued;
import org.junit.jupiter.api.Test;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

class CertificateAlarmsTest {
    private static final Duration FIVE_DAYS = Duration.ofDays(5);
    private static final Duration YEAR = Duration.ofDays(365);

    private final TestAuthority lasting = new TestAuthority("ca", YEAR);
    private final TestAuthority ending = new TestAuthority("ca", FIVE_DAYS);

    private static SslBundle bundle(Issued own, String intermediates, String trusted) {
        return SslBundle.of(new PemSslStoreBundle(
                PemSslStoreDetails.forCertificates(own.certificatePem() + intermediates).withPrivateKey(own.keyPem()),
                PemSslStoreDetails.forCertificates(trusted)));
    }

    private static List<String> alarms(SslBundle bundle, Duration later) {
        try (CertificateWatch watch = new CertificateWatch(
                Set.of("b"), new DefaultSslBundleRegistry("b", bundle), Clock.offset(Clock.systemUTC(), later))) {
            return watch.current().stream()
                    .map(alarm -> alarm.getCode() + ": " + alarm.getDetail().replaceFirst(" in bundle b .*", ""))
                    .toList();
        }
    }

    @Test
    void theAlarmBeginsAWeekAheadAndChangesAtExpiry() {
        SslBundle bundle = bundle(lasting.issue(Duration.ofDays(10), "kv-1"), "", lasting.pem());
        assertThat(alarms(bundle, Duration.ofHours(71))).isEmpty();
        assertThat(alarms(bundle, Duration.ofHours(73))).containsExactly("CERTIFICATE_EXPIRING: The certificate");
        assertThat(alarms(bundle, Duration.ofHours(241))).containsExactly("CERTIFICATE_EXPIRED: The certificate");
    }

    /** It is valid from yesterday until tomorrow. */
    @Test
    void aShortLivedCertificateRaisesTheAlarmInTheLastQuarterOfItsLife() {
        SslBundle bundle = bundle(lasting.issue(Duration.ofDays(1), "kv-1"), "", lasting.pem());
        assertThat(alarms(bundle, Duration.ofHours(11))).isEmpty();
        assertThat(alarms(bundle, Duration.ofHours(13))).containsExactly("CERTIFICATE_EXPIRING: The certificate");
    }

    @Test
    void duringAChangeOnlyTheCaThatSignedTheCertificateCounts() {
        String both = ending.pem() + lasting.pem();
        SslBundle old = bundle(ending.issue("kv-1"), "", both);
        assertThat(alarms(old, Duration.ZERO)).containsExactly("CERTIFICATE_EXPIRING: The CA (CN=ca)");
        assertThat(alarms(old, Duration.ofDays(6))).containsExactly("CERTIFICATE_EXPIRED: The CA (CN=ca)");
        assertThat(alarms(bundle(lasting.issue("kv-1"), "", both), Duration.ofDays(6))).isEmpty();
        String renewed = ending.pem() + ending.renewed(YEAR).pem();
        assertThat(alarms(bundle(ending.issue("kv-1"), ending.pem(), renewed), Duration.ofDays(6))).isEmpty();
    }

    @Test
    void intermediatesAndTheirRootsCountInEitherStore() {
        TestAuthority brief = lasting.intermediate("brief", FIVE_DAYS);
        TestAuthority orphan = ending.intermediate("orphan", YEAR);
        assertThat(List.of(
                        bundle(brief.issue("kv-1"), brief.pem(), lasting.pem()),
                        bundle(brief.issue("kv-1"), "", lasting.pem() + brief.pem()),
                        bundle(orphan.issue("kv-1"), orphan.pem(), ending.pem()),
                        bundle(orphan.issue("kv-1"), "", ending.pem() + orphan.pem())))
                .flatMap(bundle -> alarms(bundle, Duration.ZERO))
                .containsExactly(
                        "CERTIFICATE_EXPIRING: The CA (CN=brief)", "CERTIFICATE_EXPIRING: The CA (CN=brief)",
                        "CERTIFICATE_EXPIRING: The CA (CN=ca)", "CERTIFICATE_EXPIRING: The CA (CN=ca)");
    }

    @Test
    void eachBundleHasItsOwnAlarmAndMetricUntilItIsReloaded() {
        CheckedBundles bundles = new CheckedBundles("http", "peers");
        bundles.registerBundle("http", bundle(ending.issue("kv-1"), "", ending.pem()));
        bundles.registerBundle("peers", bundle(lasting.issue(Duration.ofHours(-1), "kv-1"), "", lasting.pem()));
        try (CertificateWatch watch = new CertificateWatch(Set.of("http", "peers"), bundles, Clock.systemUTC())) {
            assertThat(watch.current()).hasSize(2);
            assertThat(watch.daysLeft("http")).isCloseTo(5, within(0.1));
            bundles.updateBundle("peers", bundle(lasting.issue("kv-1"), "", lasting.pem()));
            assertThat(watch.current()).singleElement().asString().contains("in bundle http");
            bundles.updateBundle("http", bundle(lasting.issue("kv-1"), "", lasting.pem()));
            assertThat(watch.current()).isEmpty();
        }
    }
}
