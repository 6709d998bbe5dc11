package io.canvass.kv.node.security.tls;

import java.time.Duration;

import io.canvass.raft.transport.TestAuthority;
import io.canvass.raft.transport.TestAuthority.Issued;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

/** Certificate reloads on a running node, for peers and for clients. */
@ExtendWith(OutputCaptureExtension.class)
class CheckedBundlesTest {
    private static final Duration OVER = Duration.ofHours(-1);

    private final TestAuthority ours = new TestAuthority("ours");
    private final TestAuthority foreign = new TestAuthority("foreign");

    private static SslBundle bundle(Issued own, @Nullable TestAuthority trusted) {
        PemSslStoreDetails key = PemSslStoreDetails.forCertificates(own.certificatePem()).withPrivateKey(own.keyPem());
        return SslBundle.of(new PemSslStoreBundle(
                key, trusted == null ? null : PemSslStoreDetails.forCertificates(trusted.pem())));
    }

    private static boolean isTaken(SslBundle first, SslBundle next) {
        CheckedBundles bundles = new CheckedBundles("http", "peers");
        boolean taken = true;
        for (String name : new String[] {"http", "peers"}) {
            bundles.registerBundle(name, first);
            bundles.updateBundle(name, next);
            taken &= bundles.getBundle(name).equals(next);
        }
        return taken;
    }

    @Test
    void aValidCertificateIsAccepted() {
        assertThat(isTaken(bundle(ours.issue("kv-1"), ours), bundle(ours.issue("kv-1"), ours))).isTrue();
    }

    @Test
    void anExpiredCertificateDoesNotReplaceAValidOne(CapturedOutput output) {
        SslBundle over = bundle(ours.issue(OVER, "kv-1"), ours);
        assertThat(isTaken(bundle(ours.issue("kv-1"), ours), over)).isFalse();
        assertThat(output).contains("The bundle http was changed, but its certificate (CN=node) expired at ")
                .contains("The bundle peers was changed, but its certificate (CN=node) expired at ");
    }

    @Test
    void anyCertificateReplacesAnExpiredOne() {
        SslBundle over = bundle(ours.issue(OVER, "kv-1"), ours);
        assertThat(isTaken(over, bundle(ours.issue(OVER, "kv-1"), ours))).isTrue();
    }

    @Test
    void anUntrustedCertificateIsRefused(CapturedOutput output) {
        assertThat(isTaken(bundle(ours.issue("kv-1"), ours), bundle(foreign.issue("kv-1"), ours))).isFalse();
        assertThat(output).contains("The bundle peers was changed, but its certificate (CN=node, issued by CN=foreign) is not signed by a CA");
    }

    /** During a CA rotation, the certificate and its CA can change in the same reload. */
    @Test
    void aCertificateReloadedWithItsCaIsAccepted() {
        assertThat(isTaken(bundle(ours.issue("kv-1"), ours), bundle(foreign.issue("kv-1"), foreign))).isTrue();
    }

    /** The node cannot know which CAs its clients trust. */
    @Test
    void anyIssuerIsAcceptedIfTheTrustStoreIsAbsentOrOnlyForClients() {
        assertThat(isTaken(bundle(ours.issue("kv-1"), null), bundle(foreign.issue("kv-1"), null))).isTrue();
        TestAuthority clients = new TestAuthority("clients");
        assertThat(isTaken(bundle(ours.issue("kv-1"), clients), bundle(foreign.issue("kv-1"), clients))).isTrue();
    }
}
