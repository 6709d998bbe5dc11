package io.canvass.kv.tools.setup.init;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

import io.canvass.kv.node.support.files.TextFile;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.cert.X509CertificateHolder;

/**
 * The part of {@code canvass install} that updates a node's folder {@code tls}. It keeps the CAs that were added on the
 * host, and drops those that {@link CaChange} has retired.
 */
public final class InstallCertificates {
    private InstallCertificates() {}

    /** @param args the new folder {@code tls}, and a copy of the installed one, which is changed */
    public static void main(String[] args) {
        try {
            merge(Path.of(args[0]), Path.of(args[1]));
        } catch (IOException | GeneralSecurityException e) {
            System.err.println(e.getMessage() + ".");
            System.exit(1);
        }
    }

    static void merge(Path from, Path into) throws IOException, GeneralSecurityException {
        List<X509CertificateHolder> chain = Pem.certificates(from.resolve(ClusterFolder.CERTIFICATE));
        Set<X509CertificateHolder> trusted = new LinkedHashSet<>(Pem.certificates(into.resolve(ClusterFolder.CA)));
        if (!Pem.key(from.resolve(ClusterFolder.KEY)).equals(Pem.key(into.resolve(ClusterFolder.KEY)))) {
            if (!identity(chain.getFirst())
                    .equals(identity(Pem.certificate(into.resolve(ClusterFolder.CERTIFICATE))))) {
                throw new IOException(from.resolveSibling("") + " belongs to another node: its certificate names "
                        + chain.getFirst().getSubject());
            }
            requireTrusted(chain.getLast(), trusted);
        }
        trusted.addAll(Pem.certificates(from.resolve(ClusterFolder.CA)));
        Path retired = into.resolve(ClusterFolder.RETIRED);
        if (Files.exists(from.resolve(ClusterFolder.RETIRED))) {
            Pem.add(retired, Pem.certificates(from.resolve(ClusterFolder.RETIRED)));
        }
        if (Files.exists(retired)) {
            Pem.certificates(retired).forEach(trusted::remove);
            requireTrusted(chain.getLast(), trusted);
        }
        Pem.write(into.resolve(ClusterFolder.CA), List.copyOf(trusted));
        Pem.write(into.resolve(ClusterFolder.CERTIFICATE), chain);
        Pem.write(into.resolve(ClusterFolder.KEY), TextFile.read(from.resolve(ClusterFolder.KEY)) + "\n");
    }

    private static List<GeneralName> identity(X509CertificateHolder certificate) {
        return Pem.names(certificate).stream()
                .filter(name -> name.getTagNo() == GeneralName.uniformResourceIdentifier)
                .toList();
    }

    /** Ignores the dates, so that a CA can be changed after it has expired. */
    private static void requireTrusted(X509CertificateHolder certificate, Set<X509CertificateHolder> trusted)
            throws GeneralSecurityException {
        for (X509CertificateHolder ca : trusted) {
            if (Authority.hasIssued(ca, certificate)) {
                return;
            }
        }
        throw new GeneralSecurityException("The node does not trust " + certificate.getIssuer() + ", which issued this"
                + " certificate, so its peers would cut it off. To change the CA, use 'kvctl init --new-ca'");
    }
}
