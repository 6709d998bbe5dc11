package io.canvass.kv.node.security.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

import org.springframework.boot.ssl.SslBundle;

/**
 * Decides whether a new certificate may replace the current one. Replacing a valid certificate with an invalid one
 * would break all new connections.
 */
final class CertificateReplacement {
    /** The CA's clock can be ahead of this node's clock. */
    private static final Duration TOLERANCE = Duration.ofMinutes(5);

    private CertificateReplacement() {}

    /**
     * Returns why the replacement is rejected, as part of a sentence, or empty if it is allowed.
     *
     * @throws RuntimeException if the new bundle cannot be read
     */
    static Optional<String> problem(SslBundle current, SslBundle next, Instant now) {
        NodeCertificate offered = NodeCertificate.of(next);
        Optional<NodeCertificate> valid = readable(current).filter(certificate -> isValid(certificate, now));
        return valid.flatMap(used -> problem(current, used, next, offered, now));
    }

    private static Optional<NodeCertificate> readable(SslBundle bundle) {
        try {
            return Optional.of(NodeCertificate.of(bundle));
        } catch (RuntimeException _) {
            return Optional.empty();
        }
    }

    private static Optional<String> problem(
            SslBundle current, NodeCertificate used, SslBundle next, NodeCertificate offered, Instant now) {
        String name = offered.own().getSubjectX500Principal().getName();
        String instead = "; the one in use is valid until " + used.end();
        if (offered.end().isBefore(now)) {
            return Optional.of("its certificate (" + name + ") expired at " + offered.end() + instead);
        }
        if (!isValid(offered, now)) {
            return Optional.of("its certificate (" + name + ") is not valid before " + offered.begin() + instead);
        }
        if (isTrusted(current, used) && !isTrusted(next, offered)) {
            return Optional.of("its certificate (" + name + ", issued by "
                    + offered.own().getIssuerX500Principal().getName() + ") is not signed by a CA in its trust store"
                    + instead);
        }
        return Optional.empty();
    }

    private static boolean isValid(NodeCertificate certificate, Instant now) {
        return !certificate.end().isBefore(now) && !certificate.begin().isAfter(now.plus(TOLERANCE));
    }

    /**
     * Whether the bundle's own trust store accepts the certificate. False if the bundle has no trust store, or trusts only a
     * separate client CA. If the result is false for the current bundle, the caller skips the issuer check.
     */
    private static boolean isTrusted(SslBundle bundle, NodeCertificate certificate) {
        if (bundle.getStores().getTrustStore() == null) {
            return false;
        }
        X509Certificate[] chain = certificate.chain().toArray(X509Certificate[]::new);
        for (TrustManager manager : bundle.getManagers().getTrustManagers()) {
            if (manager instanceof X509TrustManager judge) {
                try {
                    judge.checkServerTrusted(chain, "UNKNOWN");
                    return true;
                } catch (CertificateException _) {
                    return false;
                }
            }
        }
        return false;
    }
}
