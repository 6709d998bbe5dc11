package io.canvass.kv.node.security.tls;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.web.server.Ssl;
import org.springframework.boot.web.server.WebServerSslBundle;

/** The certificates that new connections use. A changed file counts once the node has accepted it. Thread-safe. */
public final class LoadedCertificates {
    private final SslBundles bundles;
    private final Optional<String> httpName;
    private final Optional<Port> httpAtStart;
    private final String peerName;

    /** @param trusted the CAs in the trust store */
    public record Port(X509Certificate certificate, List<X509Certificate> trusted) {
        private static Port of(SslBundle bundle) {
            return new Port(NodeCertificate.of(bundle).own(), NodeCertificate.trustedBy(bundle));
        }
    }

    /** @param peerName the name of the peer port's bundle, or empty */
    LoadedCertificates(Optional<Ssl> http, String peerName, SslBundles bundles) {
        this.bundles = bundles;
        this.httpName = http.map(Ssl::getBundle).filter(name -> !name.isEmpty());
        // Without a bundle, the files are read only at startup.
        this.httpAtStart = http.filter(_ -> httpName.isEmpty())
                .map(ssl -> Port.of(WebServerSslBundle.get(ssl, bundles)));
        this.peerName = peerName;
    }

    /** For the HTTP port and the etcd port. Empty without TLS. */
    public Optional<Port> http() {
        return httpName.map(bundles::getBundle).map(Port::of).or(() -> httpAtStart);
    }

    /** Empty without TLS. */
    public Optional<Port> peer() {
        return peerName.isBlank() ? Optional.empty() : Optional.of(Port.of(bundles.getBundle(peerName)));
    }
}
