package io.canvass.raft.transport;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Optional;

import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * Accepts a certificate if the configured trust manager does and it names a node. The node ID is verified instead of
 * the host name. Immutable.
 */
final class PeerTrust extends X509ExtendedTrustManager {
    private final X509TrustManager chains;
    private final PeerIdentity identity;
    private final Optional<String> expected;

    /** @param expected the node that the peer must be; empty to accept any node */
    PeerTrust(X509TrustManager chains, PeerIdentity identity, Optional<String> expected) {
        this.chains = chains;
        this.identity = identity;
        this.expected = expected;
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        chains.checkClientTrusted(chain, type);
        requireNode(chain[0]);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        chains.checkServerTrusted(chain, type);
        requireNode(chain[0]);
    }

    private void requireNode(X509Certificate own) throws CertificateException {
        PeerCertificate shown = PeerCertificate.of(own, identity);
        if (shown.nodeIds().isEmpty()) {
            throw new CertificateException(shown + " names no node: none of its alternative names is of the form " + identity);
        }
        if (expected.isPresent() && !shown.speaksFor(expected.get())) {
            throw new CertificateException(expected.get() + " was dialled, but the peer presented " + shown);
        }
    }

    // Do not pass the engine on: gRPC configures it for host name verification.

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        checkClientTrusted(chain, type);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        checkServerTrusted(chain, type);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        checkClientTrusted(chain, type);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        checkServerTrusted(chain, type);
    }

    /** Empty, so that a client with an unknown CA still sends its certificate and gets a specific error. */
    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
