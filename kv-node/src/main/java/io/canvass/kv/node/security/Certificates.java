package io.canvass.kv.node.security;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;

import io.canvass.kv.store.model.AuthValidity;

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
        commonName(certificate).ifPresent(name -> identities.add(AuthValidity.COMMON_NAME + name));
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

    /** Of several common names, the last one in the certificate counts, as in etcd. */
    static Optional<String> commonName(X509Certificate certificate) {
        try {
            for (Rdn part : new LdapName(certificate.getSubjectX500Principal().getName()).getRdns().reversed()) {
                Attribute names = part.toAttributes().get("CN");
                if (names != null) {
                    return names.size() == 1 && names.get() instanceof String name ? Optional.of(name) : Optional.empty();
                }
            }
        } catch (NamingException _) {
            // The certificate's other names can still identify it.
        }
        return Optional.empty();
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
