package io.canvass.kv.node.support.files;

import java.io.IOException;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;

import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.pem.PemContent;
import org.springframework.boot.ssl.pem.PemSslStore;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;

/** Reads the certificates and the key of a client. No error quotes a file, which could hold a secret by mistake. */
public final class PemFiles {
    private PemFiles() {}

    /** @throws IOException also if there is none. {@link TextFile#reason} describes it */
    public static List<X509Certificate> certificates(Path file) throws IOException {
        try {
            return PemContent.of(TextFile.read(file)).getCertificates();
        } catch (IllegalArgumentException | IllegalStateException _) {
            throw new IOException("it is not a PEM file, or has no valid certificate");
        }
    }

    /** @throws IOException also if there is none. {@link TextFile#reason} describes it */
    public static PrivateKey key(Path file) throws IOException {
        try {
            return Objects.requireNonNull(PemContent.of(TextFile.read(file)).getPrivateKey());
        } catch (IllegalArgumentException | IllegalStateException _) {
            throw new IOException("it is not a PEM file, or has no valid key without a password");
        }
    }

    /** For a client that trusts only the CAs in the file, and has no certificate of its own. */
    public static SslBundle trusting(Path caFile) throws IOException {
        return SslBundle.of(new PemSslStoreBundle(null, PemSslStore.of(certificates(caFile), null)));
    }
}
