package io.canvass.kv.tools.setup.init;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

import io.canvass.kv.node.support.files.PrivateFiles;
import io.canvass.kv.node.support.files.TextFile;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemWriter;
import org.springframework.boot.ssl.pem.PemContent;

/** Reads and writes certificates and keys. */
final class Pem {
    private Pem() {}

    static String of(X509CertificateHolder certificate) throws IOException {
        return text("CERTIFICATE", certificate.getEncoded());
    }

    static String of(PrivateKey key) throws IOException {
        return text("PRIVATE KEY", key.getEncoded());
    }

    private static String text(String type, byte[] content) throws IOException {
        StringWriter text = new StringWriter();
        try (PemWriter writer = new PemWriter(text)) {
            writer.writeObject(new PemObject(type, content));
        }
        return text.toString();
    }

    /** The file's first certificate. */
    static X509CertificateHolder certificate(Path file) throws IOException {
        return certificates(file).getFirst();
    }

    /** Never empty. */
    static List<X509CertificateHolder> certificates(Path file) throws IOException {
        try {
            List<X509CertificateHolder> all = new ArrayList<>();
            for (X509Certificate certificate : read(file).getCertificates()) {
                all.add(new X509CertificateHolder(certificate.getEncoded()));
            }
            return all;
        } catch (IllegalStateException | IllegalArgumentException | GeneralSecurityException e) {
            throw new IOException(file + " holds no PEM certificate", e);
        }
    }

    /** Appends the certificates that the file lacks, or creates it. */
    static void add(Path file, List<X509CertificateHolder> added) throws IOException {
        Set<X509CertificateHolder> all = new LinkedHashSet<>(Files.exists(file) ? certificates(file) : List.of());
        all.addAll(added);
        write(file, List.copyOf(all));
    }

    static void write(Path file, List<X509CertificateHolder> certificates) throws IOException {
        StringBuilder text = new StringBuilder();
        for (X509CertificateHolder certificate : certificates) {
            text.append(of(certificate));
        }
        write(file, text.toString());
    }

    static void write(Path file, String text) throws IOException {
        PrivateFiles.replace(file, text.getBytes(StandardCharsets.UTF_8));
    }

    /** The subject's alternative names. */
    static List<GeneralName> names(X509CertificateHolder certificate) {
        GeneralNames names = GeneralNames.fromExtensions(certificate.getExtensions(), Extension.subjectAlternativeName);
        return names == null ? List.of() : List.of(names.getNames());
    }

    static String sha256(X509CertificateHolder certificate) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(certificate.getEncoded()));
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    static PrivateKey key(Path file) throws IOException {
        try {
            return Objects.requireNonNull(read(file).getPrivateKey());
        } catch (IllegalStateException | IllegalArgumentException e) {
            throw new IOException(file + " holds no PEM key without a password", e);
        }
    }

    private static PemContent read(Path file) throws IOException {
        try {
            return Objects.requireNonNull(PemContent.of(TextFile.read(file)));
        } catch (IOException e) {
            throw new IOException(file + " cannot be read: " + TextFile.reason(e), e);
        }
    }
}
