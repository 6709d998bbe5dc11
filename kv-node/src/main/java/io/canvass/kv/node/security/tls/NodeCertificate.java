package io.canvass.kv.node.security.tls;

import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import javax.net.ssl.X509TrustManager;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslStoreBundle;

/**
 * The certificate chain of a bundle. Immutable.
 *
 * @param chain not empty; this node's certificate comes first
 */
record NodeCertificate(List<X509Certificate> chain) {
    private static final byte[] PROBE = {1, 2, 3, 4};

    NodeCertificate {
        chain = List.copyOf(chain);
    }

    /**
     * @throws IllegalArgumentException if the certificate is missing or does not match the key; the message is part of
     *     a sentence
     * @throws RuntimeException if Spring Boot cannot read the files
     */
    static NodeCertificate of(SslBundle bundle) {
        SslStoreBundle stores = bundle.getStores();
        KeyStore store = stores.getKeyStore();
        if (store == null) {
            throw new IllegalArgumentException("it has no key store, and therefore no certificate");
        }
        try {
            return of(store, bundle.getKey().getAlias(), password(bundle));
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("its key cannot be read (" + e.getMessage() + ")", e);
        }
    }

    private static char @Nullable [] password(SslBundle bundle) {
        String key = bundle.getKey().getPassword();
        String store = bundle.getStores().getKeyStorePassword();
        return key != null ? key.toCharArray() : store != null ? store.toCharArray() : null;
    }

    private static NodeCertificate of(KeyStore store, @Nullable String alias, char @Nullable [] password)
            throws GeneralSecurityException {
        for (String each : Collections.list(store.aliases())) {
            if ((alias == null || alias.equals(each)) && store.isKeyEntry(each)) {
                List<X509Certificate> chain = chain(store.getCertificateChain(each));
                requireFits(store.getKey(each, password), chain.getFirst());
                return new NodeCertificate(chain);
            }
        }
        throw new IllegalArgumentException("its key store holds no key" + (alias == null ? "" : " named " + alias));
    }

    private static List<X509Certificate> chain(Certificate @Nullable [] certificates) {
        List<X509Certificate> chain = new ArrayList<>();
        if (certificates != null) {
            for (Certificate each : certificates) {
                if (each instanceof X509Certificate certificate) {
                    chain.add(certificate);
                }
            }
        }
        if (chain.isEmpty()) {
            throw new IllegalArgumentException("its key store holds a key without a certificate");
        }
        return chain;
    }

    /** During a rotation, one of the two files can be new while the other is still old. */
    private static void requireFits(Key key, X509Certificate certificate) throws GeneralSecurityException {
        if (!(key instanceof PrivateKey secret)) {
            return;
        }
        Optional<String> algorithm = switch (secret.getAlgorithm()) {
            case "RSA" -> Optional.of("SHA256withRSA");
            case "EC" -> Optional.of("SHA256withECDSA");
            case "Ed25519", "Ed448", "EdDSA" -> Optional.of("EdDSA");
            default -> Optional.empty();
        };
        if (algorithm.isEmpty()) {
            return;
        }
        Signature signature = Signature.getInstance(algorithm.get());
        signature.initSign(secret);
        signature.update(PROBE);
        byte[] signed = signature.sign();
        boolean fits;
        try {
            signature.initVerify(certificate.getPublicKey());
            signature.update(PROBE);
            fits = signature.verify(signed);
        } catch (GeneralSecurityException _) {
            fits = false;
        }
        if (!fits) {
            throw new IllegalArgumentException("its private key does not match its certificate ("
                    + certificate.getSubjectX500Principal().getName() + ")");
        }
    }

    /** The certificates in the bundle's trust store. Empty if it has none. */
    static List<X509Certificate> trustedBy(SslBundle bundle) {
        if (bundle.getStores().getTrustStore() == null) {
            return List.of();
        }
        return Stream.of(bundle.getManagers().getTrustManagers())
                .filter(X509TrustManager.class::isInstance)
                .flatMap(manager -> Stream.of(((X509TrustManager) manager).getAcceptedIssuers()))
                .sorted(Comparator.comparing(X509Certificate::getNotAfter))
                .toList();
    }

    X509Certificate own() {
        return chain.getFirst();
    }

    /**
     * The certificates that a client needs to be valid: the chain up to the first trusted issuer, and from there the
     * trusted CAs up to the root. Of a CA that is trusted twice, the later expiry counts. Other CAs do not count.
     */
    List<X509Certificate> pathTo(List<X509Certificate> trusted) {
        List<X509Certificate> path = new ArrayList<>(List.of(own()));
        while (!isSignedBy(path.getLast(), path.getLast())) {
            Optional<X509Certificate> next = nextIn(trusted, path).or(() -> nextIn(chain, path));
            if (next.isEmpty()) {
                break;
            }
            path.add(next.get());
        }
        return path;
    }

    private static Optional<X509Certificate> nextIn(List<X509Certificate> candidates, List<X509Certificate> path) {
        return candidates.stream()
                .filter(issuer -> !path.contains(issuer) && isSignedBy(path.getLast(), issuer))
                .max(Comparator.comparing(X509Certificate::getNotAfter));
    }

    /** An old and a new CA often have the same name, so the signature decides. */
    private static boolean isSignedBy(X509Certificate certificate, X509Certificate issuer) {
        if (!certificate.getIssuerX500Principal().equals(issuer.getSubjectX500Principal())) {
            return false;
        }
        try {
            certificate.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException _) {
            return false;
        }
    }

    /** The latest "not before" time of the certificates in the chain. */
    Instant begin() {
        return chain.stream()
                .map(certificate -> certificate.getNotBefore().toInstant())
                .max(Comparator.naturalOrder())
                .orElseThrow();
    }

    /** The earliest expiry in the chain. */
    Instant end() {
        return chain.stream()
                .map(certificate -> certificate.getNotAfter().toInstant())
                .min(Comparator.naturalOrder())
                .orElseThrow();
    }
}
