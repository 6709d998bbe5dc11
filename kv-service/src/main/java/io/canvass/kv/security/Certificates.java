package io.canvass.kv.security;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Extracts identities from a client certificate. The TLS handshake has already validated the certificate. */
final class Certificates {
    private static final int RFC822_NAME = 1;
    private static final int DNS_NAME = 2;
    private static final int URI_NAME = 6;

    private Certificates() {}

    /** Each identity is prefixed with its kind. The subject is in RFC 2253 format. Wildcards are not expanded. */
    static List<String> identities(X509Certificate certificate) {
        List<String> identities = new ArrayList<>();
        String subject = certificate.getSubjectX500Principal().getName();
        if (!subject.isEmpty()) {
            identities.add("subject:" + subject);
        }
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            if (names != null) {
                names.forEach(name -> add(identities, name));
            }
        } catch (CertificateParsingException e) {
            throw new DeniedException(
                    DeniedException.Why.UNAUTHENTICATED,
                    "The client certificate's alternative names cannot be read. Nothing was done. Use another certificate.");
        }
        return identities;
    }

    private static void add(List<String> identities, List<?> name) {
        if (name.size() >= 2 && name.get(0) instanceof Integer kind && name.get(1) instanceof String text) {
            switch (kind) {
                case DNS_NAME -> identities.add("dns:" + text);
                case URI_NAME -> identities.add("uri:" + text);
                case RFC822_NAME -> identities.add("email:" + text);
                default -> {
                    // IP addresses and other kinds of name do not identify a principal.
                }
            }
        }
    }
}
