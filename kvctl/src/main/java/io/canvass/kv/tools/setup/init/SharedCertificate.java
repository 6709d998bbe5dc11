package io.canvass.kv.tools.setup.init;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.time.Instant;
import java.util.List;
import java.util.Map;

import org.bouncycastle.asn1.x509.GeneralName;

/** One peer certificate for several nodes, from a new CA. The CA's key is not kept, so it can sign nothing else. */
public final class SharedCertificate {
    private SharedCertificate() {}

    /** The PEM text of {@code tls.crt}, {@code tls.key} and {@code ca.crt}. They are valid for ten years. */
    public static Map<String, String> create(List<String> nodeIds, Instant now)
            throws IOException, GeneralSecurityException {
        Authority authority = Authority.create(now);
        KeyPair key = Authority.newKey();
        List<GeneralName> names = nodeIds.stream().map(id -> new GeneralName(GeneralName.dNSName, id)).toList();
        var certificate = authority.issue("Canvass peers", Authority.publicKey(key), names, now, Authority.VALIDITY);
        return Map.of(
                "tls.crt", Pem.of(certificate),
                "tls.key", Pem.of(key.getPrivate()),
                "ca.crt", Pem.of(authority.certificate()));
    }
}
