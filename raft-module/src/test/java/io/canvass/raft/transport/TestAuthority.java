package io.canvass.raft.transport;

import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.cert.CertIOException;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** A CA for tests, in memory. Thread-safe. */
public final class TestAuthority {
    private static final char[] PASSWORD = "not a secret".toCharArray();
    private static final Duration LONG = Duration.ofDays(90);
    private static final AtomicLong SERIAL = new AtomicLong(1);

    private final X500Name name;
    private final KeyPair keys;
    private final X509Certificate certificate;

    public TestAuthority(String name) {
        this(name, LONG);
    }

    public TestAuthority(String name, Duration life) {
        this(new X500Name("CN=" + name), newKeys(), life, Optional.empty());
    }

    private TestAuthority(X500Name name, KeyPair keys, Duration life, Optional<TestAuthority> parent) {
        this.name = name;
        this.keys = keys;
        this.certificate = parent.orElse(this).issue(name, keys, life, builder -> builder.addExtension(
                Extension.basicConstraints, true, new BasicConstraints(true)));
    }

    public TestAuthority intermediate(String name, Duration life) {
        return new TestAuthority(new X500Name("CN=" + name), newKeys(), life, Optional.of(this));
    }

    /** A root with the same name and key. */
    public TestAuthority renewed(Duration life) {
        return new TestAuthority(name, keys, life, Optional.empty());
    }

    /** A certificate with its key and issuer. */
    public record Issued(X509Certificate certificate, PrivateKey key, X509Certificate authority) {
        public String certificatePem() {
            return pem("CERTIFICATE", encoded(certificate));
        }

        public String keyPem() {
            return pem("PRIVATE KEY", key.getEncoded());
        }
    }

    private interface Extensions {
        void add(X509v3CertificateBuilder builder) throws CertIOException;
    }

    public X509Certificate certificate() {
        return certificate;
    }

    public String pem() {
        return pem("CERTIFICATE", encoded(certificate));
    }

    /** Issues a certificate that is valid for months. */
    public Issued issue(String... dnsNames) {
        return issue(LONG, names(GeneralName.dNSName, dnsNames));
    }

    public Issued issueForUris(String... uris) {
        return issue(LONG, names(GeneralName.uniformResourceIdentifier, uris));
    }

    /** Issues a certificate whose validity began yesterday. A negative lifetime gives an expired certificate. */
    public Issued issue(Duration life, String... dnsNames) {
        return issue(life, names(GeneralName.dNSName, dnsNames));
    }

    /** @param subject such as {@code CN=root} */
    public Issued issueForSubject(String subject) {
        return issue(new X500Name(subject), LONG);
    }

    private Issued issue(Duration life, GeneralName... names) {
        return issue(new X500Name("CN=node"), life, names);
    }

    private Issued issue(X500Name subject, Duration life, GeneralName... names) {
        return issue(newKeys(), subject, life, names);
    }

    Issued issueFor(KeyPair own, String dnsName) {
        return issue(own, new X500Name("CN=node"), LONG, names(GeneralName.dNSName, dnsName));
    }

    private Issued issue(KeyPair own, X500Name subject, Duration life, GeneralName... names) {
        X509Certificate issued = issue(subject, own, life, builder -> {
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
            builder.addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(
                    new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth}));
            if (names.length > 0) {
                builder.addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names));
            }
        });
        return new Issued(issued, own.getPrivate(), certificate);
    }

    private X509Certificate issue(X500Name subject, KeyPair own, Duration life, Extensions extensions) {
        Instant now = Instant.now();
        X509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(
                name,
                BigInteger.valueOf(SERIAL.getAndIncrement()),
                Date.from(now.minus(Duration.ofDays(1))),
                Date.from(now.plus(life)),
                subject,
                own.getPublic());
        try {
            extensions.add(builder);
            return new JcaX509CertificateConverter()
                    .getCertificate(builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate())));
        } catch (CertIOException | OperatorCreationException | GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The TLS material of a node that has this certificate and trusts these authorities. */
    public static PeerTls.Material material(Issued own, TestAuthority... trusted) {
        return new PeerTls.Material(keyManagers(own), trustManagers(trusted), List.of(), List.of());
    }

    public static List<KeyManager> keyManagers(Issued own) {
        try {
            KeyStore store = emptyStore();
            store.setKeyEntry("own", own.key(), PASSWORD, new X509Certificate[] {own.certificate()});
            KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            factory.init(store, PASSWORD);
            return List.of(factory.getKeyManagers());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    public static List<TrustManager> trustManagers(TestAuthority... trusted) {
        try {
            KeyStore store = emptyStore();
            for (int i = 0; i < trusted.length; i++) {
                store.setCertificateEntry("ca-" + i, trusted[i].certificate);
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(store);
            return List.of(factory.getTrustManagers());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static KeyStore emptyStore() throws GeneralSecurityException {
        try {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            return store;
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    private static GeneralName[] names(int type, String... names) {
        GeneralName[] all = new GeneralName[names.length];
        for (int i = 0; i < names.length; i++) {
            all[i] = new GeneralName(type, names[i]);
        }
        return all;
    }

    private static KeyPair newKeys() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(256);
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static byte[] encoded(X509Certificate certificate) {
        try {
            return certificate.getEncoded();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String pem(String type, byte[] bytes) {
        return "-----BEGIN " + type + "-----\n" + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(bytes)
                + "\n-----END " + type + "-----\n";
    }
}
